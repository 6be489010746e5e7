package dev.parvi.scenarios;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.parvi.testkit.cluster.ClusterTest;
import dev.parvi.testkit.cluster.Fault;
import dev.parvi.testkit.cluster.TestCluster;
import dev.parvi.testkit.cluster.TestStore;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests nodes in this JVM with real database servers, whose drivers have their own threads. */
@Order(4)
@Tag("testkits")
final class OneJvmStoresIT {
    @Test
    void on_postgres() {
        assumeTrue(TestStore.POSTGRES.missing().isEmpty(), TestStore.POSTGRES.missing());
        assertThat(OneJvmIT.failuresOf(OnPostgres.class)).isEmpty();
        OneJvmIT.requireNoThreadsOf(OnPostgres.folder);
    }

    @Test
    void on_cassandra() {
        assumeTrue(TestStore.CASSANDRA.missing().isEmpty(), TestStore.CASSANDRA.missing());
        assertThat(OneJvmIT.failuresOf(OnCassandra.class)).isEmpty();
        OneJvmIT.requireNoThreadsOf(OnCassandra.folder);
    }

    static final class OnPostgres {
        private static volatile Path folder = Path.of("none");

        @Test
        @ClusterTest(nodes = 2, inOneJvm = true, store = TestStore.POSTGRES, ownStore = true)
        void loses_its_store_and_a_node(TestCluster cluster) throws IOException {
            folder = OneJvmIT.folderOf(cluster);
            assertThat(OneJvmIT.deposit(cluster, "A", "k1")).isEqualTo("1");
            cluster.apply(Fault.stopStore());
            cluster.apply(Fault.startStore());
            cluster.apply(Fault.freezeStore());
            cluster.apply(Fault.thawStore());
            cluster.apply(Fault.kill("A"));
            assertThat(OneJvmIT.depositWithRetries(cluster, "B", "k2")).isEqualTo("2");
        }
    }

    static final class OnCassandra {
        private static volatile Path folder = Path.of("none");

        @Test
        @ClusterTest(nodes = 2, inOneJvm = true, store = TestStore.CASSANDRA)
        void loses_a_node(TestCluster cluster) throws IOException {
            folder = OneJvmIT.folderOf(cluster);
            assertThat(OneJvmIT.deposit(cluster, "A", "k1")).isEqualTo("1");
            cluster.apply(Fault.kill("A"));
            assertThat(OneJvmIT.depositWithRetries(cluster, "B", "k2")).isEqualTo("2");
        }
    }
}
