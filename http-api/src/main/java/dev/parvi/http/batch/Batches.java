package dev.parvi.http.batch;

import dev.parvi.entity.EntityCommand;
import dev.parvi.entity.util.Failures;
import dev.parvi.entity.util.Futures;
import dev.parvi.http.admission.SharedBudget;
import dev.parvi.http.calls.Callers;
import dev.parvi.http.calls.EntityCalls;
import dev.parvi.http.exchange.Allow;
import dev.parvi.http.exchange.BodyFormat;
import dev.parvi.http.exchange.HttpProblem;
import dev.parvi.http.exchange.HttpSettings;
import dev.parvi.http.exchange.ProblemKind;
import dev.parvi.http.exchange.Refusal;
import dev.parvi.http.exchange.RequestHead;
import dev.parvi.http.exchange.RequestPath;
import dev.parvi.http.responses.AdmissionFilter;
import dev.parvi.http.responses.Answers;
import dev.parvi.http.responses.BodyReader;
import dev.parvi.http.responses.PendingAnswer;
import dev.parvi.http.routes.Routes;
import dev.parvi.http.routes.Target;
import dev.parvi.http.routes.TypeAccess;
import dev.parvi.protobuf.BatchCall;
import dev.parvi.traces.Traceparent;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.pekko.NotUsed;
import org.apache.pekko.http.javadsl.model.HttpHeader;
import org.apache.pekko.http.scaladsl.model.HttpRequest;
import org.apache.pekko.http.scaladsl.model.HttpResponse;
import org.apache.pekko.japi.Pair;
import org.apache.pekko.stream.javadsl.Source;
import org.apache.pekko.util.ByteString;

/** Serves {@link Routes#BATCH_PATH}. */
public final class Batches {

    private static final HttpProblem NOT_TRIED = HttpProblem.of(
            ProblemKind.NOT_SERVING, "an earlier call for this entity has no outcome, so this one was not tried");
    private static final HttpProblem TOO_LATE =
            HttpProblem.of(ProblemKind.NOT_SERVING, "the time of the batch was over before this call was tried");
    private static final String NO_ROOM = "this node is holding too many unsent outcomes of batches";

    private final Routes routes;
    private final EntityCalls calls;
    private final BodyReader bodies;
    private final AdmissionFilter admissionFilter;
    private final Callers callers;
    private final HttpSettings settings;
    private final boolean isOn;
    /** For the requests of all batches until their responses end, and for their outcomes until they are sent. */
    private final SharedBudget budget;

    public Batches(
            Routes routes,
            EntityCalls calls,
            BodyReader bodies,
            AdmissionFilter admissionFilter,
            Callers callers,
            HttpSettings settings) {
        this.routes = routes;
        this.calls = calls;
        this.bodies = bodies;
        this.admissionFilter = admissionFilter;
        this.callers = callers;
        this.settings = settings;
        this.budget = new SharedBudget(settings.connections().answersBytesMax() / 2);
        this.isOn = switch (settings.batches()) {
            case ON -> true;
            case OFF -> false;
            case AUTO ->
                settings.isClosed()
                        && routes.types().stream()
                                .allMatch(type ->
                                        TypeAccess.withoutRule(type.type()).isEmpty());
        };
    }

    /** Responds as soon as the calls have begun. Throws a {@link Refusal} if the batch as a whole is invalid, and then no call has run. */
    public CompletableFuture<HttpResponse> run(HttpRequest request, PendingAnswer answer) {
        if (!isOn)
            throw Refusal.of(
                    ProblemKind.UNKNOWN_PATH,
                    "this node serves no batches, because a proxy that guards paths cannot see inside one; see parvi.http.batches");
        if (!Allow.COMMAND.fits(request)) throw Allow.COMMAND.refusal(request, "a batch", "");
        admissionFilter.requireCapacity(answer);
        var head = RequestHead.of(request, settings);
        requireOnlyOfBatch(head, request);
        var startNanos = System.nanoTime();
        return bodies.read(request, head.timeout(), answer).thenApply(body -> {
            var format = BodyFormat.ofRequest(RequestHead.mediaType(request), body);
            if (BodyFormat.ofReply(head.accept(), format) != format)
                throw Refusal.ofField(
                        ProblemKind.NOT_ACCEPTABLE, "Accept", "the outcomes of a batch have the format of its calls");
            return new Batch(request, head, answer, format, BatchBodies.read(body, format), startNanos)
                    .start(body.length);
        });
    }

