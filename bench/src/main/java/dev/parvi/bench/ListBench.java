package dev.parvi.bench;

import com.google.protobuf.Timestamp;
import dev.parvi.core.lists.ListEntry;
import dev.parvi.core.schema.StoredIndexes;
import dev.parvi.entity.CommandPipeline;
import dev.parvi.persistence.EventLog.Append;
import dev.parvi.persistence.EventStore.Record;
import dev.parvi.persistence.StoredEvents;
import dev.parvi.protobuf.EventRecord;
import dev.parvi.samples.auctions.Auction;
import dev.parvi.samples.auctions.AuctionEvent;
import dev.parvi.samples.auctions.AuctionState;
import dev.parvi.samples.auctions.Opened;
import dev.parvi.servers.postgres.PostgresServer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Measures lists by field of many auctions over HTTP, and what their indexes cost. Compares them with SQL queries of a PostgreSQL table. */
@Command(
        name = "lists",
        mixinStandardHelpOptions = true,
        sortOptions = false,
        description = "Measures lists by field beside the same queries in SQL, without HTTP, on a table in PostgreSQL.")
final class ListBench implements Callable<Integer> {
    private static final int SELLERS = 10_000;
    private static final int APPENDS_MAX = 5_000;
    private static final int READERS = 4;
    private static final CommandPipeline.Limits LIMITS = new CommandPipeline.Limits(2, Duration.ofSeconds(1));

    @Option(
            names = "--entities",
            defaultValue = "1000000",
            description = "The number of auctions (default: ${DEFAULT-VALUE}).")
    private int entities;

    @Option(
            names = "--seconds",
            defaultValue = "5",
            description = "Seconds per measurement (default: ${DEFAULT-VALUE}).")
    private int seconds;

    @Option(names = "--json", paramLabel = "FILE", description = "Write the results to this file as JSON.")
    private @Nullable Path json;

    private final Report report = new Report();
    private final Auction auction = new Auction();
    private final Instant begin = Instant.now().plus(Duration.ofDays(30)).truncatedTo(ChronoUnit.DAYS);

    @Override
    public Integer call() throws IOException, InterruptedException, SQLException {
        var folder = Files.createTempDirectory("parvi-bench");
        try {
            measureCost(folder);
            measureLists(folder.resolve("indexed"));
            measureSql();
            if (json != null) Files.writeString(json, report.toJson());
            return 0;
        } finally {
            Bench.delete(folder);
        }
    }

    /** Stores the same auctions without and with indexes. */
    private void measureCost(Path folder) throws IOException, InterruptedException {
        for (var isIndexed : List.of(false, true)) {
            var data = Files.createDirectories(folder.resolve(isIndexed ? "indexed" : "plain"));
            var before = ProcessorTime.of(ProcessHandle.current().pid());
            var start = System.nanoTime();
            store(data, isIndexed);
            var used = ProcessorTime.of(ProcessHandle.current().pid()).minus(before);
            print(Measurement.of("appends, " + (isIndexed ? "two indexes" : "no index"))
                    .with("per s", entities / ((System.nanoTime() - start) / 1e9))
                    .with("CPU us", used.toNanos() / 1e3 / entities)
                    .with("bytes", (double) Files.size(data.resolve("parvi.db")) / entities));
        }
    }

    private void store(Path data, boolean isIndexed) throws InterruptedException {
        var free = new Semaphore(APPENDS_MAX);
        try (var store = Bench.openStore(data)) {
            if (isIndexed) StoredIndexes.declare(store, List.of(auction));
            for (var n = 0; n < entities; n++) {
                free.acquire();
                var append = new Append("auction/a" + n, 0, "bench", List.of(record(n, isIndexed)));
                var unused = store.append(append).whenComplete((result, failure) -> free.release());
            }
            free.acquire(APPENDS_MAX);
            if (isIndexed && !StoredIndexes.read(store).join().onComplete(store, auction))
                throw new IllegalStateException("the indexes have changed");
        }
    }

    private Record record(int n, boolean isIndexed) {
        var ends = Timestamp.newBuilder().setSeconds(ends(n).getEpochSecond());
        var event = AuctionEvent.newBuilder()
                .setOpened(Opened.newBuilder().setSeller(seller(n)).setEndsAt(ends))
                .build();
        var record = StoredEvents.toRecord(event, Instant.EPOCH);
        return isIndexed ? new Record(record.bytes(), "", entries(event)) : record;
    }

    private Set<ListEntry> entries(AuctionEvent event) {
        var type = auction.type();
        var pipeline = CommandPipeline.of(auction, "a", LIMITS);
        pipeline.replay(
                EventRecord.newBuilder()
                        .setType(event.getDescriptorForType().getFullName())
                        .setPayload(event.toByteString())
                        .build(),
                1);
        AuctionState state = pipeline.state();
        return ListEntry.of(type.name(), type.indexes(), state);
    }

    private static String seller(int n) {
        return "s" + n % SELLERS;
    }

    /** Spreads the ends over a week, in another order than the ids. */
    private Instant ends(int n) {
        return begin.plusSeconds(n * 7_919L % Duration.ofDays(7).toSeconds());
    }

