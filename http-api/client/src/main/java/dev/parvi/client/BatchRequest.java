package dev.parvi.client;

import com.google.protobuf.CodedInputStream;
import dev.parvi.protobuf.BatchCall;
import dev.parvi.protobuf.BatchCalls;
import dev.parvi.protobuf.BatchOutcome;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeoutException;
import java.util.function.ObjIntConsumer;

/** One request with many calls: a {@link Batch}, or those that the {@link Combiner} has collected. */
record BatchRequest(ParviClient parvi, String node, String token, List<BatchCall> calls, Duration time) {

    /**
     * Sends the calls, and passes on each outcome with its index as it arrives. Blocks until the response ends.
     *
     * @return the response if it is not a list of outcomes, such as a refusal of the whole batch
     */
    Optional<AttemptResponse> send(ObjIntConsumer<AttemptResponse> onOutcome)
            throws IOException, TimeoutException, InterruptedException {
        return parvi.exchangeHere(request(), time, response -> read(response, onOutcome));
    }

    private HttpRequest.Builder request() {
        var body = BatchCalls.newBuilder().addAllCalls(calls).build().toByteArray();
        var request = HttpRequest.newBuilder(URI.create(node + "/_batch"))
                .setHeader("Request-Timeout", Call.seconds(Backoff.atNode(time)))
                .setHeader("Content-Type", ParviClient.PROTOBUF)
                .setHeader("Accept", ParviClient.PROTOBUF)
                .POST(HttpRequest.BodyPublishers.ofByteArray(body));
        if (parvi.nodes().all().size() > 1) request.setHeader(Owners.HEADER, "?1");
        parvi.addHeaders(request, token);
        return request;
    }

    private Optional<AttemptResponse> read(
            HttpResponse<InputStream> response, ObjIntConsumer<AttemptResponse> onOutcome) throws IOException {
        var head = new AttemptResponse(response.statusCode(), response.headers(), new byte[0]);
        if (!head.isSuccess() || !head.is(ParviClient.PROTOBUF)) return Optional.of(AttemptResponse.read(response));
        var missing = new BitSet();
        missing.set(0, calls.size());
        var input = CodedInputStream.newInstance(response.body());
        while (input.readTag() != 0) {
            var outcome = BatchOutcome.parseFrom(input.readBytes());
            var index = outcome.getIndex();
            if (index < 0 || !missing.get(index)) continue;
            missing.clear(index);
            onOutcome.accept(head.of(outcome), index);
        }
        if (!missing.isEmpty()) throw new IOException("the response has ended without this outcome");
        return Optional.empty();
    }

    /** Returns the failure for a response that another server has sent. That server may have forwarded the request. */
    static IOException foreign() {
        return new IOException("the response is not from a node of Parvi");
    }
}
