package dev.parvi.testkit.drill;

import com.google.protobuf.Struct;
import com.google.protobuf.Value;
import dev.parvi.testkit.drill.Books.Order;
import dev.parvi.testkit.harness.ClientGroup;
import dev.parvi.testkit.harness.EntityRequest;
import dev.parvi.testkit.harness.FaultRun;
import dev.parvi.testkit.harness.Sender;
import dev.parvi.testkit.harness.Sender.Meaning;
import dev.parvi.testkit.harness.Workload;
import dev.parvi.testkit.history.Checker;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Clients that use the samples {@code account}, {@code transfer} and {@code wire} as the customers of a bank do, with entities that no other client uses.
 *
 * <p>Each transfer has a payer of its own. Half of the payers get money only after their transfer was refused: a rejected withdrawal that is decided a
 * second time then takes this money.
 */
final class Transfers extends Workload {
    private static final int CLIENTS = 8;
    private static final int TRANSFERS_MAX = 2_000;
    private static final int PAYEES = 5;
    /** The number of random requests that a client may send in the time of one transfer. */
    private static final int REQUESTS_EACH = 100;

    private static final Duration POLL_INTERVAL = Duration.ofMillis(250);
    private static final Duration READ_MAX = Duration.ofSeconds(90);

    private final ClientGroup clients;
    private final Plan plan;
    private final AtomicLong paidIn = new AtomicLong();
    /** The acknowledged transfers, with the final status that their clients saw, or an empty string. */
    private final Map<Order, String> started = new ConcurrentSkipListMap<>(Comparator.comparingLong(Order::amount));

    private List<Checker> checkers = List.of();

    /** Starts the clients. */
    Transfers(RandomRequests requests) {
        this.clients = requests.clients();
        this.plan = requests.plan();
        IntStream.range(0, CLIENTS).forEach(index -> {
            var client = requests.newClient();
            start(() -> run(client, index));
        });
    }

    /**
     * Makes one transfer after the other, until the workload ends.
     *
     * @param index from 0 to {@value #CLIENTS}, exclusive
     */
    private void run(DrillClient client, int index) throws InterruptedException {
        var interval = Collections.max(List.of(
                plan.interval().multipliedBy(REQUESTS_EACH),
                plan.duration().multipliedBy(CLIENTS).dividedBy(TRANSFERS_MAX)));
        // Clients take turns, so that short faults meet a transfer too.
        pause(interval.multipliedBy(index).dividedBy(CLIENTS));
        for (var number = index + 1; isRunning(); number += CLIENTS) {
            var begun = System.nanoTime();
            transfer(client, number);
            pause(interval.minusNanos(System.nanoTime() - begun));
        }
    }

    private void transfer(DrillClient client, int number) throws InterruptedException {
        var prefix = plan.idPrefix();
        var order = new Order(
                prefix + "order-" + number, prefix + "payer-" + number, prefix + "payee-" + number % PAYEES, number);
        var random = DrillClient.randomOf(plan.seed(), new DrillClient.Key(-1, number));
        var funding = Funding.CHOICES.get(random.nextInt(Funding.CHOICES.size()));
        if (funding == Funding.BEFORE && !fund(client, order)) return;
        var json = "{\"from\":\"" + order.payer() + "\",\"to\":\"" + order.payee() + "\",\"amount\":" + number + "}";
        var request = order.isWire()
                ? new EntityRequest("wire", "Run", "run", json)
                : new EntityRequest("transfer", "Start", "start", json);
        if (!client.send(order.id(), request)) return;
        started.put(order, "");
        if (funding == Funding.MEANWHILE) fund(client, order);
        var end = awaitEnd(order);
        started.put(order, end);
        if (funding == Funding.AFTER && !end.isEmpty()) fund(client, order);
    }

    private boolean fund(DrillClient client, Order order) {
        // Enough for a second withdrawal, which would otherwise be rejected and leave no trace.
        var amount = 2 * order.amount();
        var deposit = EntityRequest.deposit(amount);
        var isAcknowledged = client.send(order.payer(), deposit);
        if (isAcknowledged) paidIn.addAndGet(amount);
        return isAcknowledged;
    }

