package dev.parvi.protobuf;

import java.util.Locale;

/** The default name of a consumer, for the running class and for the compiler. Stores keep positions under it, so the rule never changes. */
public final class ConsumerNames {
    private ConsumerNames() {}

    public static String ofClass(String simpleName) {
        return simpleName.replaceAll("(?<=[a-z0-9])(?=[A-Z])", "-").toLowerCase(Locale.ROOT);
    }
}
