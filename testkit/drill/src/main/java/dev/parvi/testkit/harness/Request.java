package dev.parvi.testkit.harness;

import dev.parvi.entity.EntityType;

/**
 * One request without the entity's id.
 *
 * @param method the name in the {@code .proto}
 * @param path the name in the URL
 */
public record Request(String type, String method, String path, String json) {
    public static Request deletion(String type) {
        return new Request(type, EntityType.DELETION, "", "");
    }

    /** Returns a deposit into the sample {@code account}. */
    public static Request deposit(long amount) {
        return new Request("account", "Deposit", "deposit", "{\"amount\":" + amount + "}");
    }

    boolean isDeletion() {
        return method.equals(EntityType.DELETION);
    }
}
