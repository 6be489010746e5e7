package dev.parvi.http.admission;

import java.util.Locale;

/** The reasons for refusing or closing a connection or a request. */
public enum Reason {
    /** The head of a request did not arrive in time. */
    SLOW_HEAD,
    /** A response was not read in time. */
    SLOW_ANSWER,
    /** The client did not close the connection after the last response. */
    LINGERED,
    /** There was no traffic. */
    IDLE,
    /** Another connection needed the space. */
    SHED,
    /** The limit was reached, and no connection could be closed. */
    CONNECTIONS_MAX,
    CONNECTIONS_PER_SOURCE_MAX,
    /** Too many requests are running. */
    OVERLOADED,
    /** Too many long bodies are in memory. */
    BODIES,
    /** An entity receives too many commands. */
    ENTITY_RATE,
    /** A client sends too many requests. */
    CALLER_RATE,
    /** The node is stopping. */
    STOPPING;

    /** Returns the name for metrics and the status page. */
    public String word() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    /** Whether the connection is closed regularly rather than with an error. */
    public boolean isOrderly() {
        return this == SLOW_HEAD || this == LINGERED || this == IDLE || this == SHED;
    }
}
