package dev.parvi.http.routes;

/** The kinds of data that are read from the store, without an entity. */
public enum LookupKind {
    EVENTS("a history"),
    OUTCOME("an outcome"),
    ENTITIES("the list of a type"),
    TOTALS("the totals of a type");

    private final String description;

    LookupKind(String description) {
        this.description = description;
    }

    public boolean isList() {
        return this == ENTITIES || this == TOTALS;
    }

    public String description() {
        return description;
    }
}
