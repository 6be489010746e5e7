package dev.parvi.samples.wallets;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.typesafe.config.ConfigFactory;
import dev.parvi.entity.Entity;
import dev.parvi.entity.EventConsumer;
import dev.parvi.entity.EventContext;
import dev.parvi.persistence.EventStore;
import dev.parvi.persistence.pekkojournal.JournalMapping;
import dev.parvi.runtime.command.Parvi;
import dev.parvi.testkit.ProcessNode;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.jar.JarEntry;
import java.util.jar.JarOutputStream;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Runs commands of {@code parvi} in processes of their own, with the sample in a folder for {@code --entities}. */
public final class SampleProject implements AutoCloseable {
    private static final String SERVICES = "META-INF/services/";

    private final Path folder;
    private final List<Process> started = new ArrayList<>();

    /** A command that was started. */
    public record Run(Process process, Path log) {
        /** Waits for this exit code, and returns the output. */
        public String endsWith(int code) throws IOException, InterruptedException {
            assertThat(process.waitFor(5, TimeUnit.MINUTES))
                    .as("the end of the command")
                    .isTrue();
            var output = Files.readString(log);
            assertThat(process.exitValue()).as(output).isEqualTo(code);
            return output;
        }

        /** Kills a pass as soon as it has stored some of this many entities. */
        public void killAfterSome(Map<String, String> settings, String prefix, int all)
                throws IOException, InterruptedException {
            try (var store = EventStore.open(ConfigFactory.parseMap(settings).withFallback(ConfigFactory.load()))) {
                await().atMost(Duration.ofMinutes(3))
                        .pollInterval(Duration.ofMillis(20))
                        .until(() -> store.entities(prefix, "", all)
                                        .join()
                                        .entities()
                                        .size()
                                > 2);
                process.destroyForcibly();
                endsWith(137);
                assertThat(store.entities(prefix, "", all).join().entities()).hasSizeLessThan(all);
            }
        }
    }

    SampleProject(Path folder, Class<? extends JournalMapping> mapping) throws IOException {
        this(folder, Wallet.class, mapping, Receipts.class, Ledger.class);
    }

    public SampleProject(Path folder, Class<?> entity, Class<? extends JournalMapping> mapping, Class<?>... consumers)
            throws IOException {
        this.folder = folder;
        var entries = new TreeMap<String, byte[]>();
        for (var classes : List.of(Path.of("target/classes"), Path.of("target/test-classes"))) {
            try (var files = Files.walk(classes)) {
                for (var file : files.filter(Files::isRegularFile).toList())
                    entries.put(classes.relativize(file).toString().replace('\\', '/'), Files.readAllBytes(file));
            }
        }
        entries.put(SERVICES + JournalMapping.class.getName(), mapping.getName().getBytes(StandardCharsets.UTF_8));
        entries.put(
                SERVICES + EventConsumer.class.getName(),
                Stream.of(consumers)
                        .map(Class::getName)
                        .collect(Collectors.joining("\n"))
                        .getBytes(StandardCharsets.UTF_8));
        entries.put(SERVICES + Entity.class.getName(), entity.getName().getBytes(StandardCharsets.UTF_8));
        try (var jar = new JarOutputStream(Files.newOutputStream(
                Files.createDirectories(folder.resolve("entities")).resolve("wallets.jar")))) {
            for (var entry : entries.entrySet()) {
                jar.putNextEntry(new JarEntry(entry.getKey()));
                jar.write(entry.getValue());
            }
        }
    }

    public static String options(Map<String, String> settings) {
        return settings.entrySet().stream()
                .map(each -> " --set " + each.getKey() + "=" + each.getValue())
                .collect(Collectors.joining());
    }

    /** @param line arguments that are separated by spaces */
    public Run parvi(String line) throws IOException {
        var libraries = Stream.of(System.getProperty("java.class.path").split(File.pathSeparator))
                .filter(entry -> !Path.of(entry).startsWith(Path.of("target").toAbsolutePath()))
                .collect(Collectors.joining(File.pathSeparator));
        var command = new ArrayList<>(
                List.of(Path.of(System.getProperty("java.home"), "bin", "java").toString()));
        command.addAll(ProcessNode.SMALL_JVM);
        command.addAll(List.of("-cp", libraries, Parvi.class.getName()));
        command.addAll(List.of(line.split(" ")));
        var log = folder.resolve(started.size() + ".log");
        var process = new ProcessBuilder(command)
                .directory(folder.toFile())
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
        started.add(process);
        return new Run(process, log);
    }

    /** Returns what a consumer has written. */
    public List<String> lines(String consumer) throws IOException {
        return Files.exists(folder.resolve(consumer)) ? Files.readAllLines(folder.resolve(consumer)) : List.of();
    }

    @Override
    public void close() {
        started.forEach(process -> process.destroyForcibly().onExit().join());
    }

    public static synchronized void write(String consumer, String line) {
        try {
            Files.writeString(Path.of(consumer), line + "\n", StandardOpenOption.CREATE, StandardOpenOption.APPEND);
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    /** Stands for the mail that follows each payment. */
    public static final class Receipts extends WalletConsumer {
        @Override
        protected void paid(Paid event, EventContext context) {
            write(name(), context.id() + " " + event.getCents());
        }
    }

    /** A read model with a row for each event. */
    public static final class Ledger extends WalletConsumer {
        @Override
        protected void toppedUp(ToppedUp event, EventContext context) {
            row(context, "add " + event.getCents());
        }

        @Override
        protected void paid(Paid event, EventContext context) {
            row(context, "add " + -event.getCents());
        }

        @Override
        protected void carriedOver(CarriedOver event, EventContext context) {
            row(context, "set " + event.getCents());
        }

        private void row(EventContext context, String change) {
            write(name(), context.id() + " " + context.revision() + " " + change);
        }
    }
}
