package dev.parvi.http.reads;

import com.google.protobuf.Message;
import dev.parvi.entity.CommandOutcome;
import dev.parvi.entity.EntityClient;
import dev.parvi.entity.EntityCommand;
import dev.parvi.entity.InnerQueries;
import dev.parvi.http.calls.Callers;
import dev.parvi.http.calls.RequestMessages;
import dev.parvi.http.calls.Retries;
import dev.parvi.http.calls.StateGuard;
import dev.parvi.http.exchange.HttpProblem;
import dev.parvi.http.exchange.ProblemKind;
import dev.parvi.http.live.LiveValue;
import dev.parvi.http.responses.Answers;
import dev.parvi.http.responses.PendingAnswer;
import dev.parvi.http.routes.Target;
import dev.parvi.http.signin.Principal;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.pekko.http.scaladsl.model.HttpRequest;
import org.apache.pekko.util.ByteString;
import org.jspecify.annotations.Nullable;

/** Reads the replies of queries for live values. Callers share a reply unless it depends on who asks, but each has its own access rule. */
public record LiveQueries(
        EntityClient client, RequestMessages messages, Retries retries, Callers callers, Answers answers) {
    /** Throws a {@link dev.parvi.http.exchange.Refusal} if the request is invalid, or no state could permit it. */
    LiveValue.Subject of(String path, HttpRequest request, Target target, Duration timeout, PendingAnswer answer) {
        if (!target.route().method().isQuery()
                || target.chosen() == null && !target.allow().fits(request)) throw target.refusal(request);
        var message = messages.ofParameters(request, target);
        var watched = new Watched(
                path,
                target,
                message,
                callers.guard(target.access(), target.id(), message, answer),
                answer.caller(),
                timeout);
        return new LiveValue.Subject(path, target.route().type(), target.id(), reads -> read(watched, reads));
    }

    private record Watched(
            String path,
            Target target,
            Message request,
            @Nullable StateGuard guard,
            Principal caller,
            Duration timeout) {
        EntityCommand query() {
            var route = target.route();
            return new EntityCommand(
                            route.type(),
                            target.id(),
                            route.method(),
                            request,
                            "",
                            true,
                            EntityCommand.ANY_REVISION,
                            Instant.now().plus(timeout),
                            caller.id(),
                            "")
                    .withRoles(caller.roles());
        }

        /** Identifies what the entity's code sees of the caller. */
        List<?> asker() {
            return List.of(caller.id(), caller.roles());
        }
    }

    private record Asked(List<?> asker, CommandOutcome outcome) {
        boolean dependsOnContext() {
            return outcome instanceof CommandOutcome.Completed completed && completed.dependsOnContext();
        }
    }

    private CompletableFuture<LiveValue.Shown> read(Watched watched, LiveValue.Reads reads) {
        var key = List.of(watched.path, watched.guard != null);
        return reads.shared(key, () -> ask(watched))
                .thenCompose(asked -> asked.dependsOnContext() && !asked.asker.equals(watched.asker())
                        ? reads.shared(List.of(key, watched.asker()), () -> ask(watched))
                        : CompletableFuture.completedFuture(asked))
                .thenApply(asked -> shown(watched, asked));
    }

    private CompletableFuture<Asked> ask(Watched watched) {
        var query = InnerQueries.wrap(watched.query(), watched.guard != null);
        return retries.ask(client, query, System.nanoTime() + watched.timeout.toNanos(), () -> {})
                .thenApply(outcome -> new Asked(watched.asker(), outcome));
    }

    private LiveValue.Shown shown(Watched watched, Asked asked) {
        var outcome = watched.guard != null
                ? watched.guard.outcome(watched.query(), asked.outcome)
                : asked.outcome instanceof CommandOutcome.Completed completed
                        ? InnerQueries.unwrap(watched.query(), completed).outcome()
                        : asked.outcome;
        var isSteady = !asked.dependsOnContext();
        return outcome.fold(
                completed -> LiveValue.Shown.value(
                        ByteString.fromArrayUnsafe(answers.json(completed, watched.target)),
                        completed.revision(),
                        isSteady),
                rejection -> LiveStreams.shown(HttpProblem.of(rejection), isSteady),
                later -> LiveStreams.shown(HttpProblem.of(ProblemKind.NOT_SERVING, later.reason()), false),
                unknown -> LiveStreams.shown(HttpProblem.of(ProblemKind.NOT_SERVING, unknown.reason()), false));
    }
}
