package dev.parvi.kafka;

import com.google.protobuf.Message;
import dev.parvi.core.workers.TransactionalConsumer;
import dev.parvi.entity.EntityType;
import dev.parvi.runtime.outputs.EventFormat;
import java.util.function.Supplier;
import org.apache.kafka.common.KafkaException;

/** Writes the public events of an entity type to a topic, each exactly once. */
final class TransactionalPublisher<E extends Message> extends EventPublisher<E> implements TransactionalConsumer {
    private final KafkaSettings.Out out;
    private final ClientProperties properties;
    private final Supplier<String> cluster;

    /** @param cluster the name that distinguishes this cluster from others with the same consumers */
    TransactionalPublisher(
            EntityType<?, E> type,
            KafkaSettings.Out out,
            EventFormat format,
            ClientProperties properties,
            Supplier<String> cluster) {
        super(type, out, format, record -> {
            throw new IllegalStateException("only sessions write events");
        });
        this.out = out;
        this.properties = properties;
        this.cluster = cluster;
    }

    @Override
    public Session begin(String worker) {
        try {
            return new EventTransactions(properties, cluster.get() + "/" + name() + "/" + worker, out, this::with);
        } catch (KafkaException failure) {
            throw KafkaFailures.explained(failure);
        }
    }
}
