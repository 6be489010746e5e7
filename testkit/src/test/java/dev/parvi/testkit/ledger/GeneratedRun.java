package dev.parvi.testkit.ledger;

import static dev.parvi.testkit.errands.Jar.note;

import dev.parvi.entity.Rejection;
import dev.parvi.entity.Retry;
import dev.parvi.entity.StepFailed;
import dev.parvi.process.Awaitable;
import dev.parvi.process.ProcessContext;
import dev.parvi.process.Task;
import dev.parvi.testkit.errands.Errand;
import dev.parvi.testkit.errands.ErrandClient;
import dev.parvi.testkit.errands.JarClient;
import dev.parvi.testkit.errands.Note;
import dev.parvi.testkit.ledger.Books.Belief;
import dev.parvi.testkit.ledger.Release.Edit;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;

/**
 * One replay of a run of a generated function. Its request has the seed as its text, and the number of further runs as its amount. Each statement has
 * random numbers of its own, so it stays the same when earlier statements get other outcomes after a restore.
 */
final class GeneratedRun {
    static final String ROOT = "p";

    /** The start of the id of a child that refunds the item in its request. */
    static final String REFUND = "refund-";

    private final Note request;
    private final ProcessContext process;
    private final Release release;
    private final Books books;
    private final Charges charges;
    private final long depth;
    private final List<Started> tasks = new ArrayList<>();
    private final Set<Started> raced = new HashSet<>();
    private final Set<Started> winners = new HashSet<>();
    private final Set<Started> awaited = new HashSet<>();
    private int items;

    /** The waits for signals and for the first of several, in all runs. A request has a mark for each after its seed. */
    private int races;

    private record Started(String item, Task<?> task) {}

    GeneratedRun(Note request, ProcessContext process, Provider provider, Release release) {
        this.release = release;
        this.request = request;
        this.process = process;
        this.books = new Books(process);
        this.charges = new Charges(process, provider, books, release);
        this.depth = process.id().chars().filter(letter -> letter == '-').count();
    }

    static Note request(RandomGenerator random, int furtherRuns) {
        return note(Long.toString(random.nextLong()), furtherRuns);
    }

    Note run() {
        if (process.id().startsWith(REFUND)) {
            charges.refund(request.getText());
            return request;
        }
        var seed = request.getText().replace("!", "");
        if (Long.parseLong(seed) % 3 == 0) process.discardUnused(Errand.ON_NUDGE);
        races = request.getText().length() - seed.length();
        var random = new SplittableRandom(Long.parseLong(seed) + request.getAmount());
        for (var left = depth == 0 ? random.nextInt(1, 4) : 1; left > 0; left--) editedStatement(random.split());
        if (release.mayChange()) await(random.split());
        if (random.nextInt(release.mayChange() ? 3 : 10) == 0)
            throw Rejection.of(Rejection.Code.FAILED_PRECONDITION, "the function fails");
        for (var each : tasks)
            if (!awaited.contains(each))
                books.set(
                        each.item,
                        raced.contains(each) && !winners.contains(each) ? Belief.DROPPED : Belief.JOINED_AT_END);
        return request.getAmount() == 0
                ? request
                : process.continueWith(note(seed + "!".repeat(races), request.getAmount() - 1));
    }

    private void editedStatement(SplittableRandom random) {
        var place = release.mayChange() ? Integer.toString(random.nextInt()) : "";
        release.failIf(Edit.BUG, place);
        if (release.has(Edit.ADDED_STATEMENT, place)) statement(new SplittableRandom(place.hashCode()));
        if (!release.has(Edit.REMOVED_STATEMENT, place)) statement(random);
    }

    private void statement(SplittableRandom random) {
        if (!tasks.isEmpty() && random.nextInt(3) == 0) {
            useTasks(random);
            return;
        }
        switch (random.nextInt(depth < 2 ? 14 : 8)) {
            case 0, 1, 2, 3 -> charges.once(nextItem(random), random);
            case 4, 5 -> {
                // An edit would give the key of a repeated step to another item.
                if (release.mayChange()) charges.deposit(nextItem(random));
                else charges.repeated(nextItem(random), races > 1, random);
            }
            case 6 -> await(random);
            case 7 -> callEntities(random);
            case 8 -> runChild(random);
            default -> {
                for (var left = depth == 0 ? random.nextInt(1, 3) : 1; left > 0; left--) start(random.split());
                for (var left = random.nextInt(3); left > 0; left--) useTasks(random.split());
            }
        }
    }

    /** An item keeps its name in a release that adds or removes other statements. */
    private String nextItem(RandomGenerator random) {
        items++;
        var item = process.id() + "-" + request.getAmount() + "."
                + (release.mayChange() ? Integer.toHexString(random.nextInt()) : items);
        return release.has(Edit.OTHER_INPUT, item) ? item + "x" : item;
    }

    private void start(RandomGenerator random) {
        var item = nextItem(random);
        tasks.add(new Started(item, random.nextInt(3) == 0 ? startChild(item, random) : charges.start(item, random)));
    }

