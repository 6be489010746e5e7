package dev.parvi.http.server;

import com.typesafe.config.Config;
import dev.parvi.core.settings.HeapSettings;
import java.time.Duration;

/**
 * The limits of connections, a part of {@code parvi.http}. {@code reference.conf} describes them.
 *
 * @param connectionsMax the maximum number of connections
 * @param connectionsPerSourceMax the maximum number of connections from one address; 0 for no limit
 * @param pipeliningMax the maximum number of concurrent requests of one connection
 * @param headTimeout the time limit for a request head, from the accept or its first byte
 * @param idleTimeout the maximum time without traffic
 * @param answerTimeout the time limit for reading a response, in addition to the time that {@code answerRateMin} allows for its length
 * @param answerRateMin the minimum number of bytes per second that a client must read
 * @param answersBytesMax the maximum size of all unread responses together
 */
public record ConnectionSettings(
        int connectionsMax,
        int connectionsPerSourceMax,
        int pipeliningMax,
        Duration headTimeout,
        Duration idleTimeout,
        Duration answerTimeout,
        int answerRateMin,
        long answersBytesMax) {
    private static final int PIPELINING_CEILING = 1024;

    public ConnectionSettings {
        require(connectionsMax > 0, "connections-max", "must be positive", connectionsMax);
        require(
                connectionsPerSourceMax >= 0,
                "connections-per-source-max",
                "must not be negative",
                connectionsPerSourceMax);
        require(
                pipeliningMax > 0 && pipeliningMax <= PIPELINING_CEILING,
                "pipelining-max",
                "must be 1 to " + PIPELINING_CEILING,
                pipeliningMax);
        require(headTimeout.toMillis() > 0, "head-timeout", "must be positive", headTimeout);
        require(
                headTimeout.compareTo(idleTimeout) <= 0,
                "head-timeout",
                "must not be longer than idle-timeout",
                headTimeout);
        require(answerTimeout.toMillis() > 0, "answer-timeout", "must be positive", answerTimeout);
        require(answerRateMin > 0, "answer-rate-min", "must be positive", answerRateMin);
        require(answersBytesMax > 0, "answers-bytes-max", "must be positive", answersBytesMax);
    }

    /** Reads {@code parvi.http}. An invalid value throws an exception that names its key. */
    public static ConnectionSettings from(Config config) {
        var http = config.getConfig("parvi.http");
        return new ConnectionSettings(
                http.getInt("connections-max"),
                http.getInt("connections-per-source-max"),
                http.getInt("pipelining-max"),
                http.getDuration("head-timeout"),
                http.getDuration("idle-timeout"),
                http.getDuration("answer-timeout"),
                Math.toIntExact(http.getBytes("answer-rate-min")),
                HeapSettings.bytes(
                        http,
                        "answers-bytes-max",
                        12,
                        Math.max(16 << 20, 4 * http.getBytes("body-bytes-max")),
                        64 << 20));
    }

    private static void require(boolean fulfilled, String key, String rule, Object value) {
        if (!fulfilled) throw new IllegalArgumentException("parvi.http." + key + " " + rule + ", not " + value);
    }
}
