package dev.parvi.testkit.drill;

import dev.parvi.entity.util.EntityName;
import dev.parvi.testkit.drill.Sender.Answer;
import dev.parvi.testkit.drill.Sender.Meaning;
import dev.parvi.testkit.history.History;
import dev.parvi.testkit.history.Operation;
import java.time.Duration;
import java.util.Random;
import java.util.regex.Pattern;

/**
 * One client. It sends commands and some queries, one after the other, and retries a command with the same key through other nodes until it
 * knows the outcome. Each request is a function of the seed, the client and a counter, so it can be rebuilt.
 */
final class DrillClient implements Runnable {
    private static final int QUERY_ONE_IN = 8;
    private static final Duration PAUSE = Duration.ofMillis(50);

    private final Workload workload;
    private final Plan plan;
    private final int number;
    private final History history;
    private final NodeChoice nodes;
    private final AnswerCounts tally;
    private final Sender sender;
    private String first = "";
    private long chosen;

    DrillClient(Workload workload, int number) {
        this.workload = workload;
        this.plan = workload.plan();
        this.number = number;
        this.history = workload.history();
        this.nodes = workload.nodes();
        this.tally = workload.tally();
        this.sender = workload.sender();
    }

    @Override
    public void run() {
        for (var count = 0L; count < workload.countMax() && workload.isRunning(); count++) {
            var begun = System.nanoTime();
            send(new Key(number, count));
            pause(workload.interval().minusNanos(System.nanoTime() - begun));
        }
    }

    /** Sends one request, first to this node even if it is to be avoided. */
    void sendOnce(String node) {
        first = node;
        send(new Key(number, 0));
    }

    /** Sends this command instead of a random one. Returns whether it was acknowledged. */
    boolean send(String id, DrillRequests.Request request) {
        var key = new Key(number, chosen++);
        workload.remember(key, request);
        return command(new Choice(false, id, request), key, randomOf(plan.seed(), key)) == Operation.End.ACKNOWLEDGED;
    }

    private void send(Key key) {
        var random = randomOf(plan.seed(), key);
        var choice = Choice.of(plan, random);
        if (choice.isQuery()) query(choice, random);
        else command(choice, key, random);
    }

    /** Returns the random numbers of one request. */
    static Random randomOf(long seed, Key key) {
        var mixed = (seed * 1_000_003 + key.client()) * 1_000_003 + key.count();
        // The finalizer of SplitMix64. Without it, similar seeds would start with the same numbers.
        mixed = (mixed ^ (mixed >>> 30)) * 0xbf58476d1ce4e5b9L;
        mixed = (mixed ^ (mixed >>> 27)) * 0x94d049bb133111ebL;
        return new Random(mixed ^ (mixed >>> 31));
    }

    private void query(Choice choice, Random random) {
        var query = history.confirmedQuery(
                name(), choice.request().type(), choice.id(), choice.request().method());
        var answer = ask(choice, "", random);
        if (answer.meaning() == Meaning.DONE) query.answered(answer.revision());
        else query.refused();
    }

    private Operation.End command(Choice choice, Key key, Random random) {
        var request = choice.request();
        var command = history.command(name(), request.type(), choice.id(), request.method(), key.toString());
        tally.begin(key);
        decide(command, choice, random);
        tally.end(key);
        return command.end();
    }

    private void decide(Operation command, Choice choice, Random random) {
        while (!workload.hasGivenUp()) {
            var answer = ask(choice, command.key(), random);
            switch (answer.meaning()) {
                case DONE -> {
                    done(command, choice, answer, random);
                    return;
                }
                case REFUSED, FAILED -> {
                    command.refused();
                    return;
                }
                case UNKNOWN -> command.unanswered();
                case LATER -> {}
            }
            pause(PAUSE);
        }
        command.undecided();
    }

    private Answer ask(Choice choice, String key, Random random) {
        var node = first.isEmpty() ? nodes.choose(random) : first;
        first = "";
        var answer = sender.ask(nodes.url(node), choice.request(), choice.id(), key);
        if (answer.status() == 500) tally.odd(answer.summary() + " to " + choice);
        if (answer.meaning() == Meaning.REFUSED) tally.refused(answer.summary());
        if (answer.meaning() == Meaning.LATER || answer.meaning() == Meaning.UNKNOWN) nodes.avoid(node);
        return answer;
    }

    /** A success does not say whether the command stored anything. If the entity type leaves that open, this method asks the store. */
    private void done(Operation command, Choice choice, Answer answer, Random random) {
        var type = choice.request().type();
        if (plan.alwaysStoring().contains(type) || choice.request().isDeletion() || isStored(command, choice, random)) {
            command.acknowledged(answer.revision(), answer.reply(), answer.isReplayed());
            tally.acknowledged(type);
        } else {
            command.answered(answer.revision());
            tally.refused("2xx without a stored event");
        }
    }

    private boolean isStored(Operation command, Choice choice, Random random) {
        while (!workload.hasGivenUp()) {
            var node = nodes.choose(random);
            var outcome = sender.outcome(nodes.url(node), choice.request().type(), choice.id(), command.key());
            if (outcome.meaning() == Meaning.DONE) return true;
            // If the rules forbid outcomes, or the entity is deleted by now, the command may have stored an event.
            if (outcome.status() == 403 || outcome.status() == 410) command.unanswered();
            if (outcome.meaning() == Meaning.REFUSED) return false;
            nodes.avoid(node);
            pause(PAUSE);
        }
        return true;
    }

    private String name() {
        return "client " + number;
    }

    private static void pause(Duration time) {
        if (time.isNegative() || time.isZero()) return;
        try {
            Thread.sleep(time.toMillis());
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
    }

    /** The entity and the request that follow from the random numbers. */
    record Choice(boolean isQuery, String id, DrillRequests.Request request) {
        static Choice of(Plan plan, Random random) {
            var isQuery = plan.requests().hasQueries() && random.nextInt(QUERY_ONE_IN) == 0;
            var id = plan.idPrefix() + random.nextInt(plan.ids());
            return new Choice(
                    isQuery,
                    id,
                    isQuery ? plan.requests().query(random) : plan.requests().command(random));
        }

        @Override
        public String toString() {
            return new EntityName(request.type(), id).text() + '/' + request.path() + ' ' + request.json();
        }
    }

    /** The idempotency key. It identifies the client and the request, so that the request can be rebuilt. */
    record Key(int client, long count) {
        private static final Pattern FORM = Pattern.compile("c\\d+-\\d+");

        /** Returns whether the key is from a client of a drill. */
        static boolean isValid(String text) {
            return FORM.matcher(text).matches();
        }

        static Key of(String text) {
            var parts = text.substring(1).split("-", 2);
            return new Key(Integer.parseInt(parts[0]), Long.parseLong(parts[1]));
        }

        @Override
        public String toString() {
            return "c" + client + "-" + count;
        }
    }
}
