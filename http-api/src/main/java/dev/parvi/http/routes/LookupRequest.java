package dev.parvi.http.routes;

import dev.parvi.entity.EntityType;
import dev.parvi.entity.util.EntityName;
import dev.parvi.http.exchange.Allow;
import dev.parvi.http.validation.AccessRule;

/**
 * A request for data in the store.
 *
 * @param id the id of the entity, or empty for all entities of the type
 * @param key the idempotency key of the command whose outcome is requested, or empty
 */
public record LookupRequest(LookupKind kind, TypeRoutes routes, String id, String key) implements Routes.Destination {
    @Override
    public Allow allow() {
        return Allow.READ;
    }

    @Override
    public boolean isChange() {
        return false;
    }

    @Override
    public String action() {
        return "read " + kind.description();
    }

    @Override
    public String entity() {
        return id.isEmpty() ? type().name() : new EntityName(type().name(), id).text();
    }

    @Override
    public AccessRule access() {
        return id.isEmpty() ? routes.listAccess() : routes.historyAccess();
    }

    public EntityType<?, ?> type() {
        return routes.type();
    }
}
