package dev.parvi.persistence.cassandra.ring;

import dev.parvi.persistence.cassandra.connection.Clocks.Moment;
import java.time.Duration;
import java.util.Comparator;
import java.util.Map;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** The result of one look at the ring, and what follows from it at a later time. Immutable. */
final class KnownRing {
    /** A replacement and {@code removenode} first wait for 30 s, Cassandra's {@code ring_delay_ms}. */
    private static final Duration SILENT_MAX = Duration.ofSeconds(20);

    /** A server that has not accepted clients this long after its start is down again. */
    private static final Duration START_MAX = Duration.ofMinutes(5);

    private static final int REPLICAS = 3;

    private final RingRecord record;
    private final Moment begun;
    private final Map<UUID, Moment> answers;
    private final int replicas;
    private final int localServers;
    private final boolean isDisputed;

    /** Null if a server has never answered. */
    private final @Nullable Moment oldestAnswer;

    /**
     * @param answers when each server has last shown that it is the same
     *
     */
    KnownRing(RingRecord record, Moment begun, Map<UUID, Moment> answers, RingViews views) {
        this.isDisputed = !views.others().isEmpty();
        this.localServers = views.common().news().size();
        this.record = record;
        this.begun = begun;
        this.answers = Map.copyOf(answers);
        this.replicas = record.topology().replicas();
        var servers = record.topology().servers();
        this.oldestAnswer = answers.keySet().containsAll(servers)
                ? servers.stream()
                        .map(answers::get)
                        .min(Comparator.comparingLong(Moment::nanos))
                        .orElse(null)
                : null;
    }

    RingRecord record() {
        return record;
    }

    boolean isRecent(Moment now) {
        return begun.isWithin(SILENT_MAX, now);
    }

    /** Returns whether a server has been silent for so long that another one may have taken its place. */
    boolean mayHaveLostServer(Moment now) {
        return oldestAnswer == null || !oldestAnswer.isWithin(SILENT_MAX, now);
    }

    /** Returns the number of servers in this datacenter. */
    int localServers() {
        return localServers;
    }

    /** Returns whether this server has answered the look. */
    boolean hasAnswered(UUID server) {
        return begun.equals(answers.get(server));
    }

    /** Returns whether some servers see another ring. */
    boolean isDisputed() {
        return isDisputed;
    }

    /** Returns whether a read must make sure that its coordinator still has the same servers. */
    boolean checksServers(Moment now) {
        return isDisputed || mayHaveLostServer(now);
    }

    /** Returns how many servers of this datacenter have not answered the look. */
    long countSilent(RingSource.View view) {
        return view.news().keySet().stream()
                .filter(server -> !hasAnswered(server))
                .count();
    }

    /** Returns whether a read must make sure that the keyspace was not altered meanwhile. */
    boolean checksReplication(boolean isOfEachAppend) {
        if (isOfEachAppend && replicas >= REPLICAS) return false;
        return record.topology().servers().size() > Math.min(replicas, REPLICAS);
    }

    /** Returns whether a server has just started after such a silence, and has not yet shown that it is the same. */
    boolean hasReturningServer(RingSource.View view, Moment now) {
        return view.news().entrySet().stream().anyMatch(news -> {
            var answer = answers.get(news.getKey());
            return news.getValue().compareTo(START_MAX) < 0
                    && (answer == null || !answer.isWithin(SILENT_MAX.plus(news.getValue()), now));
        });
    }
}