    /** A client that sends such a header would believe that it protects the calls. */
    private static void requireOnlyOfBatch(RequestHead head, HttpRequest request) {
        if (!head.key().isEmpty()) throw ofCalls("Idempotency-Key", "key");
        if (head.expectedRevision() != EntityCommand.ANY_REVISION) throw ofCalls("If-Match", "ifRevision");
        if (head.minRevision() != RequestHead.CURRENT) throw ofCalls("Min-Revision", "minRevision");
        if (!RequestHead.queryOf(request).isEmpty())
            throw Refusal.of(ProblemKind.INVALID_PARAMETER, "a batch has no query parameters");
    }

    private static Refusal ofCalls(String header, String field) {
        return Refusal.ofField(
                ProblemKind.INVALID_HEADER, header, "does not apply to a batch; give each call its own " + field);
    }

    /** One batch, from its body to the end of its response. */
    private final class Batch {
        private final HttpRequest request;
        private final RequestHead head;
        private final PendingAnswer answer;
        private final BodyFormat format;
        private final List<BatchCall> all;
        private final long startNanos;
        private final OutcomeStream outcomes;
        private final SharedBudget.Part held;
        /** A part that has the budget alone may exceed it, so a batch has a limit of its own. */
        private final AtomicLong longBytes = new AtomicLong();

        /** The calls that have reached their entities. */
        private final AtomicInteger served = new AtomicInteger();

        private final CompletableFuture<Void> ended = new CompletableFuture<>();

        Batch(
                HttpRequest request,
                RequestHead head,
                PendingAnswer answer,
                BodyFormat format,
                List<BatchCall> all,
                long startNanos) {
            this.request = request;
            this.head = head;
            this.answer = answer;
            this.format = format;
            this.all = all;
            this.startNanos = startNanos;
            this.held = budget.part(admissionFilter.callerOf(answer));
            this.outcomes = new OutcomeStream(format, all.size(), held);
        }

        HttpResponse start(int bodyBytes) {
            if (!held.tryGrow(bodyBytes + (long) OutcomeStream.CALL_BYTES * all.size()))
                throw new Refusal(HttpProblem.busy(ProblemKind.OVERLOADED, NO_ROOM, 1));
            // A response whose connection has closed may never begin, and so never end.
            var limit = head.timeout().plus(settings.connections().answerTimeout());
            var _ = ended.completeOnTimeout(null, limit.toNanos(), TimeUnit.NANOSECONDS)
                    .thenRun(held::release);
            var byEntity = new LinkedHashMap<List<String>, Queue<Integer>>();
            for (var index = 0; index < all.size(); index++) {
                var call = all.get(index);
                if (call.getUnordered()) {
                    var _ = run(index);
                    continue;
                }
                byEntity.computeIfAbsent(
                                List.of(Routes.typeIn(call.getRpc()), call.getId()), first -> new ArrayDeque<>(1))
                        .add(index);
            }
            byEntity.values().forEach(this::runInOrder);
            return Answers.outcomes(format, chunks(limit));
        }

        private Source<ByteString, NotUsed> chunks(Duration limit) {
            return Source.unfoldAsync(
                            outcomes,
                            same -> outcomes.next().thenApply(chunk -> {
                                if (chunk.isEmpty()) answer.client().streamEnds();
                                return chunk.map(bytes -> Pair.create(same, bytes));
                            }))
                    .completionTimeout(limit)
                    .watchTermination((nothing, done) -> {
                        var _ = done.whenCompleteAsync((end, failure) -> ended.complete(null), Runnable::run);
                        return nothing;
                    });
        }

        /** A call that may be repeated could take effect after the later ones, so they are not tried. */
        private void runInOrder(Queue<Integer> indexes) {
            var _ = Futures.repeat(() -> run(indexes.remove()).thenApply(hasOutcome -> {
                if (!hasOutcome) indexes.forEach(index -> add(index, Answers.problem(NOT_TRIED)));
                return hasOutcome && !indexes.isEmpty();
            }));
        }

        /** Returns whether the call has an outcome that a repetition would not change. */
        private CompletableFuture<Boolean> run(int index) {
            return admitted(index).thenApply(response -> {
                add(index, response);
                return Answers.problemIn(response)
                        .map(HttpProblem::kind)
                        .filter(kind ->
                                kind.isRetryable() && kind != ProblemKind.STILL_RUNNING || kind == ProblemKind.INTERNAL)
                        .isEmpty();
            });
        }

