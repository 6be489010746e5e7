package dev.parvi.testkit.history;

import com.google.protobuf.ByteString;
import dev.parvi.entity.CommandPipeline;
import dev.parvi.entity.Ledger;
import dev.parvi.protobuf.EventRecord;
import dev.parvi.testkit.history.Operation.End;
import dev.parvi.testkit.history.Operation.Kind;
import dev.parvi.testkit.history.Script.Recorded;
import dev.parvi.testkit.history.Script.Seen;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** A fault of a cluster, with the checker that must detect it. */
enum Mutation {
    A_COMMAND_IS_NOT_STORED("lost") {
        @Override
        boolean changes(Script script, Random random) {
            var recorded = pick(script, random, line -> line.isAcknowledged() && isThere(script, line));
            if (recorded < 0) return false;
            var line = script.recorded.get(recorded);
            var own = script.journal.of(line.entity());
            if (own.firstKey() < line.revision() - 1) dropAndClose(script, line);
            else own.tailMap(line.revision(), true).clear();
            return true;
        }
    },
    A_REVISION_IS_TOLD_TWICE("twice") {
        @Override
        boolean changes(Script script, Random random) {
            var recorded = pick(script, random, Recorded::isAcknowledged);
            if (recorded < 0) return false;
            var line = script.recorded.get(recorded);
            var other = pick(script, random, each -> each.isAcknowledged() && isOther(each, line));
            if (other < 0) return false;
            script.recorded.set(
                    recorded, line.withRevision(script.recorded.get(other).revision()));
            return true;
        }
    },
    A_COMMAND_IS_STORED_BELOW_AN_EARLIER_ONE("order") {
        @Override
        boolean changes(Script script, Random random) {
            var recorded = pick(script, random, line -> line.isAcknowledged() && isAlone(script, line));
            if (recorded < 0) return false;
            var line = script.recorded.get(recorded);
            var later = pick(
                    script,
                    random,
                    each -> each.isAcknowledged()
                            && isOther(each, line)
                            && each.begun() > line.ended()
                            && isAlone(script, each));
            if (later < 0) return false;
            var other = script.recorded.get(later);
            script.recorded.set(recorded, line.withTimes(other.begun(), other.ended()));
            script.recorded.set(later, other.withTimes(line.begun(), line.ended()));
            return true;
        }
    },
    A_CONFIRMED_QUERY_IS_STALE("order") {
        @Override
        boolean changes(Script script, Random random) {
            var recorded = pick(script, random, line -> line.kind() == Kind.CONFIRMED_QUERY);
            if (recorded < 0) return false;
            var line = script.recorded.get(recorded);
            var before = pick(
                    script,
                    random,
                    each -> each.isAcknowledged() && each.id().equals(line.id()) && each.ended() < line.begun());
            if (before < 0) return false;
            script.recorded.set(
                    recorded, line.withRevision(script.recorded.get(before).revision() - 1));
            return true;
        }
    },
    A_QUERY_SHOWS_WHAT_IS_NOT_THERE("lost") {
        @Override
        boolean changes(Script script, Random random) {
            var recorded = pick(script, random, line -> line.end() == End.ANSWERED);
            if (recorded < 0) return false;
            var line = script.recorded.get(recorded);
            script.recorded.set(
                    recorded, line.withRevision(script.journal.head(line.entity()) + 1 + random.nextInt(3)));
            return true;
        }
    },
    A_COMMAND_IS_STORED_TWICE("once") {
        @Override
        boolean changes(Script script, Random random) {
            var recorded = pick(script, random, line -> line.isAcknowledged() && isThere(script, line));
            if (recorded < 0 || isDeleted(script, script.recorded.get(recorded).entity())) return false;
            var line = script.recorded.get(recorded);
            var again = script.journal.event(line.entity(), line.revision()).toBuilder();
            again.getOutcomeBuilder().setRevision(script.journal.head(line.entity()) + 1);
            script.journal.append(line.entity(), List.of(again.build()));
            return true;
        }
    },
    A_RETRY_IS_TOLD_ANOTHER_REPLY("once") {
        @Override
        boolean changes(Script script, Random random) {
            var recorded = pick(script, random, line -> line.isAcknowledged() && !isAlone(script, line));
            if (recorded < 0) return false;
            script.recorded.set(recorded, script.recorded.get(recorded).withReply(ByteString.copyFromUtf8("other")));
            return script.recorded.stream()
                            .filter(line -> line.isAcknowledged()
                                    && line.key()
                                            .equals(script.recorded
                                                    .get(recorded)
                                                    .key()))
                            .count()
                    > 1;
        }
    },
    A_REPLY_IS_NOT_THE_STORED_ONE("lost") {
        @Override
        boolean changes(Script script, Random random) {
            var recorded = pick(script, random, line -> line.isAcknowledged() && isThere(script, line));
            if (recorded < 0) return false;
            script.recorded.set(recorded, script.recorded.get(recorded).withReply(ByteString.copyFromUtf8("other")));
            return true;
        }
    },
    A_REFUSED_COMMAND_IS_STORED("once") {
        @Override
        boolean changes(Script script, Random random) {
            var recorded = pick(
                    script, random, line -> line.isAcknowledged() && isThere(script, line) && isAlone(script, line));
            if (recorded < 0) return false;
            script.recorded.set(recorded, script.recorded.get(recorded).withEnd(End.REFUSED));
            return true;
        }
    },
    A_COMMAND_GOES_ASTRAY("wrong entity") {
        @Override
        boolean changes(Script script, Random random) {
            var recorded = pick(
                    script, random, line -> line.isAcknowledged() && isThere(script, line) && isAlone(script, line));
            if (recorded < 0) return false;
            var line = script.recorded.get(recorded);
            script.recorded.set(recorded, line.at(line.id().equals("e0") ? "e1" : "e0"));
            return true;
        }
    },
    NOBODY_KNOWS_THE_OUTCOME("undecided") {
        @Override
        boolean changes(Script script, Random random) {
            var recorded = pick(script, random, line -> line.kind() == Kind.COMMAND);
            if (recorded < 0) return false;
            script.recorded.set(
                    recorded, script.recorded.get(recorded).withEnd(random.nextBoolean() ? End.OPEN : End.UNDECIDED));
            return true;
        }
    },
    A_STREAM_LEAVES_AN_EVENT_OUT("stream") {
        @Override
        boolean changes(Script script, Random random) {
            var seen = pickStream(script, random, 2);
            if (seen == null) return false;
            var left = random.nextInt(seen.revisions().size() - 1);
            if (isDeleted(script, "ledger/" + seen.id())
                    && left == seen.revisions().size() - 2) return false;
            seen.revisions().remove(left);
            seen.keys().remove(left);
            return true;
        }
    },
    A_STREAM_ENDS_EARLY("stream") {
        @Override
        boolean changes(Script script, Random random) {
            var seen = pickStream(script, random, 1);
            if (seen == null || !seen.isComplete()) return false;
            seen.revisions().remove(seen.revisions().size() - 1);
            return true;
        }
    },
    A_STREAM_REPEATS_AN_EVENT("stream") {
        @Override
        boolean changes(Script script, Random random) {
            var seen = pickStream(script, random, 1);
            if (seen == null) return false;
            var again = random.nextInt(seen.revisions().size());
            seen.revisions().add(again, seen.revisions().get(again));
            seen.keys().add(again, seen.keys().get(again));
            return true;
        }
    },
    A_STREAM_IS_OUT_OF_ORDER("stream") {
        @Override
        boolean changes(Script script, Random random) {
            var seen = pickStream(script, random, 2);
            if (seen == null) return false;
            var first = random.nextInt(seen.revisions().size() - 1);
            Collections.swap(seen.revisions(), first, first + 1);
            Collections.swap(seen.keys(), first, first + 1);
            return true;
        }
    },
    AN_EVENT_CANNOT_BE_READ("replay") {
        @Override
        boolean changes(Script script, Random random) {
            return store(script, random, event -> event.setType("someone.Elses").build());
        }
    },
    AN_EVENT_IS_NOT_WHAT_THE_COMMAND_LEADS_TO("replay") {
        @Override
        boolean changes(Script script, Random random) {
            return store(
                    script,
                    random,
                    event ->
                            event.setPayload(Ledger.added(1_000).toByteString()).build());
        }
    },
    AN_EVENT_IS_MISSING("replay") {
        @Override
        boolean changes(Script script, Random random) {
            for (var entity : script.journal.events.keySet()) {
                var own = script.journal.of(entity);
                if (own.size() < 2 || isDeleted(script, entity)) continue;
                own.remove(1 + (long) random.nextInt(own.size() - 1));
                return true;
            }
            return false;
        }
    };

