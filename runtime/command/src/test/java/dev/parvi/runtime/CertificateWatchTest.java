package dev.parvi.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import dev.parvi.http.tls.CertificateAuthority;
import dev.parvi.http.tls.TlsFolder;
import dev.parvi.http.tls.Validity;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

class CertificateWatchTest {
    private final CertificateAuthority authority = CertificateAuthority.create("test authority");
    private final ListAppender<ILoggingEvent> log = new ListAppender<>();

    @Test
    void warns_each_hour_before_the_expiry_and_fails_after_it(@TempDir Path folder) {
        var expiry = Instant.now().plus(Duration.ofDays(90)).truncatedTo(ChronoUnit.SECONDS);
        authority.issue(folder, "node", List.of(), List.of(), expiry);
        var now = new AtomicReference<>(expiry.minus(Duration.ofDays(15)));
        var tls = TlsFolder.open(folder);
        var watch = new CertificateWatch(List.of(tls, tls), now::get);
        // Another test may be starting the logging.
        var logger =
                (Logger) await().until(() -> LoggerFactory.getLogger(CertificateWatch.class), Logger.class::isInstance);
        log.start();
        logger.addAppender(log);
        try {
            watch.run();
            assertThat(log.list).isEmpty();
            for (var minutes : List.of(300, 290, 230)) {
                now.set(expiry.minus(Duration.ofMinutes(minutes)));
                watch.run();
            }
            assertThat(log.list)
                    .map(ILoggingEvent::getFormattedMessage)
                    .hasSize(2)
                    .containsOnly(folder.resolve("tls.crt") + " expires at " + expiry + ", and has not been renewed");
        } finally {
            logger.detachAppender(log);
        }
        assertThat(tls.validities())
                .map(Validity::file)
                .containsExactly(folder.resolve("tls.crt"), folder.resolve("ca.crt"));

        now.set(expiry.plusSeconds(1));
        assertThatThrownBy(watch::run)
                .hasMessageContaining("tls.crt is valid only from")
                .hasMessageEndingWith("until " + expiry);
    }

    @Test
    void a_short_lived_certificate_is_not_overdue_when_it_is_renewed() {
        var day = new Validity(Path.of("tls.crt"), Instant.EPOCH, Instant.EPOCH.plus(Duration.ofHours(24)));
        assertThat(day.endsSoon(Instant.EPOCH.plus(Duration.ofHours(17)))).isFalse();
        assertThat(day.endsSoon(Instant.EPOCH.plus(Duration.ofHours(20)))).isTrue();
    }
}
