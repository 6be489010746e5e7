package dev.parvi.testkit.harness;

import dev.parvi.entity.util.EntityName;
import dev.parvi.testkit.harness.Sender.Answer;
import dev.parvi.testkit.harness.Sender.Meaning;
import dev.parvi.testkit.history.Operation;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;

/**
 * One client, which records its requests in the history. It retries a command with the same key through other nodes until it knows the
 * outcome. For use by one thread.
 */
public final class RetryingClient {
    private static final Duration PAUSE = Duration.ofMillis(50);

    private final ClientGroup clients;
    private final int number;
    private String first = "";

    RetryingClient(ClientGroup clients, int number) {
        this.clients = clients;
        this.number = number;
    }

    public int number() {
        return number;
    }

    /** Sends the next request to this node, even if the node is to be avoided. */
    public RetryingClient through(String node) {
        first = node;
        return this;
    }

    /** Sends a query once. */
    public Answer query(String id, EntityRequest request) {
        var query = clients.history().confirmedQuery(name(), request.type(), id, request.method());
        var answer = ask(id, request, "");
        if (answer.meaning() == Meaning.DONE) query.answered(answer.revision());
        else query.refused();
        return answer;
    }

    /** Returns the acknowledgement, or empty if the command has stored nothing or its outcome has remained unknown. */
    public Optional<Answer> command(String id, EntityRequest request, String key) {
        var command = clients.history().command(name(), request.type(), id, request.method(), key);
        clients.counts().begin(command);
        var answer = decide(command, id, request);
        clients.counts().end(command);
        return answer.filter(any -> command.end() == Operation.End.ACKNOWLEDGED);
    }

    private Optional<Answer> decide(Operation command, String id, EntityRequest request) {
        while (clients.mayRetry()) {
            var sent = System.nanoTime();
            var answer = ask(id, request, command.key());
            clients.meter().onAnswer(command.entity(), sent, System.nanoTime(), answer);
            switch (answer.meaning()) {
                case DONE -> {
                    done(command, id, request, answer);
                    return Optional.of(answer);
                }
                case REFUSED, FAILED -> {
                    command.refused();
                    return Optional.empty();
                }
                case UNKNOWN -> command.unanswered();
                case LATER -> {}
            }
            pause();
        }
        command.undecided();
        return Optional.empty();
    }

    private Answer ask(String id, EntityRequest request, String key) {
        var node = first.isEmpty() ? clients.nodes().choose() : first;
        first = "";
        var answer = clients.sender().ask(node, request, id, key);
        if (answer.status() == 500)
            clients.counts()
                    .odd(answer.summary() + " to " + new EntityName(request.type(), id).text() + '/' + request.path()
                            + ' ' + request.json());
        if (answer.meaning() == Meaning.REFUSED) clients.counts().refused(answer.summary());
        if (answer.meaning() == Meaning.LATER || answer.meaning() == Meaning.UNKNOWN)
            clients.nodes().avoid(node);
        return answer;
    }

    /** A success does not say whether the command stored anything. If the entity type leaves that open, this method asks the store. */
    private void done(Operation command, String id, EntityRequest request, Answer answer) {
        if (clients.alwaysStores(request.type()) || request.isDeletion() || isStored(command, id, request)) {
            command.acknowledged(answer.revision(), answer.reply(), answer.isReplayed());
            clients.counts().acknowledged(request.type());
        } else {
            command.answered(answer.revision());
            clients.counts().refused("2xx without a stored event");
        }
    }

    private boolean isStored(Operation command, String id, EntityRequest request) {
        while (clients.mayRetry()) {
            var node = clients.nodes().choose();
            var outcome = clients.sender().outcome(node, request.type(), id, command.key());
            if (outcome.meaning() == Meaning.DONE) return true;
            // If the rules forbid outcomes, or the entity is deleted by now, the command may have stored an event.
            if (outcome.status() == 403 || outcome.status() == 410) command.unanswered();
            if (outcome.meaning() == Meaning.REFUSED) return false;
            clients.nodes().avoid(node);
            pause();
        }
        return true;
    }

    private String name() {
        return "client " + number;
    }

    static void pause() {
        LockSupport.parkNanos(PAUSE.toNanos());
    }
}
