package dev.parvi.http;

import com.google.protobuf.Message;
import dev.parvi.core.process.ReplyWait;
import dev.parvi.entity.CommandOutcome;
import dev.parvi.entity.EntityClient;
import dev.parvi.entity.EntityCommand;
import dev.parvi.entity.EntityType;
import dev.parvi.entity.ListQuery;
import dev.parvi.entity.NotServing;
import dev.parvi.entity.Rejection;
import dev.parvi.entity.keys.GeneratedKeys;
import dev.parvi.http.admission.Admission;
import dev.parvi.http.admission.NotAdmitted;
import dev.parvi.http.calls.EntityCalls;
import dev.parvi.http.calls.FreshKeys;
import dev.parvi.http.calls.Retries;
import dev.parvi.http.exchange.HttpProblem;
import dev.parvi.http.exchange.HttpSettings;
import dev.parvi.http.exchange.ProblemKind;
import dev.parvi.http.exchange.Refusal;
import dev.parvi.http.exchange.RequestHead;
import dev.parvi.http.exchange.RequestPath;
import dev.parvi.metrics.HttpFigures;
import dev.parvi.metrics.RequestMetrics;
import dev.parvi.tasks.Daemons;
import dev.parvi.traces.RequestSpan;
import java.time.Duration;
import java.time.Instant;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Predicate;
import org.apache.pekko.actor.ActorSystem;

/**
 * The client of an application in the process of a node. It does what the HTTP server and the Java client do together: it validates a command,
 * limits the load, and repeats attempts with one key until the deadline. It applies no access rules.
 *
 * <p>Futures complete on threads of this class, which are created as needed. With a fixed number of threads, callbacks that wait for other calls
 * could block all of them.
 */
public final class LocalClient implements EntityClient, AutoCloseable {
    private static final String STOPPED = "this node is stopping or has stopped";

    private final EntityClient entities;
    private final ReplyWait waits;
    private final HttpSettings settings;
    private final ExternalMessages messages;
    private final Map<EntityType<?, ?>, Map<EntityType.Method, RequestMetrics>> methods = new IdentityHashMap<>();
    private final FreshKeys keys = new FreshKeys();
    private final Admission admission;
    private final Retries retries;
    private final ExecutorService callbacks;
    private final Set<CompletableFuture<CommandOutcome>> unsettled = ConcurrentHashMap.newKeySet();
    private volatile boolean isDraining;
    private volatile boolean isClosed;

    /** Throws an {@link IllegalArgumentException} if a validation rule of a request is invalid. */
    public LocalClient(
            ActorSystem system,
            List<EntityType<?, ?>> types,
            EntityClient entities,
            ReplyWait.Changes changes,
            HttpSettings settings) {
        this.entities = entities;
        this.waits = new ReplyWait(this, changes, () -> isDraining);
        this.settings = settings;
        this.messages = new ExternalMessages(types, settings);
        for (var type : types) {
            var ofType = new IdentityHashMap<EntityType.Method, RequestMetrics>();
            for (var method : type.methods()) ofType.put(method, RequestMetrics.of(type.name(), method.name()));
            type.deletion().ifPresent(method -> ofType.put(method, RequestMetrics.of(type.name(), method.name())));
            methods.put(type, ofType);
        }
        this.retries = new Retries(system, settings.waiting());
        this.admission = new Admission(settings.admission(), system.dispatcher(), retries::afterSweepPause);
        var threads = Daemons.numbered("parvi-client");
        var loader = Thread.currentThread().getContextClassLoader();
        this.callbacks = Executors.newCachedThreadPool(work -> {
            var thread = threads.newThread(work);
            thread.setContextClassLoader(loader);
            return thread;
        });
    }

    @Override
    public CompletableFuture<CommandOutcome> ask(EntityCommand command) {
        GeneratedKeys.refuseInRepeatedCode(command);
        var startedNanos = System.nanoTime();
        var metrics = methods.getOrDefault(command.type(), Map.of()).get(command.method());
        if (metrics == null)
            return CompletableFuture.completedFuture(Rejection.of(
                    Rejection.Code.UNIMPLEMENTED,
                    "this node has no entity type " + command.type() + " with the method "
                            + command.method().name()));
        EntityCommand valid;
        try {
            valid = requireValid(command);
        } catch (Refusal refusal) {
            metrics.onAnswered(refusal.problem().kind().code(), System.nanoTime() - startedNanos);
            return CompletableFuture.completedFuture(rejection(refusal.problem()));
        }
        var span = RequestSpan.begin(
                command.type().name(), command.id(), command.method().name(), command.trace());
        var answer = new CompletableFuture<CommandOutcome>();
        var unused = send(valid.withTrace(span.traceparent()), startedNanos).thenAccept(outcome -> {
            var word = EntityCalls.word(outcome);
            metrics.onAnswered(word, System.nanoTime() - startedNanos);
            span.end(word);
            callBack(() -> answer.complete(outcome));
        });
        return answer;
    }

    @Override
    public CompletableFuture<CommandOutcome> askAndWait(EntityCommand command, Predicate<Message> condition) {
        return waits.ask(command, condition).whenCompleteAsync((outcome, failure) -> {}, this::callBack);
    }

