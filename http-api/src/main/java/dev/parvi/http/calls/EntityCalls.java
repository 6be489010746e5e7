package dev.parvi.http.calls;

import com.google.protobuf.Message;
import dev.parvi.core.process.ReplyWait;
import dev.parvi.entity.CommandOutcome;
import dev.parvi.entity.EntityClient;
import dev.parvi.entity.EntityCommand;
import dev.parvi.entity.OutcomeKinds;
import dev.parvi.entity.Rejection;
import dev.parvi.http.admission.Admission;
import dev.parvi.http.admission.Permit;
import dev.parvi.http.admission.SharedBudget;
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
import dev.parvi.http.routes.Target;
import dev.parvi.http.streams.EntityHistory;
import dev.parvi.traces.RequestSpan;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.pekko.http.scaladsl.model.HttpRequest;
import org.apache.pekko.http.scaladsl.model.HttpResponse;
import org.jspecify.annotations.Nullable;

/** Processes commands and queries. Each protocol decodes its request into a target, a head and a message, and all share the rest. */
public final class EntityCalls {
    private final EntityClient client;
    private final EntityHistory history;
    private final RequestMessages messages;
    private final BodyReader bodies;
    private final HttpSettings settings;
    private final Answers answers;
    private final Retries retries;
    private final AdmissionFilter admissionFilter;
    private final Callers callers;
    private final ReservedIds reserved;
    private final LongReplies longReplies;
    private final FreshKeys keys = new FreshKeys();

    /** Requests that wait count as open, so they must leave room for others. */
    private final SharedBudget waiters;

    public EntityCalls(
            EntityClient client,
            EntityHistory history,
            RequestMessages messages,
            BodyReader bodies,
            HttpSettings settings,
            Answers answers,
            Retries retries,
            AdmissionFilter admissionFilter,
            Callers callers,
            ReservedIds reserved,
            LongReplies longReplies) {
        this.longReplies = longReplies;
        this.reserved = reserved;
        this.client = client;
        this.history = history;
        this.messages = messages;
        this.bodies = bodies;
        this.settings = settings;
        this.answers = answers;
        this.retries = retries;
        this.admissionFilter = admissionFilter;
        this.callers = callers;
        this.waiters = new SharedBudget(
                (settings.admission().requestsMax() + settings.admission().queueMax()) / 2);
    }

    /** Responds to a command or a query. Throws a {@link Refusal} for faults that are found before the body has arrived. */
    public CompletableFuture<HttpResponse> call(HttpRequest request, Target target, PendingAnswer pending) {
        requireMethod(request, target);
        requireCapacity(target, pending);
        var exchange = new Exchange(target, RequestHead.of(request, settings), Allow.isRead(request), pending);
        return exchange.decode(request).thenCompose(message -> exchange.send(message, exchange::completed));
    }

    /**
     * Responds to a call whose protocol carries whole messages. {@code message} reads the request, once the node has room for it.
     *
     * @param isRead whether the response has the caching headers of a GET
     */
    public CompletableFuture<HttpResponse> call(
            Target target,
            RequestHead head,
            BodyFormat format,
            boolean isRead,
            PendingAnswer pending,
            Supplier<CompletableFuture<byte[]>> message) {
        requireCapacity(target, pending);
        var exchange = new Exchange(target, head, isRead, pending);
        exchange.format = format;
        return message.get()
                .thenCompose(bytes -> exchange.send(messages.ofMessage(bytes, format, target), exchange::completed));
    }

    /**
     * Sends an empty request to a query, and responds with what {@code shown} returns for its reply. Throws a {@link Refusal} that names
     * {@code parameter} if the query does not accept an empty request.
     */
    public CompletableFuture<HttpResponse> query(
            Target target,
            String parameter,
            RequestHead head,
            PendingAnswer pending,
            Function<CommandOutcome.Completed, HttpResponse> shown) {
        pending.setMetrics(target.route().metrics());
        var request = messages.empty(target, parameter);
        requireCapacity(target, pending);
        return new Exchange(target, head, true, pending).send(request, shown);
    }

    /** If rules apply, only commands that they permit count for the rate of the entity. Otherwise callers without access could use it up. */
    private void requireCapacity(Target target, PendingAnswer pending) {
        admissionFilter.requireCapacity(pending);
        if (!settings.isClosed()) admissionFilter.requireRate(target);
    }

