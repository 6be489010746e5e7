package dev.parvi.persistence.postgres;

import java.net.SocketTimeoutException;
import java.sql.SQLException;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The meaning of a failed transaction for its writes, as long as the commit was not sent. */
enum PostgresFailure {
    /** The transaction conflicted with another one, and the server rolled it back. */
    COLLISION,
    /** The server or the driver refuses the content of one write. The other writes of the group are valid. */
    REFUSED,
    /** The server is unavailable, does not respond, has no space or is read-only. A later attempt may succeed. */
    OTHER;

    static PostgresFailure of(Throwable failure) {
        var cause = sqlCause(failure);
        if (cause == null) return failure instanceof Error ? OTHER : REFUSED;
        var state = Objects.requireNonNullElse(cause.getSQLState(), "");
        if (state.equals("40001") || state.equals("40P01") || state.equals("23505")) return COLLISION;
        return state.startsWith("22") || state.startsWith("23") || state.startsWith("54") ? REFUSED : OTHER;
    }

    /** Returns an error message in one sentence. */
    static String sentence(PostgresUrl url, Throwable failure) {
        var cause = sqlCause(failure);
        if (cause != null && cause.getNextException() != null) cause = cause.getNextException();
        var message = String.valueOf(cause == null ? failure : cause.getMessage());
        return url + ": " + message.lines().findFirst().orElse("").strip() + (cause == null ? "" : hint(cause));
    }

    private static String hint(SQLException failure) {
        if (isMissingTable(failure)) return " (or the role lacks USAGE of the schema)";
        return failure.getCause() instanceof SocketTimeoutException
                ? " (no answer in time, as from a frozen server or a full pool)"
                : "";
    }

    /** Returns whether the table or its schema does not exist. */
    static boolean isMissingTable(SQLException failure) {
        return "42P01".equals(failure.getSQLState()) || "3F000".equals(failure.getSQLState());
    }

    static boolean isForbidden(SQLException failure) {
        return "42501".equals(failure.getSQLState());
    }

    private static @Nullable SQLException sqlCause(Throwable failure) {
        for (@Nullable Throwable each = failure; each != null; each = each.getCause())
            if (each instanceof SQLException found) return found;
        return null;
    }
}
