package dev.parvi.entity.util;

/**
 * The type and the id of an entity. Stores, logs and metrics hold it as the text {@code type/id}. The name of a type has no slash; an id may have
 * several.
 */
public record EntityName(String type, String id) {

    private static final String PROBE = "parvi-probe";
    private static final char SEPARATOR = '/';

    /** Splits the text of a name. A text without a slash has an empty type. */
    public static EntityName parse(String text) {
        var slash = text.indexOf(SEPARATOR);
        return new EntityName(text.substring(0, Math.max(0, slash)), text.substring(slash + 1));
    }

    /** Returns the text with which the names of all entities of a type begin. */
    public static String prefixOf(String type) {
        return type + SEPARATOR;
    }

    /** Returns the stored form. */
    public String text() {
        return type + SEPARATOR + id;
    }

    @Override
    public String toString() {
        return text();
    }

    /** Returns whether this is the type or the name of the entity that nodes have for their own checks. Nothing of it is stored. */
    public static boolean isProbe(String typeOrName) {
        return typeOrName.startsWith(PROBE)
                && (typeOrName.length() == PROBE.length() || typeOrName.charAt(PROBE.length()) == '/');
    }
}