    private static void requireMethod(HttpRequest request, Target target) {
        var chosen = target.chosen();
        if (chosen == null && !target.allow().fits(request)) throw target.refusal(request);
        var isDelete = Allow.isDelete(request);
        if (isDelete || Allow.isRead(request)) Allow.requireNoBody(request);
        var hasParameters =
                chosen == null ? Allow.isRead(request) : chosen.binding().hasParameters();
        if (!hasParameters && request.uri().rawQueryString().isDefined())
            throw Refusal.of(
                    ProblemKind.INVALID_PARAMETER,
                    isDelete
                            ? "a DELETE has no query parameters"
                            : "a " + request.method().value()
                                    + " has no query parameters here; its fields belong in the body");
    }

    /** Returns the name of an outcome in metrics and traces. */
    public static String word(CommandOutcome outcome) {
        return outcome.fold(
                completed -> completed.replayed() ? "replayed" : "ok",
                rejection -> ProblemKind.of(rejection.code()).code(),
                notServing -> ProblemKind.NOT_SERVING.code(),
                unknown -> ProblemKind.OUTCOME_UNKNOWN.code());
    }

    /** The state of one request between its headers and its response. */
    private final class Exchange {
        private final Target target;
        private final RequestHead head;
        private final boolean isRead;
        private final PendingAnswer pending;
        private final long startedNanos = System.nanoTime();
        private BodyFormat format = BodyFormat.JSON;
        private String key = "";
        private @Nullable MinRevisionQuery lenient;

        Exchange(Target target, RequestHead head, boolean isRead, PendingAnswer pending) {
            this.target = target;
            this.head = head;
            this.isRead = isRead;
            this.pending = pending;
        }

        /** Completes with the valid request message, from the parameters or the body. */
        CompletableFuture<Message> decode(HttpRequest request) {
            var method = target.route().method();
            if (method.isDeletion()) return CompletableFuture.completedFuture(method.request());
            if (isRead || Allow.isDelete(request)) {
                var message = messages.ofParameters(request, target);
                chooseFormat(BodyFormat.JSON);
                return CompletableFuture.completedFuture(message);
            }
            return bodies.read(request, head.timeout(), pending).thenApply(body -> {
                var sent = BodyFormat.ofRequest(RequestHead.mediaType(request), body);
                var message = messages.ofBody(body, sent, target, request);
                chooseFormat(sent);
                return message;
            });
        }

        /** Checks the access rule, waits for a permit, asks the entity, and converts its outcome. */
        CompletableFuture<HttpResponse> send(Message request, Function<CommandOutcome.Completed, HttpResponse> shown) {
            requireNoneMatchOnQuery();
            var permitted = sender(callers.guard(target.access(), target.id(), request, pending));
            var guarded = callers.mayStart(target, request, pending) ? permitted : new StartGuard(permitted);
            var sender = longReplies.around(guarded, pending.client(), () -> admissionFilter.callerOf(pending));
            if (settings.isClosed()) admissionFilter.requireRate(target);
            var deadlineNanos = startedNanos + head.timeout().toNanos();
            var command = command(request, deadlineNanos);
            var readOnly = history.whyReadOnly();
            if (readOnly.isPresent() && lenient == null)
                return CompletableFuture.completedFuture(response(readOnly.get(), request, shown));
            return reserved.requireNotCreated(target, head.timeout())
                    .thenCompose(allowed -> admissionFilter.enter(Admission.Work.TIMED, pending, head.timeout()))
                    .thenCompose(permit -> {
                        var asked = retries.ask(sender, command, deadlineNanos, permit::waits);
                        return mayWait(command)
                                ? asked.thenCompose(outcome -> outcome instanceof CommandOutcome.Completed first
                                        ? waited(sender, command, first, permit)
                                                .thenApply(last -> last.map(
                                                                ended -> marked(ended, response(ended, request, shown)))
                                                        .orElseGet(() -> stillRunning(first)))
                                        : CompletableFuture.completedFuture(response(outcome, request, shown)))
                                : asked.thenApply(outcome -> response(outcome, request, shown));
                    });
        }

        private boolean mayWait(EntityCommand command) {
            return command.type().isRun(command.method())
                    || !head.ifNoneMatch().isEmpty() && head.preferredWait().isPresent();
        }

        /** Waits for the end of a process, or until the entity of a query has another revision. There is no outcome only if a process still runs. */
        private CompletableFuture<Optional<CommandOutcome>> waited(
                EntityClient sender, EntityCommand command, CommandOutcome.Completed first, Permit permit) {
            var place = waiters.part(admissionFilter.callerOf(pending));
            // A reply that depends on the time may change at any revision.
            if (first.dependsOnContext() || !place.tryGrow(1))
                return CompletableFuture.completedFuture(
                        command.method().isQuery() ? Optional.of(first) : Optional.empty());
            permit.waits();
            var endNanos =
                    startedNanos + head.preferredWait().orElse(head.timeout()).toNanos();
            var until = command.withDeadline(Instant.now().plusNanos(endNanos - System.nanoTime()));
            var waits = new ReplyWait(
                    query -> retries.ask(sender, query, endNanos, () -> {}), history::awaitChange, retries::isEnding);
            var ended = command.method().isQuery()
                    ? waits.until(until, first, reply -> !head.isAtRevision(reply.revision()))
                            .thenApply(changed -> changed.or(() -> Optional.of(first)))
                    : waits.resultOf(until, first);
            return ended.whenComplete((last, failure) -> place.release());
        }

