package dev.parvi.testkit.cluster;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.platform.engine.discovery.DiscoverySelectors.selectClass;

import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.platform.testkit.engine.EngineTestKit;

/** Tests a machine without the required programs, with a process that cannot find them. */
@Tag("testkits")
final class MissingToolsIT {
    @Test
    void a_test_with_missing_tools_is_skipped_with_the_reason(@TempDir Path nothing) throws IOException {
        var java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
        var bare = new ProcessBuilder(
                java,
                "-Dparvi.postgres.lib=" + nothing,
                "-cp",
                System.getProperty("java.class.path"),
                Bare.class.getName());
        bare.environment().put("PATH", "");
        var process = bare.redirectErrorStream(true).start();
        assertThat(new String(process.getInputStream().readAllBytes(), UTF_8))
                .containsPattern("skipped, not passed: it needs (?!PostgreSQL)")
                .contains("skipped, not passed: it needs PostgreSQL's server programs")
                .doesNotContain("finished");
    }

    static final class Bare {
        public static void main(String[] none) {
            var events = EngineTestKit.engine("junit-jupiter")
                    .selectors(selectClass(WithRequirements.class))
                    .execute()
                    .testEvents();
            events.skipped().stream().forEach(event -> System.out.println(event.getRequiredPayload(String.class)));
            events.finished().stream().forEach(event -> System.out.println("finished " + event));
        }
    }

    static final class WithRequirements {
        @Test
        @ClusterTest(needs = Needs.DISK)
        void requires_a_disk(TestCluster cluster) {
            throw new AssertionError("there is a " + cluster);
        }

        @Test
        @ClusterTest(store = TestStore.POSTGRES)
        void requires_postgres(TestCluster cluster) {
            throw new AssertionError("there is a " + cluster);
        }
    }
}
