package dev.parvi.bench;

import dev.parvi.bench.peers.PeerRequest;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.regex.Pattern;

/**
 * The requests that {@link LoadGenerator} sends with {@code wrk}.
 *
 * @param requests are sent in turn
 * @param keys the number of entities; 0 uses a new entity for each request
 * @param prefix the prefix of their ids
 * @param headers of each request, in the form {@code name: value}; the value {@code {new}} stands for a new random one each time, and is
 *     left out of a {@code GET}
 */
record Wrk(String url, List<PeerRequest> requests, int keys, String prefix, List<String> headers) {
    private static final int CONNECTIONS_OF_THREAD = 32;
    private static final Pattern RESULT = Pattern.compile(
            "RESULT requests=(\\d+) micros=(\\d+) p50=(\\d+) p99=(\\d+) max=(\\d+) status=(\\d+) socket=(\\d+)");

    Wrk(String url, PeerRequest request, int keys, String prefix, List<String> headers) {
        this(url, List.of(request), keys, prefix, headers);
    }

    /** Returns requests without additional headers. */
    static Wrk of(String url, Kind kind, int keys, String prefix) {
        return new Wrk(url, kind.request(), keys, prefix, List.of());
    }

    /** Returns whether wrk is installed. */
    static boolean isInstalled() {
        try {
            new ProcessBuilder("wrk", "--version")
                    .redirectErrorStream(true)
                    .start()
                    .getInputStream()
                    .readAllBytes();
            return true;
        } catch (IOException missing) {
            return false;
        }
    }

    LoadGenerator.Result run(int connections, Duration duration) {
        try (var lua = Objects.requireNonNull(Wrk.class.getResourceAsStream("load.lua"))) {
            var script = Files.write(Files.createTempFile("parvi-bench", ".lua"), lua.readAllBytes());
            try {
                return resultOf(command(connections, duration, script));
            } finally {
                Files.delete(script);
            }
        } catch (IOException failure) {
            throw new UncheckedIOException("wrk could not be run: install Debian's package wrk", failure);
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted while wrk ran", interrupted);
        }
    }

    private List<String> command(int connections, Duration duration, Path script) {
        var threads = Math.ceilDiv(connections, CONNECTIONS_OF_THREAD);
        var command = new ArrayList<>(List.of("wrk"));
        headers.forEach(header -> command.addAll(List.of("-H", header)));
        command.addAll(List.of(
                "--latency",
                "-t" + threads,
                "-c" + connections,
                "-d" + duration.toSeconds() + "s",
                "--timeout",
                "10s",
                "-s",
                script.toString(),
                url,
                "--",
                Integer.toString(keys),
                prefix));
        requests.forEach(request -> command.addAll(List.of(request.method(), request.path(), request.body())));
        return command;
    }

    private static LoadGenerator.Result resultOf(List<String> command) throws IOException, InterruptedException {
        var process = new ProcessBuilder(command).redirectErrorStream(true).start();
        var output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        var match = RESULT.matcher(output);
        if (process.waitFor() != 0 || !match.find()) throw new IllegalStateException("wrk failed: " + output);
        return new LoadGenerator.Result(
                Long.parseLong(match.group(1)),
                Duration.ofNanos(Long.parseLong(match.group(2)) * 1_000),
                Duration.ofNanos(Long.parseLong(match.group(3)) * 1_000),
                Duration.ofNanos(Long.parseLong(match.group(4)) * 1_000),
                Duration.ofNanos(Long.parseLong(match.group(5)) * 1_000),
                Long.parseLong(match.group(6)) + Long.parseLong(match.group(7)));
    }

    /** The kind of request. */
    enum Kind {
        ECHO(new PeerRequest("POST", "/echo", PeerRequest.DEPOSIT.body())),
        QUERY(PeerRequest.BALANCE),
        COMMAND(PeerRequest.DEPOSIT);

        private final PeerRequest request;

        Kind(PeerRequest request) {
            this.request = request;
        }

        PeerRequest request() {
            return request;
        }

        /** Returns the header that gives each command a new idempotency key. */
        List<String> keyHeaders() {
            return this == COMMAND ? List.of("Idempotency-Key: {new}") : List.of();
        }

        String word() {
            return name().toLowerCase(Locale.ROOT);
        }
    }
}
