package dev.parvi.samples.rides;

import dev.parvi.testkit.cluster.Caller;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/** Collects the data of a stream. */
@NullMarked
final class LiveReader implements AutoCloseable {
    private static final HttpClient CLIENT = HttpClient.newHttpClient();

    private final List<String> frames = new CopyOnWriteArrayList<>();
    private final Stream<String> lines;
    private final CompletableFuture<?> end;

    LiveReader(String url, Caller caller) {
        var request = HttpRequest.newBuilder(URI.create(url))
                .header("Accept", "text/event-stream")
                .header("Authorization", "Bearer " + caller.token());
        var response = CLIENT.sendAsync(request.build(), HttpResponse.BodyHandlers.ofLines())
                .join();
        lines = response.body();
        end = CompletableFuture.runAsync(
                () -> lines.filter(line -> line.startsWith("data: ")).forEach(line -> frames.add(line.substring(6))),
                task -> new Thread(task).start());
    }

    List<String> frames() {
        return frames;
    }

    /** Returns the last frame for this path, or an empty text. */
    String last(String path) {
        return frames.stream()
                .filter(frame -> frame.startsWith("{\"watch\":\"" + path + "\""))
                .reduce("", (earlier, later) -> later);
    }

    boolean hasEnded() {
        return end.isDone();
    }

    @Override
    public void close() {
        lines.close();
    }
}