    private void measureLists(Path data) throws InterruptedException {
        try (var node = MeasuredNode.start(data, List.of("parvi.node.consumers=off"))) {
            node.awaitAnswer("GET", "/auction?sale.seller=s1", "");
            var random = new Random(42);
            Supplier<String> seller = () -> "sale.seller=" + seller(random.nextInt(SELLERS));
            var lists = new LinkedHashMap<String, Supplier<String>>();
            lists.put("of a seller, by end", () -> seller.get() + "&orderBy=endsAt&limit=20");
            lists.put("the next to end", () -> "status=STATUS_OPEN&orderBy=endsAt&limit=20");
            lists.put("that end in an hour", () -> {
                var from = begin.plusSeconds(3_600L * random.nextInt(167));
                return "status=STATUS_OPEN&endsAt.from=" + from + "&endsAt.before=" + from.plusSeconds(3_600)
                        + "&limit=100";
            });
            lists.put("of three sellers", () -> seller.get() + "&" + seller.get() + "&" + seller.get() + "&limit=50");
            lists.put("of a seller, with states", () -> seller.get() + "&limit=20&with=get");
            var readers = new LinkedHashMap<String, Readers>();
            var totals = new LinkedHashMap<String, Supplier<String>>();
            totals.put("count of a seller", seller);
            totals.put(
                    "count of twelve hours",
                    () -> "status=STATUS_OPEN&endsAt.before=" + begin.plus(Duration.ofHours(12)));
            totals.put("count of each status", () -> "groupBy=status");
            lists.forEach((name, query) -> readers.put(name, readersOf(node, "/auction?", query)));
            totals.forEach((name, query) -> readers.put(name, readersOf(node, "/_totals/auction?", query)));
            // Otherwise the first list would be measured on a JVM that still compiles.
            for (var each : readers.values()) run(each);
            for (var each : readers.entrySet()) measure("Parvi: " + each.getKey(), each.getValue());
        }
    }

    private static Readers readersOf(MeasuredNode node, String path, Supplier<String> query) {
        return reader -> () -> node.timed("GET", path + query.get(), "");
    }

    private void measureSql() throws InterruptedException, SQLException {
        if (!PostgresServer.missing().isEmpty()) {
            System.out.println("The comparison needs PostgreSQL: " + PostgresServer.missing());
            return;
        }
        try (var server = PostgresServer.startNew()) {
            server.execute("CREATE TABLE auction(id text PRIMARY KEY, seller text, status int, ends_at timestamptz)");
            server.execute("INSERT INTO auction SELECT 'a' || n, 's' || n % " + SELLERS + ", 1, timestamptz '" + begin
                    + "' + n::bigint * 7919 % 604800 * interval '1 second' FROM generate_series(0, " + (entities - 1)
                    + ") n");
            server.execute("CREATE INDEX ON auction(seller, ends_at)");
            server.execute("CREATE INDEX ON auction(status, ends_at)");
            server.execute("ANALYZE auction");
            var random = new Random(42);
            Supplier<String> seller = () -> "'" + seller(random.nextInt(SELLERS)) + "'";
            var queries = new LinkedHashMap<String, Supplier<String>>();
            queries.put("of a seller, by end", () -> "seller = " + seller.get() + " ORDER BY ends_at LIMIT 20");
            queries.put("the next to end", () -> "status = 1 ORDER BY ends_at LIMIT 20");
            queries.put("that end in an hour", () -> {
                var from = begin.plusSeconds(3_600L * random.nextInt(167));
                return "status = 1 AND ends_at >= '" + from + "' AND ends_at < '" + from.plusSeconds(3_600)
                        + "' ORDER BY ends_at LIMIT 100";
            });
            queries.put(
                    "of three sellers",
                    () -> "seller IN (" + seller.get() + ", " + seller.get() + ", " + seller.get() + ") LIMIT 50");
            queries.put("count of a seller", () -> "seller = " + seller.get());
            queries.put(
                    "count of twelve hours",
                    () -> "status = 1 AND ends_at < '" + begin.plus(Duration.ofHours(12)) + "'");
            queries.put("count of each status", () -> "true GROUP BY status");
            for (var query : queries.entrySet())
                measure("SQL: " + query.getKey(), reader -> {
                    var statement = server.connect().createStatement();
                    return () -> {
                        String where;
                        synchronized (random) {
                            where = query.getValue().get();
                        }
                        try (var rows = statement.executeQuery(
                                "SELECT " + (query.getKey().startsWith("count") ? "count(*)" : "*")
                                        + " FROM auction WHERE " + where)) {
                            while (rows.next()) rows.getString(1);
                        }
                    };
                });
        }
    }

    /** Prints the times that requests take. */
    private void measure(String name, Readers readers) throws InterruptedException {
        var times = run(readers);
        print(Measurement.of(name)
                .with("per s", (double) times.length / seconds)
                .with("p50 ms", times[times.length / 2] / 1e6)
                .with("p99 ms", times[(int) (times.length * 0.99)] / 1e6));
    }

    /** Repeats requests on some threads, and returns their times in order. */
    private long[] run(Readers readers) throws InterruptedException {
        var results = new long[READERS][];
        var threads = IntStream.range(0, READERS)
                .mapToObj(reader -> new Thread(() -> results[reader] = times(readers, reader)))
                .toList();
        threads.forEach(Thread::start);
        for (var thread : threads) thread.join();
        return Arrays.stream(results).flatMapToLong(LongStream::of).sorted().toArray();
    }

    private long[] times(Readers readers, int number) {
        try {
            var request = readers.open(number);
            var times = LongStream.builder();
            var warm = System.nanoTime() + TimeUnit.SECONDS.toNanos(2);
            var end = warm + TimeUnit.SECONDS.toNanos(seconds);
            for (var before = System.nanoTime(); before - end < 0; before = System.nanoTime()) {
                request.run();
                if (before - warm >= 0) times.add(System.nanoTime() - before);
            }
            return times.build().toArray();
        } catch (SQLException failure) {
            throw new IllegalStateException(failure);
        }
    }

    private void print(Measurement measurement) {
        System.out.println(report.add(measurement));
    }

    @FunctionalInterface
    private interface Readers {
        Request open(int number) throws SQLException;
    }

    @FunctionalInterface
    private interface Request {
        void run() throws SQLException;
    }
}
