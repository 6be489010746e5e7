package dev.parvi.testkit.edits;

import com.google.protobuf.DoubleValue;
import com.google.protobuf.Int64Value;
import dev.parvi.testkit.edits.Statement.Kind;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The generated functions of a process and its children, in two releases that differ by one edit.
 *
 * @param isMarked whether the second release has its edit behind {@code isAfter}
 */
record Program(Function parent, Function child, Edit edit, boolean isMarked) {
    private static final List<Class<?>> RESULTS =
            List.of(Void.class, Long.class, String.class, Int64Value.class, DoubleValue.class);
    private static final List<String> ITEMS = List.of("ä", "ö", "注");
    private static final List<Kind> FREQUENT =
            List.of(Kind.COMMAND, Kind.STEP, Kind.SLOW_STEP, Kind.SLEEP, Kind.SIGNAL, Kind.CLEANUP);
    private static final int NEW_NUMBER = 20;

    enum Edit {
        NONE,
        ADD,
        REMOVE,
        MOVE,
        CHANGE,
        TOGGLE_COMPENSATION,
        REORDER_LOOP,
        RETYPE_RESULT,
        RETYPE_SIGNAL,
        /** All waits take twice as long. */
        RETIME
    }

    record Function(List<Statement> first, List<Statement> second) {
        /** Returns how many statements precede the edit. */
        int unchanged() {
            var count = 0;
            while (count < Math.min(first.size(), second.size())
                    && first.get(count).equals(second.get(count))) count++;
            return count;
        }

        boolean has(Predicate<Kind> test) {
            return Stream.concat(first.stream(), second.stream())
                    .map(Statement::kind)
                    .anyMatch(test);
        }

        @Override
        public String toString() {
            return first.equals(second) ? first.toString() : first + "\n   then " + second;
        }
    }

    static Program from(RandomGenerator random) {
        var edit = oneOf(List.of(Edit.values()), random);
        while (true) {
            var parent = statements(random, 2 + random.nextInt(6), true);
            var child = statements(random, 1 + random.nextInt(3), false);
            var editsChild = parent.stream().anyMatch(each -> each.kind().isChild()) && random.nextBoolean();
            var before = editsChild ? child : parent;
            var after = edited(before, edit, random);
            var program = new Program(
                    new Function(parent, editsChild ? parent : after),
                    new Function(child, editsChild ? after : child),
                    edit,
                    !after.equals(before) && random.nextInt(3) == 0);
            if (edit == Edit.RETYPE_SIGNAL
                    ? program.parent.has(Kind.SIGNAL::equals)
                    : edit == Edit.NONE || edit == Edit.RETIME || !after.equals(before)) return program;
        }
    }

    private static List<Statement> statements(RandomGenerator random, int count, boolean hasChildren) {
        return IntStream.rangeClosed(1, count)
                .mapToObj(number -> statement(random, number, hasChildren))
                .toList();
    }

    private static Statement statement(RandomGenerator random, int number, boolean hasChildren) {
        var kind = oneOf(random.nextInt(3) == 0 ? FREQUENT : List.of(Kind.values()), random);
        var isRare = kind.rejects() || kind.isMistake();
        if ((isRare && random.nextInt(kind.rejects() ? 2 : 5) > 0) || (kind.isChild() && !hasChildren))
            return statement(random, number, hasChildren);
        var passes =
                kind == Kind.ALL || kind == Kind.PARALLEL_STEPS || random.nextInt(4) == 0 ? 2 + random.nextInt(2) : 1;
        return new Statement(
                kind,
                number,
                kind.canBeUndone() && random.nextInt(4) > 0,
                oneOf(RESULTS, random),
                ITEMS.subList(0, passes));
    }

    /** Returns the same statements if the edit does not apply to the chosen one. */
    private static List<Statement> edited(List<Statement> before, Edit edit, RandomGenerator random) {
        var after = new ArrayList<>(before);
        var place = random.nextInt(after.size());
        var old = after.get(place);
        // The journal counts compensations. What they do is as free to change as the body of a step.
        if (old.kind() == Kind.CLEANUP && edit == Edit.CHANGE) return before;
        var items = new ArrayList<>(old.items());
        // The passes of a loop of equal waits cannot be told apart.
        if (edit == Edit.REORDER_LOOP && old.kind() != Kind.SLEEP && old.kind() != Kind.SIGNAL)
            Collections.reverse(items);
        switch (edit) {
            case ADD -> after.add(random.nextInt(after.size() + 1), statement(random, NEW_NUMBER, false));
            case REMOVE -> after.remove(place);
            case MOVE -> after.add(random.nextInt(after.size()), after.remove(place));
            default ->
                after.set(
                        place,
                        new Statement(
                                old.kind(),
                                edit == Edit.CHANGE ? NEW_NUMBER : old.number(),
                                old.isUndone()
                                        ^ (edit == Edit.TOGGLE_COMPENSATION
                                                && old.kind().canBeUndone()),
                                edit == Edit.RETYPE_RESULT && old.kind().isStep()
                                        ? oneOf(RESULTS, random)
                                        : old.result(),
                                items));
        }
        return after;
    }

    static <T> T oneOf(List<T> choices, RandomGenerator random) {
        return choices.get(random.nextInt(choices.size()));
    }

    Function functionOf(String id) {
        return id.contains(Interpreter.CHILD) ? child : parent;
    }

    boolean has(Predicate<Kind> test) {
        return parent.has(test) || (parent.has(Kind::isChild) && child.has(test));
    }

    @Override
    public String toString() {
        return edit + (isMarked ? " behind a marker" : "") + "\n parent " + parent + "\n  child " + child;
    }
}
