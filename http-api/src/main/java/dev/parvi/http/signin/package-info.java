/**
 * Determines who sends a request to the client port or the management port. Start with {@link dev.parvi.http.signin.SignIn}, which both
 * servers share, and {@link dev.parvi.http.signin.Principal}.
 *
 * <p><b>Tokens.</b> A signature takes longer to verify than a short query to answer, so verified tokens are cached until they expire. The keys,
 * the tokens of the file and the cache are one immutable generation. When a file or the keys of the identity provider change, the next
 * generation starts with an empty cache, so that no removed key or token remains valid. An open stream verifies its token again when it
 * finds a new generation.
 *
 * <p><b>Keys</b> are read in the background. Requests with known keys never wait for the identity provider, and known keys remain valid while it
 * does not answer. A token that names an unknown key waits for the next refresh, because identity providers sign with a new key as soon as
 * they have published it. Forged key ids cause at most one refresh every two seconds.
 *
 * <p>This package does not depend on an HTTP server.
 *
 * <p><b>Rules.</b> For a repeated field, {@code filter} holds one element, so {@code filter.members == principal.id} lets Eve ask for
 * {@code members=eve}. Rules that read {@code state} have these properties:
 *
 * <ul>
 *   <li>If an event takes away the caller's access to a history, an open stream ends before that event.
 *   <li>For a deleted entity, or an entity without events, the rule sees the initial state. So after a deletion, the former owner gets 403 instead of
 *       410.
 *   <li>Refused queries and histories reveal neither whether an entity exists nor its revision. But a caller who may send commands can learn both
 *       from the responses to these commands.
 *   <li>A query with such a rule cannot get an outdated reply during a failover, or from a standby.
 *   <li>The request fails if the state and the reply together exceed {@code parvi.http.body-bytes-max}.
 * </ul>
 *
 * <p><b>Kubernetes.</b> Clients use a projected token with the audience of the nodes, or {@code kubectl create token NAME --audience parvi}. Their
 * principal is {@code system:serviceaccount:NAMESPACE:NAME}, without roles.
 *
 * <p><b>Audit log.</b> A request that runs gets its line, even if the log blocks. While 8,192 of these lines wait, the node answers further such
 * requests with 503. It is removed from the cluster if the logs of other nodes work, and a single node stays ready. Operators have as many places
 * again. The lines of refused requests may be dropped, also if an entity has rejected them with {@code PERMISSION_DENIED}.
 *
 * <p>A node that exits with waiting lines saves them in the folder {@code unwritten-audit} of its data folder. The next node that starts there writes
 * them, and may repeat one. Waiting lines are lost if the process is killed or runs out of memory.
 */
@NullMarked
package dev.parvi.http.signin;

import org.jspecify.annotations.NullMarked;
