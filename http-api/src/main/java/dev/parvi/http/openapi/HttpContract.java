package dev.parvi.http.openapi;

import java.time.Duration;
import java.util.List;
import java.util.Set;

/**
 * The part of the HTTP interface that no {@code .proto} file defines: limits and problems. The HTTP server provides the values, so the
 * document matches the code.
 *
 * @param isClosed whether requests need a token
 */
public record HttpContract(
        String title,
        int idBytesMax,
        int keyLengthMax,
        int bodyBytesMax,
        Duration requestTimeout,
        Duration requestTimeoutMax,
        List<Problem> problems,
        boolean isClosed) {

    /**
     * One kind of problem.
     *
     * @param isOutcome true if the command may have reached its entity, so that the response contains its key
     * @param sentBy the calls that can end with this problem
     */
    public record Problem(
            int status,
            String code,
            String uri,
            String title,
            boolean isRetryable,
            boolean isOutcome,
            Set<Call> sentBy) {}

    /** The ways to call a method. */
    public enum Call {
        /** A command, sent with POST. */
        COMMAND,
        /** The deletion of an entity, sent with DELETE. */
        DELETION,
        /** A query sent with GET, with its fields in the URL. */
        QUERY,
        /** A query sent with POST, with its fields in the body. */
        POSTED_QUERY,
        /** A request for events or for a list of entities, sent with GET. */
        HISTORY,
        /** A request for the events of one entity, sent with GET, which can start with a snapshot. */
        FOLLOWING,
        /** A request for the outcome of a command, sent with GET. */
        OUTCOME,
        /** A batch as a whole, sent with POST. */
        BATCH
    }
}