    private final String checker;

    Mutation(String checker) {
        this.checker = checker;
    }

    /** Returns the checker that must detect the fault. Others may detect it too. */
    String checker() {
        return checker;
    }

    /** Applies the fault. Returns false if the history has nothing to change; it may be modified nevertheless. */
    abstract boolean changes(Script script, Random random);

    private static int pick(Script script, Random random, Predicate<Recorded> wanted) {
        var all = new ArrayList<Integer>();
        for (var index = 0; index < script.recorded.size(); index++)
            if (wanted.test(script.recorded.get(index))) all.add(index);
        return all.isEmpty() ? -1 : all.get(random.nextInt(all.size()));
    }

    private static @Nullable Seen pickStream(Script script, Random random, int eventsMin) {
        var all = script.seen.stream()
                .filter(seen -> seen.revisions().size() >= eventsMin)
                .toList();
        return all.isEmpty() ? null : all.get(random.nextInt(all.size()));
    }

    private static boolean store(Script script, Random random, Function<EventRecord.Builder, EventRecord> change) {
        for (var entity : script.journal.events.keySet()) {
            var own = script.journal.of(entity);
            if (own.isEmpty() || isDeleted(script, entity)) continue;
            var revision = 1 + (long) random.nextInt(own.size());
            own.put(revision, change.apply(script.journal.event(entity, revision).toBuilder()));
            return true;
        }
        return false;
    }

    /** Removes the events of one command and closes the gap. */
    private static void dropAndClose(Script script, Recorded line) {
        var own = script.journal.of(line.entity());
        var events = line.method().equals("Split") ? 2 : 1;
        var tail = List.copyOf(own.tailMap(line.revision(), false).values());
        own.tailMap(line.revision() - events, false).clear();
        script.journal.append(line.entity(), tail);
    }

    private static boolean isOther(Recorded line, Recorded than) {
        return line.id().equals(than.id()) && !line.key().equals(than.key());
    }

    private static boolean isAlone(Script script, Recorded line) {
        return script.recorded.stream()
                        .filter(each -> each.key().equals(line.key()))
                        .count()
                == 1;
    }

    private static boolean isThere(Script script, Recorded line) {
        return script.journal.of(line.entity()).containsKey(line.revision());
    }

    private static boolean isDeleted(Script script, String entity) {
        var own = script.journal.of(entity);
        return !own.isEmpty() && CommandPipeline.isTombstone(own.lastEntry().getValue());
    }
}
