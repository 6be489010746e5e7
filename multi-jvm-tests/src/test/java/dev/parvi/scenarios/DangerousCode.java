package dev.parvi.scenarios;

import dev.parvi.entity.CommandContext;
import dev.parvi.entity.Effect;
import dev.parvi.entity.Entity;
import dev.parvi.entity.EventConsumer;
import dev.parvi.entity.EventContext;
import dev.parvi.entity.Settings;
import dev.parvi.process.DurableProcess;
import dev.parvi.process.ProcessContext;
import dev.parvi.scenarios.release1.AddRequest;
import dev.parvi.scenarios.release1.Added;
import dev.parvi.scenarios.release1.Ledger;
import dev.parvi.scenarios.release1.LedgerClient;
import dev.parvi.scenarios.release1.LedgerConsumer;
import dev.parvi.scenarios.release1.LedgerState;
import dev.parvi.scenarios.release1.Total;
import dev.parvi.scenarios.trades.TradeEntity;
import dev.parvi.scenarios.trades.TradeRequest;
import dev.parvi.scenarios.trades.TradeResult;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.locks.LockSupport;
import java.util.jar.JarEntry;
import java.util.jar.JarOutputStream;
import org.jspecify.annotations.NullMarked;

/** An entity, a consumer and a process that have bugs while a file exists. The amount of a command selects the bug. */
@NullMarked
public final class DangerousCode {
    static final int BLOCKS = 901;
    /** The memory is free again after the error. */
    static final int FILLS_HEAP = 902;
    /** The memory is never free again, so the node ends. */
    static final int LEAKS = 903;
    /** Much garbage, and an error without a full heap. */
    static final int HARMLESS = 904;

    private static final Queue<long[]> LEAK = new ConcurrentLinkedQueue<>();
    /** An entity has no settings, so it uses those of the process. */
    private static volatile Path bug = Path.of("");

    private DangerousCode() {}

    /** Creates the file, and returns the arguments of a node. */
    static List<String> arguments(Path bugFile) throws IOException {
        var jars = Files.createDirectories(Files.createFile(bugFile).resolveSibling("jars"));
        try (var jar = new JarOutputStream(Files.newOutputStream(jars.resolve("dangerous.jar")))) {
            name(jar, Entity.class, Receiver.class, TradeEntity.class);
            name(jar, EventConsumer.class, Relay.class, Sender.class);
        }
        return List.of("--entities=" + jars, "--set=dangerous.bug=" + bugFile);
    }

    private static void name(JarOutputStream jar, Class<?> service, Class<?>... classes) throws IOException {
        jar.putNextEntry(new JarEntry("META-INF/services/" + service.getName()));
        for (var each : classes) jar.write((each.getName() + "\n").getBytes(StandardCharsets.UTF_8));
    }

    private static void wasteMemory() {
        for (var bytes = 0L; bytes < 3 * Runtime.getRuntime().maxMemory(); bytes += 8_000) {
            LEAK.add(new long[1_000]);
            LEAK.clear();
        }
        try {
            LEAK.add(new long[Integer.MAX_VALUE / 2]);
        } catch (OutOfMemoryError tooLarge) {
            // The command continues without the array.
        }
    }

    private static void misbehave(long amount) {
        if (amount == HARMLESS) wasteMemory();
        while (amount == BLOCKS && Files.exists(bug))
            LockSupport.parkNanos(Duration.ofMillis(500).toNanos());
        if ((amount != FILLS_HEAP && amount != LEAKS) || !Files.exists(bug)) return;
        var rows = amount == LEAKS ? LEAK : new ConcurrentLinkedQueue<long[]>();
        while (true) rows.add(new long[100]);
    }

    private static AddRequest add(long amount) {
        return AddRequest.newBuilder().setAmount(amount).build();
    }

    /** A ledger whose id starts with "to" has the bugs. */
    public static final class Receiver extends Ledger {
        @Override
        protected Effect<Total> add(LedgerState state, AddRequest command, CommandContext context) {
            if (context.entityId().startsWith("to")) misbehave(command.getAmount());
            return super.add(state, command, context);
        }
    }

    /** Adds each amount of the ledger "fromX" to "toX". For the ledger "own", it has the bug itself. */
    public static final class Relay extends LedgerConsumer {
        @Override
        protected void added(Added event, EventContext context) {
            var id = context.id();
            if (id.equals("own")) misbehave(event.getAmount());
            if (id.equals("own") || id.startsWith("from"))
                context.await(LedgerClient.of(context)
                        .add(id.equals("own") ? "copy" : "to" + id.substring("from".length()), add(event.getAmount())));
        }
    }

    /** Adds its number of runs to the ledger with its id. The process "step" has the bug in a step. */
    public static final class Sender extends DurableProcess<TradeRequest, TradeResult> {
        public Sender(Settings settings) {
            useBug(Path.of(settings.string("dangerous.bug")));
        }

        private static void useBug(Path file) {
            bug = file;
        }

        @Override
        public TradeEntity entity() {
            return new TradeEntity();
        }

        @Override
        public String name() {
            return "trade-process";
        }

        @Override
        protected TradeResult run(TradeRequest request, ProcessContext process) {
            if (process.id().equals("step")) process.step("work", key -> misbehave(request.getRuns()));
            LedgerClient.blocking(process).add(process.id(), add(request.getRuns()));
            return TradeResult.getDefaultInstance();
        }
    }
}
