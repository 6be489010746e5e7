package dev.parvi.http.reads;

import com.google.protobuf.Message;
import dev.parvi.core.lists.ScanQueries;
import dev.parvi.entity.CommandOutcome;
import dev.parvi.entity.EntityClient;
import dev.parvi.entity.EntityCommand;
import dev.parvi.entity.NotServing;
import dev.parvi.entity.OutcomeUnknown;
import dev.parvi.entity.Rejection;
import dev.parvi.http.admission.SharedBudget;
import dev.parvi.http.calls.Callers;
import dev.parvi.http.calls.RequestMessages;
import dev.parvi.http.calls.Retries;
import dev.parvi.http.calls.StateGuard;
import dev.parvi.http.exchange.HttpProblem;
import dev.parvi.http.exchange.HttpSettings;
import dev.parvi.http.exchange.ProblemKind;
import dev.parvi.http.exchange.Refusal;
import dev.parvi.http.exchange.RequestHead;
import dev.parvi.http.responses.AdmissionFilter;
import dev.parvi.http.responses.Answers;
import dev.parvi.http.responses.PendingAnswer;
import dev.parvi.http.routes.MethodRoute;
import dev.parvi.http.routes.Target;
import dev.parvi.http.streams.EntityHistory.EntityHead;
import dev.parvi.http.streams.EntityHistory.Listed;
import dev.parvi.http.streams.EntityQuery;
import java.time.Instant;
import java.util.concurrent.CompletableFuture;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.http.scaladsl.model.HttpResponse;
import org.apache.pekko.stream.StreamLimitReachedException;
import org.apache.pekko.stream.javadsl.Sink;
import org.apache.pekko.stream.javadsl.Source;

/** Sends a query to each entity of a list, and adds the replies. */
public final class ListReplies {
    /** The number of queries of one request that run at once. */
    private static final int PARALLELISM = 16;

    private static final byte[] DELETED = {};

    private final ActorSystem system;
    private final EntityClient client;
    private final RequestMessages messages;
    private final HttpSettings settings;
    private final Answers answers;
    private final Retries retries;
    private final Callers callers;
    private final AdmissionFilter admissionFilter;
    /** For the replies of all lists. Each is in memory three times while its response is built. */
    private final SharedBudget budget;

    public ListReplies(
            ActorSystem system,
            EntityClient client,
            RequestMessages messages,
            HttpSettings settings,
            Answers answers,
            Retries retries,
            Callers callers,
            AdmissionFilter admissionFilter) {
        this.admissionFilter = admissionFilter;
        this.budget = new SharedBudget(settings.connections().answersBytesMax() / 2);
        this.system = system;
        this.client = client;
        this.messages = messages;
        this.settings = settings;
        this.answers = answers;
        this.retries = retries;
        this.callers = callers;
    }

    /** Prepares the queries of a request. Throws a {@link Refusal} if the query does not accept an empty request. */
    Queries of(MethodRoute query, RequestHead head, PendingAnswer pending) {
        messages.requireEmptyFits(query, EntityQuery.WITH);
        return new Queries(query, head, pending);
    }

    /** The queries of one request. */
    final class Queries {
        private final MethodRoute query;

        private final RequestHead head;
        private final PendingAnswer pending;
        private final long deadlineNanos;
        private volatile boolean hasMissedAny;
        private volatile boolean dependsOnContext;

        private Queries(MethodRoute query, RequestHead head, PendingAnswer pending) {
            this.query = query;

            this.head = head;
            this.pending = pending;
            // Earlier than that of the request, so that one slow entity does not prevent the response.
            this.deadlineNanos = System.nanoTime() + head.timeout().toNanos() / 10 * 9;
        }

        void chargeRate(Listed page) {
            admissionFilter.chargeRate(pending, page.entities().size());
        }

        /** Returns the response with the entities of the page that still exist. */
        CompletableFuture<HttpResponse> addTo(Listed page) {
            var bytesMax = settings.connections().answersBytesMax();
            var held = budget.part(admissionFilter.callerOf(pending));
            return Source.from(page.entities())
                    .mapAsync(PARALLELISM, this::ask)
                    .filter(entity -> entity != DELETED)
                    .limitWeighted(bytesMax, entity -> (long) entity.length)
                    .mapError(
                            StreamLimitReachedException.class,
                            tooLong -> Rejection.ofField(
                                    Rejection.Code.INVALID_ARGUMENT,
                                    "limit",
                                    "the replies of so many entities are longer than " + bytesMax + " bytes"))
                    .map(entity -> {
                        if (!held.tryGrow(entity.length))
                            throw new NotServing("this node is building too many long lists");
                        return entity;
                    })
                    .runWith(Sink.seq(), system)
                    .toCompletableFuture()
                    .thenApplyAsync(entities -> Answers.list(entities, page.next()), system.dispatcher())
                    .whenCompleteAsync((response, failure) -> held.release(), Runnable::run);
        }

        private CompletableFuture<byte[]> ask(EntityHead entity) {
            Message request;
            StateGuard guard;
            try {
                request = messages.empty(Target.of(entity.id(), query), EntityQuery.WITH);
                guard = callers.guard(query.access(), entity.id(), request, pending);
            } catch (Refusal refusal) {
                return CompletableFuture.completedFuture(Answers.listed(entity, refusal.problem()));
            }
            var command = new EntityCommand(
                            query.type(),
                            entity.id(),
                            query.method(),
                            request,
                            "",
                            true,
                            EntityCommand.ANY_REVISION,
                            Instant.now().plusNanos(deadlineNanos - System.nanoTime()),
                            pending.caller().id(),
                            head.trace())
                    .withRoles(pending.caller().roles());
            return retries.ask(
                            StateGuard.around(each -> client.ask(ScanQueries.mark(each)), guard),
                            command,
                            deadlineNanos,
                            () -> {})
                    .thenApply(outcome -> shown(entity, outcome));
        }

        /** Returns whether an entity was not available, so that the same page may get other replies later. */
        boolean hasMissedAny() {
            return hasMissedAny;
        }

        boolean dependsOnContext() {
            return dependsOnContext;
        }

        private byte[] shown(EntityHead entity, CommandOutcome outcome) {
            if (outcome instanceof NotServing
                    || outcome instanceof OutcomeUnknown
                    || outcome instanceof Rejection rejection && rejection.code() == Rejection.Code.UNIMPLEMENTED)
                hasMissedAny = true;
            if (outcome instanceof CommandOutcome.Completed completed && completed.dependsOnContext())
                dependsOnContext = true;
            return outcome.fold(
                    completed -> answers.listed(entity.id(), completed, query),
                    rejection -> rejection.code() == Rejection.Code.DELETED
                            ? DELETED
                            : Answers.listed(
                                    entity,
                                    HttpProblem.ofField(
                                            ProblemKind.of(rejection.code()), rejection.field(), rejection.message())),
                    notServing -> Answers.listed(entity, HttpProblem.of(ProblemKind.NOT_SERVING, notServing.reason())),
                    unknown -> Answers.listed(entity, HttpProblem.of(ProblemKind.OUTCOME_UNKNOWN, unknown.reason())));
        }
    }
}
