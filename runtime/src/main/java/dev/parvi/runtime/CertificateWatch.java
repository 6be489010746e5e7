package dev.parvi.runtime;

import dev.parvi.http.tls.TlsFolder;
import dev.parvi.http.tls.Validity;
import dev.parvi.metrics.CertificateMetrics;
import dev.parvi.tasks.BackgroundTask;
import dev.parvi.tasks.PeriodicTask;
import dev.parvi.tasks.TaskFailure;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reports the expiry of the certificates of a node's ports: health checks stay green when clients refuse them. */
final class CertificateWatch implements BackgroundTask.Work {
    private static final Logger LOG = LoggerFactory.getLogger(CertificateWatch.class);
    private static final Duration CHECK_EVERY = Duration.ofSeconds(5);
    private static final Duration WARN_EVERY = Duration.ofHours(1);

    private final List<TlsFolder> folders;
    private final Supplier<Instant> clock;
    private final Consumer<Validity> onOverdue;
    private final Map<Validity, Instant> warned = new HashMap<>();

    CertificateWatch(List<TlsFolder> folders, Supplier<Instant> clock, Consumer<Validity> onOverdue) {
        this.onOverdue = onOverdue;
        this.folders = folders;
        this.clock = clock;
    }

    static void start(AllSettings all, NodeTermination termination) {
        var folders = Stream.of(
                        all.http().tls().folder(),
                        all.node().managementTls().folder(),
                        Optional.ofNullable(all.node().peerTls()))
                .flatMap(Optional::stream)
                .toList();
        if (folders.isEmpty()) return;
        var watch = new CertificateWatch(
                folders,
                Instant::now,
                due -> LOG.warn("{} expires at {}, and has not been renewed", due.file(), due.expiry()));
        termination.thenRun(PeriodicTask.every(CHECK_EVERY, "certificate-expiry", watch)::close);
    }

    /** Fails while a certificate is not valid, so that /status and the console show it. */
    @Override
    public void run() {
        var now = clock.get();
        var all = folders.stream()
                .flatMap(folder -> folder.validities().stream())
                .distinct()
                .toList();
        warned.values().removeIf(time -> now.isAfter(time.plus(WARN_EVERY)));
        for (var validity : all) {
            CertificateMetrics.show(validity.file().toString(), validity.start(), validity.expiry());
            if (validity.includes(now) && validity.endsSoon(now) && warned.putIfAbsent(validity, now) == null)
                onOverdue.accept(validity);
        }
        var invalid = all.stream()
                .filter(validity -> !validity.includes(now))
                .map(Validity::toString)
                .toList();
        if (!invalid.isEmpty()) throw new TaskFailure("new connections fail: " + String.join("; ", invalid));
    }
}