    private void runChild(RandomGenerator random) {
        var id = nextItem(random);
        books.openChild(id, false);
        charges.take(id, random, () -> ErrandClient.blocking(process).run(id, request(random, 0)));
    }

    private Task<Note> startChild(String id, RandomGenerator random) {
        var own = request(random, random.nextInt(8) == 0 ? 1 : 0);
        Supplier<CompletableFuture<Note>> run = () -> ErrandClient.of(process).run(id, own);
        var hasUndo = random.nextInt(3) > 0 && !release.has(Edit.REMOVED_COMPENSATION, id);
        var form = random.nextInt(5);
        books.openChild(id, hasUndo);
        return hasUndo ? process.startChild(run, result -> undoChild(id, form)) : process.startChild(run);
    }

    private void undoChild(String id, int form) {
        release.failIf(Edit.BUG_IN_COMPENSATION, id);
        switch (form) {
            case 0 -> ErrandClient.blocking(process).run(REFUND + id, note(id, 0));
            case 1 -> process.startChild(() -> ErrandClient.of(process).run(REFUND + id, note(id, 0)));
            case 2 ->
                process.startStep(
                        "refund", id, Retry.forever(), key -> charges.provider().refund(key, id));
            case 3 -> {
                JarClient.blocking(process).add("a", note(id, 1));
                process.sleep(Duration.ofSeconds(1));
                charges.refund(id);
            }
            default -> charges.refund(id);
        }
    }

    /** A task may be used again after its end. */
    private void useTasks(RandomGenerator random) {
        var one = tasks.get(random.nextInt(tasks.size()));
        var some = tasks.stream()
                .filter(each -> each.equals(one) || random.nextInt(4) > 0)
                .toList();
        switch (random.nextInt(7)) {
            case 0 -> join(one, random);
            case 1, 2 -> cancel(one);
            case 3 -> joinAll(some, random);
            default -> race(some, random);
        }
    }

    private void join(Started one, RandomGenerator random) {
        awaited.add(one);
        charges.take(one.item, random, one.task::join);
    }

    private void cancel(Started one) {
        awaited.add(one);
        if (one.task.cancel()) books.set(one.item, Belief.CANCELLED);
        else if (books.entry(one.item).hasUndo()) books.set(one.item, Belief.DROPPED);
        else books.setIfOpen(one.item, Belief.DROPPED);
    }

    private void joinAll(List<Started> some, RandomGenerator random) {
        awaited.addAll(some);
        try {
            process.<Object>all(some.stream().<Task<?>>map(Started::task).toList());
            some.forEach(each -> books.set(each.item, Belief.TAKEN));
        } catch (Rejection | StepFailed failure) {
            if (random.nextInt(4) == 0) throw failure;
        }
    }

    private void race(List<Started> some, RandomGenerator random) {
        var any = new ArrayList<Awaitable>();
        some.forEach(each -> any.add(each.task));
        if (random.nextBoolean()) any.addAll(List.of(Errand.ON_NUDGE, Errand.ON_SUMMON));
        if (some.isEmpty() || random.nextBoolean())
            any.add(process.until(process.now().plus(time(random))));
        races++;
        var first = process.first(any.toArray(Awaitable[]::new));
        raced.addAll(some);
        if (first.value() instanceof Note signal) pay(signal);
        for (var each : some) {
            if (!first.is(each.task)) continue;
            winners.add(each);
            if (random.nextInt(4) > 0) join(each, random);
        }
    }

    private void await(RandomGenerator random) {
        switch (random.nextInt(4)) {
            case 0 -> process.sleep(time(random));
            case 1 -> process.sleepUntil(process.now().plus(time(random)));
            case 2 -> {
                races++;
                Errand.nudge(process, time(random)).ifPresent(this::pay);
            }
            default -> race(List.of(), random);
        }
    }

    /** The signal has the seed of its charge, because another run may take it after a restore. */
    private void pay(Note signal) {
        charges.once(signal.getText(), new SplittableRandom(signal.getAmount()));
    }

    /** These calls cost nothing, but they end turns at other places, and must never be listed. */
    private void callEntities(RandomGenerator random) {
        var jars = JarClient.of(process);
        var list = jars.list().where("amount", 1);
        var tip = note(process.principal() + process.random().nextInt(), 0);
        if (process.isAfter("log")) process.log().log(System.Logger.Level.TRACE, "calls entities");
        switch (random.nextInt(4)) {
            case 0 -> process.all(List.of("a", "b"), id -> jars.add(id, tip));
            case 1 -> process.forEach(list, id -> jars.add(id, tip));
            case 2 ->
                process.collect(
                        list, Long.class, 0L, Long::sum, id -> jars.add(id, tip).thenApply(Note::getAmount));
            default -> {
                list.ids().join();
                process.secret("code");
            }
        }
    }

    private static Duration time(RandomGenerator random) {
        return Duration.ofMillis(random.nextInt(1, random.nextBoolean() ? 300 : 4_000));
    }
}