    /** Returns the final status, or an empty string if the workload ends first. */
    private String awaitEnd(Order order) throws InterruptedException {
        while (isRunning()) {
            pause(POLL_INTERVAL);
            var answer = get("/" + order.entity());
            var end = answer.meaning() == Meaning.DONE ? end(answer.json()) : "";
            if (!end.isEmpty()) return end;
        }
        return "";
    }

    /** Returns the final status of a transfer or a wire in the terms of the former, or an empty string. */
    private static String end(Struct view) {
        return switch (text(view, "status")) {
            case Books.COMPLETED, "COMPLETED" -> Books.COMPLETED;
            case Books.REFUSED, "REJECTED" -> Books.REFUSED;
            default -> "";
        };
    }

    private Sender.Answer get(String path) {
        var nodes = clients.nodes();
        var node = nodes.choose();
        var answer = clients.sender().get(node + path);
        if (answer.meaning() != Meaning.DONE) nodes.avoid(node);
        return answer;
    }

    /**
     * Reads all transfers and their accounts over HTTP, for the {@link #checkers}. Throws an {@link IllegalStateException} if one cannot be read.
     *
     * @param repair starts nodes that have ended
     */
    Books read(FaultRun.Repair repair) throws InterruptedException {
        var reading = new Reading(repair);
        var transfers = new ArrayList<Books.Transfer>();
        var accounts = new TreeMap<String, Books.Account>();
        for (var entry : started.entrySet()) {
            var order = entry.getKey();
            transfers.add(new Books.Transfer(order, entry.getValue(), reading.ends(order)));
            for (var id : List.of(order.payer(), order.payee()))
                if (!accounts.containsKey(id)) accounts.put(id, reading.account(id));
        }
        var books = new Books(paidIn.get(), transfers, accounts);
        checkers = books.checkers();
        return books;
    }

    @Override
    protected List<Checker> checkers() {
        return checkers;
    }

    private static Value field(Struct object, String name) {
        return object.getFieldsOrDefault(name, Value.getDefaultInstance());
    }

    private static String text(Struct object, String name) {
        return field(object, name).getStringValue();
    }

    /** JSON has 64-bit numbers as strings, and leaves out 0. */
    private static long number(Struct object, String name) {
        var text = text(object, name);
        return text.isEmpty() ? 0 : Long.parseLong(text);
    }

    /** When the payer of a transfer gets money. */
    private enum Funding {
        BEFORE,
        MEANWHILE,
        AFTER;

        static final List<Funding> CHOICES = List.of(BEFORE, MEANWHILE, AFTER, AFTER);
    }

    /** The queries after the drill. */
    private final class Reading {
        private final FaultRun.Repair repair;

        Reading(FaultRun.Repair repair) {
            this.repair = repair;
        }

        List<String> ends(Order order) throws InterruptedException {
            if (order.isWire())
                return Stream.of(end(json("/" + order.entity())))
                        .filter(end -> !end.isEmpty())
                        .toList();
            return events("/" + order.entity()).stream()
                    .filter(event -> event.containsFields("ended"))
                    .map(event -> text(field(event, "ended").getStructValue(), "status"))
                    .toList();
        }

        Books.Account account(String id) throws InterruptedException {
            var changes = events("/account/" + id).stream()
                    .map(event -> amount(event, "deposited") - amount(event, "withdrawn"))
                    .toList();
            return new Books.Account(number(json("/account/" + id), "balance"), changes);
        }

        private long amount(Struct event, String kind) {
            return number(field(event, kind).getStructValue(), "amount");
        }

        private List<Struct> events(String entity) throws InterruptedException {
            var events = new ArrayList<Struct>();
            var after = "0";
            while (true) {
                var answer = json(entity + "/events?after=" + after);
                var page = field(answer, "events").getListValue();
                after = text(answer, "next");
                if (page.getValuesCount() == 0) return events;
                for (var each : page.getValuesList())
                    events.add(field(each.getStructValue(), "event").getStructValue());
            }
        }

        private Struct json(String path) throws InterruptedException {
            var until = System.nanoTime() + READ_MAX.toNanos();
            while (true) {
                var answer = get(path);
                if (answer.meaning() == Meaning.DONE) return answer.json();
                if (answer.meaning() == Meaning.REFUSED || System.nanoTime() > until)
                    throw new IllegalStateException("GET " + path + " got " + answer.summary());
                repair.run();
                Thread.sleep(POLL_INTERVAL.toMillis());
            }
        }
    }
}
