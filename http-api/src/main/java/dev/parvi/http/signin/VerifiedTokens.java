package dev.parvi.http.signin;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * A bounded cache of verified tokens. It consists of two halves: when the newer one is full, it replaces the older one. Tokens in use move
 * to the newer half, so they remain, and a lookup needs no lock.
 *
 * <p>The keys are whole Authorization headers. The HTTP server returns the same text for all requests of a connection, whose hash is computed only
 * once: for a copy of the token, the hash takes longer than all the rest.
 */
final class VerifiedTokens {
    private final int halfMax;
    private volatile Map<String, Principal> newer = new ConcurrentHashMap<>();
    private volatile Map<String, Principal> older = Map.of();

    VerifiedTokens(int max) {
        this.halfMax = max / 2;
    }

    /** Returns the principal of a token, or null if it is not cached. The principal may have expired. */
    @Nullable
    Principal find(String authorization) {
        var found = newer.get(authorization);
        if (found != null) return found;
        found = older.get(authorization);
        if (found != null) add(authorization, found);
        return found;
    }

    void add(String authorization, Principal principal) {
        if (newer.size() >= halfMax) rotate();
        newer.put(authorization, principal);
    }

    private synchronized void rotate() {
        if (newer.size() < halfMax) return;
        older = newer;
        newer = new ConcurrentHashMap<>();
    }
}
