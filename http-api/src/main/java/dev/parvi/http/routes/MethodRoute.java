package dev.parvi.http.routes;

import com.google.protobuf.Descriptors.Descriptor;
import dev.parvi.entity.EntityType;
import dev.parvi.http.exchange.Allow;
import dev.parvi.http.json.MessageShape;
import dev.parvi.http.validation.AccessRule;
import dev.parvi.metrics.RequestMetrics;
import dev.parvi.protobuf.CacheControl;
import java.util.Map;
import org.apache.pekko.http.scaladsl.model.HttpHeader;
import org.apache.pekko.http.scaladsl.model.headers.RawHeader;

/**
 * One rpc of one entity type, with the shapes of its messages.
 *
 * @param access who may call it if the client port is closed
 * @param caching the Cache-Control header of the response to a GET
 */
public record MethodRoute(
        EntityType<?, ?> type,
        EntityType.Method method,
        AccessRule access,
        HttpHeader caching,
        MessageShape request,
        MessageShape reply,
        RequestMetrics metrics) {
    static MethodRoute of(
            EntityType<?, ?> type, EntityType.Method method, TypeAccess access, Map<Descriptor, MessageShape> shapes) {
        var rpc = type.service().findMethodByName(method.name());
        return new MethodRoute(
                type,
                method,
                access.of(method),
                new RawHeader("Cache-Control", rpc == null ? CacheControl.OF_A_COMMAND : CacheControl.of(rpc)),
                MessageShape.of(method.request().getDescriptorForType(), shapes),
                MessageShape.of(method.reply().getDescriptorForType(), shapes),
                RequestMetrics.of(type.name(), method.name()));
    }

    /** Returns the allowed HTTP methods. */
    Allow allow() {
        return method.isQuery() ? Allow.QUERY : Allow.COMMAND;
    }
}
