package dev.parvi.testkit.harness;

import dev.parvi.entity.EntityType;

/**
 * One request without the entity's id.
 *
 * @param method the name in the {@code .proto}
 * @param path the name in the URL
 */
public record EntityRequest(String type, String method, String path, String json) {
    public static EntityRequest deletion(String type) {
        return new EntityRequest(type, EntityType.DELETION, "", "");
    }

    /** Returns a deposit into the sample {@code account}. */
    public static EntityRequest deposit(long amount) {
        return new EntityRequest("account", "Deposit", "deposit", "{\"amount\":" + amount + "}");
    }

    boolean isDeletion() {
        return method.equals(EntityType.DELETION);
    }
}
