package dev.parvi.scenarios;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.parvi.testkit.TestNode;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ThreadLocalRandom;
import org.jspecify.annotations.NullMarked;

/** Clients that read the feed, the histories and the balances of the accounts of {@link Customers} at random nodes, and remember all answers. */
@NullMarked
final class AccountReaders implements AutoCloseable {
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final long PAUSE_MILLIS = 100;

    private final List<TestNode> nodes;
    private final Set<Event> inFeed = ConcurrentHashMap.newKeySet();
    private final Set<Event> inHistories = ConcurrentHashMap.newKeySet();
    private final Set<Balance> balances = ConcurrentHashMap.newKeySet();
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final List<Future<?>> readers;
    private volatile boolean isStopped;

    /** One cursor is used across all failures. */
    private String cursor = "";

    /** The time distinguishes a lost event from that of its repeated command. */
    private record Event(String account, long revision, String time, JsonNode content) {
        static Event of(String account, JsonNode event) {
            return new Event(
                    account, event.path("revision").asLong(), event.path("time").asText(), event.path("event"));
        }
    }

    private record Balance(String account, long revision, long amount) {}

    private interface Read {
        void run() throws IOException;
    }

    AccountReaders(List<TestNode> nodes) {
        this.nodes = nodes;
        readers = List.of(repeat(this::readFeed), repeat(this::readHistory), repeat(this::readBalance));
    }

    private Future<?> repeat(Read read) {
        return threads.submit(() -> {
            while (!isStopped) {
                read.run();
                Thread.sleep(PAUSE_MILLIS);
            }
            return null;
        });
    }

    private void readFeed() throws IOException {
        var answer = get("/account/events?limit=1000&cursor=" + cursor);
        if (answer.isEmpty()) return;
        var page = JSON.readTree(answer.get().body());
        page.path("events")
                .forEach(event -> inFeed.add(Event.of(event.path("id").asText(), event)));
        cursor = page.path("next").asText(cursor);
    }

    private void readHistory() throws IOException {
        var account = anyAccount();
        var answer = get("/account/" + account + "/events?limit=1000");
        if (answer.isPresent())
            JSON.readTree(answer.get().body())
                    .path("events")
                    .forEach(event -> inHistories.add(Event.of(account, event)));
    }

    private void readBalance() throws IOException {
        var account = anyAccount();
        var answer = get("/account/" + account);
        if (answer.isEmpty()) return;
        var revision = answer.get().headers().firstValue("ETag").orElseThrow().replace("\"", "");
        balances.add(new Balance(
                account,
                Long.parseLong(revision),
                JSON.readTree(answer.get().body()).path("balance").asLong()));
    }

    /** Returns nothing while the service is unavailable. */
    private Optional<HttpResponse<String>> get(String path) {
        var node = nodes.get(ThreadLocalRandom.current().nextInt(nodes.size()));
        try {
            var answer = TestNode.send("GET", node.url() + path, "");
            if (answer.statusCode() >= 503) return Optional.empty();
            assertThat(answer.statusCode()).as("%s: %s", path, answer.body()).isEqualTo(200);
            return Optional.of(answer);
        } catch (IOException unanswered) {
            return Optional.empty();
        }
    }

    private static String anyAccount() {
        return "a" + ThreadLocalRandom.current().nextInt(Customers.ACCOUNTS);
    }

    /** Requires that the final histories explain every answer, and that the feed has delivered all of them. Returns the number of distinct answers. */
    int requireNothingGone() throws Exception {
        isStopped = true;
        for (var reader : readers) reader.get();
        var events = new HashSet<Event>();
        var explained = new HashSet<Balance>();
        for (var number = 0; number < Customers.ACCOUNTS; number++) {
            var amount = 0L;
            for (var event : history("a" + number)) {
                amount += event.content.at("/deposited/amount").asLong()
                        - event.content.at("/withdrawn/amount").asLong();
                events.add(event);
                explained.add(new Balance(event.account, event.revision, amount));
            }
        }
        assertThat(inFeed).as("read in the feed").isSubsetOf(events);
        assertThat(inHistories).as("read in histories").isNotEmpty().isSubsetOf(events);
        assertThat(balances).as("answers of queries").isNotEmpty().isSubsetOf(explained);
        NodeApi.eventually().alias("the feed has all events").until(() -> {
            readFeed();
            return inFeed.containsAll(events);
        });
        return inFeed.size() + inHistories.size() + balances.size();
    }

    private List<Event> history(String account) throws IOException {
        var events = new ArrayList<Event>();
        while (true) {
            var page = NodeApi.of(nodes.get(0)).answer("/account/" + account + "/events?after=" + events.size());
            var found = JSON.readTree(page.body()).path("events");
            if (found.isEmpty()) return events;
            found.forEach(event -> events.add(Event.of(account, event)));
        }
    }

    @Override
    public void close() {
        threads.shutdownNow();
    }
}