    @Override
    public CompletableFuture<ListQuery.Page> list(ListQuery.Request request) {
        if (isDraining) return CompletableFuture.failedFuture(new NotServing(STOPPED));
        return entities.list(request).whenCompleteAsync((page, failure) -> {}, this::callBack);
    }

    @Override
    public CompletableFuture<ListQuery.Sums> totals(ListQuery.Request request, String groupBy, List<String> sums) {
        if (isDraining) return CompletableFuture.failedFuture(new NotServing(STOPPED));
        return entities.totals(request, groupBy, sums).whenCompleteAsync((totals, failure) -> {}, this::callBack);
    }

    private EntityCommand requireValid(EntityCommand command) {
        var limits = settings.limits();
        RequestPath.requireId(command.id(), limits);
        RequestPath.requireKey(command.idempotencyKey(), limits);
        var principal = command.principal();
        if (principal.length() > RequestHead.PRINCIPAL_LENGTH_MAX
                || principal.chars().anyMatch(Character::isISOControl))
            throw Refusal.ofField(
                    ProblemKind.INVALID_HEADER,
                    "principal",
                    "must have at most " + RequestHead.PRINCIPAL_LENGTH_MAX + " characters, and no control character");
        if (command.expectedRevision() < EntityCommand.ANY_REVISION)
            throw Refusal.ofField(ProblemKind.INVALID_HEADER, "revision", "must not be negative");
        return command.method().isDeletion() ? command : command.withRequest(messages.requireValid(command));
    }

    private static Rejection rejection(HttpProblem problem) {
        var field = problem.faults().isEmpty() ? "" : problem.faults().get(0).field();
        return Rejection.ofField(Rejection.Code.INVALID_ARGUMENT, field, problem.detail());
    }

    private CompletableFuture<CommandOutcome> send(EntityCommand command, long startedNanos) {
        var settled = new CompletableFuture<CommandOutcome>();
        // Added before the check, so that a drain that begins now either waits for the call or refuses it.
        unsettled.add(settled);
        var unused = settled.thenRun(() -> unsettled.remove(settled));
        if (isDraining) {
            settled.complete(new NotServing(STOPPED));
            return settled;
        }
        var now = Instant.now();
        var latest = now.plus(settings.waiting().requestTimeoutMax());
        var deadline = command.deadline().isAfter(latest) ? latest : command.deadline();
        var timeout = deadline.isAfter(now) ? Duration.between(now, deadline) : Duration.ZERO;
        retries.ask(this::attempt, ofClient(command, deadline), startedNanos + timeout.toNanos(), () -> {})
                .thenAccept(settled::complete);
        if (isClosed) retries.stop();
        return settled;
    }

    /** Returns the command with a key, and without the fields that only consumers and timers may set. */
    private EntityCommand ofClient(EntityCommand command, Instant deadline) {
        var given = command.idempotencyKey();
        var isFresh = given.isEmpty() || (command.keyIsFresh() && given.startsWith(EntityCommand.GENERATED_KEY_PREFIX));
        return new EntityCommand(
                command.type(),
                command.id(),
                command.method(),
                command.request(),
                command.method().isQuery() ? "" : given.isEmpty() ? keys.next(command.type()) : given,
                isFresh,
                command.expectedRevision(),
                deadline,
                command.principal(),
                command.trace());
    }

    /** An attempt that is not admitted has stored nothing, and is repeated like one whose entity moves. */
    private CompletableFuture<CommandOutcome> attempt(EntityCommand command) {
        var answer = new CompletableFuture<CommandOutcome>();
        try {
            if (!command.method().isQuery()) admission.requireRate(command.entity());
        } catch (NotAdmitted refused) {
            return CompletableFuture.completedFuture(notServing(refused));
        }
        admission.enter(
                Admission.Work.TIMED,
                command::principal,
                settings.waiting().attemptTimeout().dividedBy(2),
                permit -> {
                    var unused = entities.ask(command).thenAccept(outcome -> {
                        // The time of an attempt that found no entity says nothing about the load.
                        if (!(outcome instanceof CommandOutcome.Completed || outcome instanceof Rejection))
                            permit.waits();
                        permit.end();
                        answer.complete(outcome);
                    });
                },
                refused -> answer.complete(notServing(refused)));
        return answer;
    }

    private static NotServing notServing(NotAdmitted refused) {
        return new NotServing(Objects.requireNonNullElse(refused.getMessage(), "not admitted"));
    }

    private void callBack(Runnable completion) {
        try {
            callbacks.execute(completion);
        } catch (RejectedExecutionException closed) {
            completion.run();
        }
    }

    /** Returns the load, in the form in which the HTTP server reports its own. */
    public HttpFigures figures() {
        var load = admission.load();
        return new HttpFigures(0, load.requests(), load.running(), load.queued(), load.limit(), admission.refused());
    }

    /** Refuses new calls. Completes when those in progress have ended, which they do after {@code limit} at the latest. */
    public CompletableFuture<Void> drain(Duration limit) {
        isDraining = true;
        retries.endAfter(limit);
        return CompletableFuture.allOf(unsettled.toArray(CompletableFuture<?>[]::new));
    }

    /** Ends the calls in progress at once. Works without the actor system. */
    @Override
    public void close() {
        isDraining = true;
        isClosed = true;
        retries.stop();
        callbacks.shutdown();
    }
}
