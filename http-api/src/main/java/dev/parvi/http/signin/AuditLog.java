package dev.parvi.http.signin;

import dev.parvi.tasks.LogBacklog;
import java.util.Locale;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes a line for each request to a logger of its own: who did what to which entity, with which outcome. The lines contain neither
 * requests nor replies, so that no private field can be among them.
 */
public final class AuditLog {
    private static final Logger LOG = LoggerFactory.getLogger("dev.parvi.audit");

    /** Outcomes that are logged for reads too. */
    private static final Set<String> REFUSED = Set.of("unauthenticated", "permission-denied");

    private final SecuritySettings.Audit kind;

    public AuditLog(SecuritySettings.Audit kind) {
        this.kind = kind;
    }

    public boolean isOn() {
        return kind != SecuritySettings.Audit.OFF;
    }

    /** Returns false if a request must not run now, because the log has no room for its line. */
    public boolean hasRoom(boolean isChange) {
        return !logsExecuted(isChange) || LogBacklog.now().hasRoom();
    }

    /** Like {@link #hasRoom}, with further places that clients cannot take, so that operators can still inspect and stop the node. */
    public boolean hasRoomForOperator(boolean isChange) {
        return !logsExecuted(isChange) || LogBacklog.now().kept() < 2 * LogBacklog.KEPT_MAX;
    }

    private boolean logsExecuted(boolean isChange) {
        return switch (kind) {
            case OFF -> false;
            case CHANGES -> isChange;
            case ALL -> true;
        };
    }

    /** Writes the line of a request that has run, if the settings ask for it. Unless the request was denied, the line is never dropped. */
    public void write(boolean isChange, String principal, String action, String entity, String outcome) {
        write(isChange, !REFUSED.contains(outcome), principal, action, entity, outcome);
    }

    /** Writes the line of a request that has not run. It may be dropped, so that refused requests cannot fill the log. */
    public void writeRefused(boolean isChange, String principal, String action, String entity, String outcome) {
        write(isChange, false, principal, action, entity, outcome);
    }

    /**
     * Writes a line if the settings ask for it.
     *
     * @param isChange whether the request could change something
     * @param action the name of an rpc, what is read, or a route of the management port
     * @param entity type and id, the type if the request concerns all its entities, or empty if it concerns the node
     * @param outcome {@code ok}, {@code replayed} or the code of a problem
     */
    private void write(
            boolean isChange, boolean isKept, String principal, String action, String entity, String outcome) {
        if (!logsExecuted(isChange || REFUSED.contains(outcome))) return;
        var name = principal.isEmpty() ? "anonymous" : quoted(principal);
        var line = LOG.atInfo()
                .addKeyValue("principal", principal)
                .addKeyValue("action", action)
                .addKeyValue("outcome", outcome);
        if (isKept) line = line.addMarker(LogBacklog.KEPT);
        if (entity.isEmpty()) line.log("{} {}: {}", name, quoted(action), outcome);
        else line.addKeyValue("entity", entity).log("{} {} {}: {}", name, quoted(action), quoted(entity), outcome);
    }

    /** Quotes a text of a client, so that it cannot look like another part of the line. */
    private static String quoted(String text) {
        var quoted = new StringBuilder(text.length() + 2).append('"');
        text.codePoints().forEach(c -> {
            if (c == '"' || c == '\\') quoted.append('\\').appendCodePoint(c);
            else if (isVisible(c)) quoted.appendCodePoint(c);
            else quoted.append(String.format(Locale.ROOT, "\\u%04x", c));
        });
        return quoted.append('"').toString();
    }

    /** Characters that change the direction or the line of a text are not visible. */
    private static boolean isVisible(int c) {
        return switch (Character.getType(c)) {
            case Character.CONTROL,
                    Character.FORMAT,
                    Character.LINE_SEPARATOR,
                    Character.PARAGRAPH_SEPARATOR,
                    Character.SURROGATE -> false;
            default -> true;
        };
    }
}