        /** A call that has waited in vain behind the other calls of its batch queues again. So a node that is only cold refuses no part of a lone batch. */
        private CompletableFuture<HttpResponse> admitted(int index) {
            var part = answer.part();
            var before = served.get();
            return Futures.done()
                    .thenCompose(begun -> send(index, part))
                    .handle((response, failure) -> {
                        var given = failure == null
                                ? withinBudget(part.withPlacement(response), part)
                                : problem(Failures.cause(failure), part);
                        part.endPart();
                        if (failure == null) served.incrementAndGet();
                        var isOverloaded = Answers.problemIn(given)
                                .filter(problem -> problem.kind() == ProblemKind.OVERLOADED)
                                .isPresent();
                        return failure != null && isOverloaded && served.get() > before
                                ? admitted(index)
                                : CompletableFuture.completedFuture(given);
                    })
                    .thenCompose(last -> last);
        }

        private CompletableFuture<HttpResponse> send(int index, PendingAnswer part) {
            var call = all.get(index);
            var own = Duration.ofMillis(Integer.toUnsignedLong(call.getTimeoutMillis()));
            var time = own.isPositive() && own.compareTo(head.timeout()) < 0 ? own : head.timeout();
            var left = time.minusNanos(System.nanoTime() - startNanos);
            if (!left.isPositive() || ended.isDone()) throw new Refusal(TOO_LATE);
            // The request itself has counted for the first call.
            if (index > 0) admissionFilter.requireRate(request, part);
            var target = Target.of(RequestPath.requireId(call.getId(), settings.limits()), routes.rpc(call.getRpc()));
            part.setTarget(target);
            return callers.signIn(request, target, part)
                    .thenCompose(caller -> calls.call(
                            target,
                            headOf(call, left),
                            format,
                            call.getRpc().startsWith("GET "),
                            part,
                            () -> CompletableFuture.completedFuture(
                                    call.getRequest().toByteArray())));
        }

        /** A process only starts, because a later call may be the signal for which it waits. */
        private RequestHead headOf(BatchCall call, Duration left) {
            // A client may repeat the call alone, and a header loses the spaces around its value.
            var key = call.getKey().strip();
            var fault = key.isEmpty() && !call.getKey().isEmpty()
                    ? "is blank"
                    : RequestHead.faultOf(key, settings.limits().keyLengthMax());
            if (!fault.isEmpty()) throw Refusal.ofField(ProblemKind.INVALID_BODY, "key", fault);
            if (call.getIfRevision() < 0 || call.getMinRevision() < 0)
                throw Refusal.ofField(
                        ProblemKind.INVALID_BODY,
                        call.getIfRevision() < 0 ? "ifRevision" : "minRevision",
                        "must be at least 0");
            return new RequestHead(
                    key,
                    call.hasIfRevision() ? call.getIfRevision() : EntityCommand.ANY_REVISION,
                    call.hasMinRevision() ? call.getMinRevision() : RequestHead.CURRENT,
                    "",
                    left,
                    call.getTraceparent().isEmpty() ? head.trace() : Traceparent.valid(call.getTraceparent()),
                    "",
                    "",
                    "respond-async");
        }

        /** A long outcome without room is dropped, as if it had been lost on its way. */
        private HttpResponse withinBudget(HttpResponse response, PendingAnswer part) {
            var more = OutcomeStream.bodyOf(response).length() - OutcomeStream.CALL_BYTES;
            if (more <= 0
                    || longBytes.addAndGet(more)
                                    <= Math.max(more, settings.connections().answersBytesMax() / 4)
                            && held.tryGrow(more)) return response;
            var key =
                    response.getHeader("Idempotency-Key").map(HttpHeader::value).orElse("");
            return problem(
                    new Refusal(HttpProblem.of(
                                    key.isEmpty() ? ProblemKind.NOT_SERVING : ProblemKind.OUTCOME_UNKNOWN, NO_ROOM)
                            .withKey(key)),
                    part);
        }

        private static HttpResponse problem(Throwable failure, PendingAnswer part) {
            var problem = failure instanceof Refusal refusal ? refusal.problem() : Answers.internalProblem(failure);
            part.setCountedAs(problem.kind().code());
            return Answers.problem(problem);
        }

        private void add(int index, HttpResponse response) {
            var rpc = all.get(index).getRpc();
            outcomes.add(index, rpc, routes.isQuery(rpc), response);
        }
    }
}
