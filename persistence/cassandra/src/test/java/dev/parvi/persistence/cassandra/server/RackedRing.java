package dev.parvi.persistence.cassandra.server;

import static dev.parvi.servers.TestLimits.WAIT_MAX;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import javax.management.JMX;
import javax.management.MalformedObjectNameException;
import javax.management.ObjectName;
import javax.management.remote.JMXConnectorFactory;
import javax.management.remote.JMXServiceURL;

/** Real servers in racks, with what an operator does to them. They store no hints, so a stopped server misses its writes. */
public final class RackedRing implements AutoCloseable {
    private static final Duration STOP_MAX = Duration.ofMinutes(1);

    private final Path folder;
    private final RingLayout layout;
    private final List<Server> servers;

    /** The part of Cassandra's management bean that {@code nodetool} would use. */
    public interface StorageService {
        String getLocalHostId();

        List<String> getLiveNodes();

        void stopNativeTransport();

        int repairAsync(String keyspace, Map<String, String> options);
    }

    /** @param racks a letter for each server */
    public RackedRing(Path folder, String racks) {
        this.folder = folder;
        this.layout = RingLayout.in(folder, racks.length(), 0);
        this.servers = IntStream.range(0, racks.length())
                .mapToObj(n -> new Server(n + 1, racks.charAt(n)))
                .toList();
    }

    public void start() {
        servers.forEach(server -> server.process.launch());
        servers.forEach(server -> server.process.awaitServing());
        servers.forEach(server -> server.process.awaitSeen(layout));
    }

    public List<Server> servers() {
        return servers;
    }

    public String url(String keyspace) {
        return servers.stream()
                .map(server -> RingLayout.host(server.number) + ":" + layout.nativePort())
                .collect(Collectors.joining(",", "cassandra://", "/" + keyspace));
    }

    /** Waits until all running servers see just each other. */
    private void awaitAgreement() {
        var running =
                servers.stream().filter(server -> server.process.isAlive()).toList();
        await().atMost(WAIT_MAX)
                .until(() -> running.stream()
                        .allMatch(server ->
                                server.manage(StorageService::getLiveNodes).size() == running.size()));
    }

    @Override
    public void close() {
        servers.stream().filter(server -> server.process.isAlive()).forEach(server -> server.process.kill());
    }

    /** Methods return when the other servers have noticed their effect. */
    public final class Server {
        private final int number;
        private final char rack;
        private final int managementPort = LoopbackPorts.take(1);
        private ServerProcess process;

        private Server(int number, char rack) {
            this.number = number;
            this.rack = rack;
            this.process = process(folder, CassandraOptions.standard(), "");
        }

        private ServerProcess process(Path data, CassandraOptions options, String properties) {
            try {
                var place = Files.writeString(folder.resolve("place-" + number), "dc=east\nrack=" + rack + "\n");
                var all = "-Dcassandra-rackdc.properties=" + place.toUri() + " -Dcassandra.jmx.local.port="
                        + managementPort + " " + properties;
                return new ServerProcess(
                        number,
                        layout,
                        data,
                        Jdk17.home(),
                        CassandraJars.classPath(),
                        options.with("endpoint_snitch", "GossipingPropertyFileSnitch")
                                .with("hinted_handoff_enabled", "false")
                                .withCommitLogSync(CassandraOptions.CommitLogSync.BATCH)
                                .withEnvironment(number, Map.of("JDK_JAVA_OPTIONS", all)));
            } catch (IOException failure) {
                throw new UncheckedIOException(failure);
            }
        }

        public String hostId() {
            return manage(StorageService::getLocalHostId);
        }

        public void refuseClients() {
            manage(service -> {
                service.stopNativeTransport();
                return true;
            });
        }

        public void stop() {
            process.askToStop();
            process.awaitStopped(STOP_MAX);
            awaitAgreement();
        }

        public void start() {
            process.launch();
            process.awaitServing();
            awaitAgreement();
        }

        /** Starts an empty server at the address of this stopped one. It copies each range from one other replica. */
        public void replace() {
            var seed = RingLayout.host(number == 1 ? 2 : 1) + ":" + layout.storagePort();
            var options = CassandraOptions.standard()
                    .with("auto_bootstrap", "true")
                    .with(
                            "seed_provider",
                            "[{class_name: org.apache.cassandra.locator.SimpleSeedProvider, parameters: [{seeds: '"
                                    + seed + "'}]}]");
            process = process(
                    folder.resolve("replacement"),
                    options,
                    "-Dcassandra.replace_address_first_boot=" + RingLayout.host(number));
            start();
        }

        /** Repairs the tokens after the start and up to the end, as one segment of Reaper does. */
        public void repair(String keyspace, long start, long end, boolean isIncremental) {
            int command = manage(service -> service.repairAsync(
                    keyspace,
                    Map.of("ranges", start + ":" + end, "incremental", "" + isIncremental, "parallelism", "parallel")));
            await().atMost(WAIT_MAX).until(() -> process.log().contains("Repair command #" + command + " finished"));
        }

        @SuppressWarnings("BanJNDI") // The server is a child of this process.
        private <T> T manage(Function<StorageService, T> operation) {
            try (var connection = JMXConnectorFactory.connect(
                    new JMXServiceURL("service:jmx:rmi:///jndi/rmi://127.0.0.1:" + managementPort + "/jmxrmi"))) {
                var name = new ObjectName("org.apache.cassandra.db:type=StorageService");
                return operation.apply(
                        JMX.newMBeanProxy(connection.getMBeanServerConnection(), name, StorageService.class));
            } catch (IOException | MalformedObjectNameException failure) {
                throw new IllegalStateException("server " + number + " cannot be managed", failure);
            }
        }
    }
}