        /** Unlike other rejections, that of a process is stored, so a client that has lost an earlier answer can rely on it. */
        private HttpResponse marked(CommandOutcome outcome, HttpResponse response) {
            var isResult = !target.route().method().isQuery() && outcome instanceof Rejection;
            return isResult ? Answers.ofEndedProcess(response) : response;
        }

        private HttpResponse stillRunning(CommandOutcome.Completed started) {
            pending.setCountedAs(ProblemKind.STILL_RUNNING.code());
            return Answers.stillRunning(
                    started,
                    key,
                    pending.pathPrefix() + reserved.pathOf(target.route().type(), target.id()));
        }

        private void chooseFormat(BodyFormat sent) {
            format = target.isBinaryReply()
                    ? BodyFormat.ofReply(head.accept(), sent)
                    : BodyFormat.ofJsonReply(head.accept());
        }

        private EntityCommand command(Message request, long deadlineNanos) {
            var method = target.route().method();
            if (!method.isQuery())
                key = head.key().isEmpty() ? keys.next(target.route().type()) : head.key();
            var span = RequestSpan.begin(target.route().type().name(), target.id(), method.name(), head.trace());
            pending.setSpan(span);
            return new EntityCommand(
                            target.route().type(),
                            target.id(),
                            method,
                            request,
                            key,
                            head.key().isEmpty(),
                            head.expectedRevision(),
                            Instant.now().plusNanos(deadlineNanos - System.nanoTime()),
                            pending.caller().id(),
                            span.traceparent())
                    .withRoles(pending.caller().roles());
        }

        /** A rule decides on the current state, and before the caller learns a revision. */
        private EntityClient sender(@Nullable StateGuard guard) {
            if (guard != null)
                return query -> StateGuard.around(client, guard)
                        .ask(query)
                        .thenApply(outcome -> MinRevisionQuery.atLeast(head.minRevision(), outcome));
            if (head.minRevision() == RequestHead.CURRENT) return client;
            if (!target.route().method().isQuery())
                throw Refusal.ofField(
                        ProblemKind.INVALID_HEADER, "Min-Revision", "is for queries; a command takes If-Match");
            lenient = new MinRevisionQuery(history, client, head.minRevision());
            return lenient;
        }

        private void requireNoneMatchOnQuery() {
            if (head.ifNoneMatch().isEmpty() || target.route().method().isQuery()) return;
            throw Refusal.ofField(
                    ProblemKind.INVALID_HEADER, "If-None-Match", "is for queries; a command takes If-Match");
        }

        private HttpResponse response(
                CommandOutcome outcome, Message request, Function<CommandOutcome.Completed, HttpResponse> shown) {
            pending.setCountedAs(word(outcome));
            var response = outcome.<HttpResponse>fold(
                    shown,
                    rejection -> rejected(rejection, request),
                    notServing -> Answers.notServing(notServing, key),
                    unknown -> Answers.unknown(
                            unknown,
                            key,
                            RequestPath.ofOutcome(
                                    pending.pathPrefix(), target.route().type(), target.id(), key)));
            return lenient == null ? response : lenient.marked(response);
        }

        /** Converts a rejection to a response. A rejection that an unknown enum number caused becomes an invalid request. */
        private HttpResponse rejected(Rejection rejection, Message request) {
            if (!OutcomeKinds.isUnknownEnumValue(rejection, request)) return Answers.rejected(rejection, key);
            var kind = isRead ? ProblemKind.INVALID_PARAMETER : ProblemKind.INVALID_BODY;
            pending.setCountedAs(kind.code());
            return Answers.problem(HttpProblem.ofField(kind, rejection.field(), rejection.message()));
        }

        private HttpResponse completed(CommandOutcome.Completed outcome) {
            if (target.route().method().isDeletion()) return Answers.deleted(outcome, key);
            if (!isRead) return answers.completed(outcome, target, format, key);
            return !outcome.dependsOnContext() && head.isAtRevision(outcome.revision())
                    ? Answers.notModified(outcome.revision(), target.route())
                    : answers.queried(outcome, target, format);
        }
    }
}
