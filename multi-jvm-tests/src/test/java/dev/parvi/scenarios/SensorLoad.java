package dev.parvi.scenarios;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Empty;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.util.Timestamps;
import dev.parvi.client.ClientOptions;
import dev.parvi.client.ParviClient;
import dev.parvi.client.RejectedException;
import dev.parvi.protobuf.EventRecord;
import dev.parvi.samples.sensors.Reading;
import dev.parvi.samples.sensors.SensorEvent;
import dev.parvi.testkit.TestNode;
import dev.parvi.testkit.cluster.TestCluster;
import dev.parvi.testkit.harness.Workload;
import dev.parvi.testkit.history.Journal;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.NavigableMap;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;

/** Gateways that send the readings of the sample {@code sensor} in batches. */
@NullMarked
final class SensorLoad extends Workload {
    private static final int OF_GATEWAY = 500;

    private final TestCluster cluster;
    private final Duration period;
    private final List<Device> devices;
    private final Map<List<URI>, ParviClient> clients = new ConcurrentHashMap<>();

    private static final class Device {
        final String id;
        /** When each acknowledged reading was answered, by the time at which it was sent. */
        final NavigableMap<Long, Long> acknowledged = new ConcurrentSkipListMap<>();

        volatile long revision;
        volatile boolean isBroken;

        Device(String id) {
            this.id = id;
        }
    }

    /** @param period as in {@link #arguments} */
    SensorLoad(TestCluster cluster, int sensors, Duration period, Duration betweenReadings) {
        this.cluster = cluster;
        this.period = period;
        this.devices =
                IntStream.range(0, sensors).mapToObj(n -> new Device("s" + n)).toList();
        for (var first = 0; first < sensors; first += OF_GATEWAY) {
            var own = devices.subList(first, Math.min(first + OF_GATEWAY, sensors));
            pace(betweenReadings.multipliedBy(first).dividedBy(sensors), betweenReadings, 10_000, () -> report(own));
        }
    }

    /** Returns the options of nodes on which the period and the last chance have this length. The silence has two and a half periods. */
    static List<String> arguments(Duration period) {
        return List.of(
                "--set=sensors.period=" + period.toSeconds() + "s",
                "--set=sensors.silence=" + period.toMillis() * 5 / 2 + "ms",
                "--set=sensors.last-chance=" + period.toSeconds() + "s");
    }

    private void report(List<Device> own) {
        var urls = cluster.nodes().stream().map(TestNode::url).map(URI::create).toList();
        var parvi =
                clients.computeIfAbsent(urls, now -> ParviClient.connect(ClientOptions.of(now.toArray(URI[]::new))));
        var sent = System.currentTimeMillis();
        var reading = Reading.newBuilder()
                .setCelsius(sent % 30)
                .setTime(Timestamps.fromMillis(sent))
                .build();
        var batch = parvi.batch();
        for (var device : own)
            if (!device.isBroken) {
                var _ = batch.add(parvi.command("sensor", device.id, "report", reading, Empty.getDefaultInstance()))
                        .thenAccept(reply -> {
                            device.acknowledged.put(sent, System.currentTimeMillis());
                            device.revision = Math.max(device.revision, reply.revision());
                        });
            }
        assertThat(batch.send()).noneMatch(RejectedException.class::isInstance);
    }

    /** Ends the readings of each hundredth sensor, beginning with this one. */
    void breakDevices(int first) {
        for (var n = first; n < devices.size(); n += 100) devices.get(n).isBroken = true;
    }

    long broken() {
        return devices.stream().filter(device -> device.isBroken).count();
    }

    /** Each working sensor has reported again. */
    @Override
    protected Callable<Boolean> nextGoal() {
        var now = System.currentTimeMillis();
        return () ->
                devices.stream().allMatch(device -> device.isBroken || device.acknowledged.ceilingKey(now) != null);
    }

    long events() {
        return devices.stream().mapToLong(device -> device.revision).sum();
    }

    long readings() {
        return devices.stream().mapToLong(device -> device.acknowledged.size()).sum();
    }

    /** @param delays from the last acknowledged reading of each broken sensor to its alarm, in milliseconds
     * @param starved alarms of working sensors, whose readings a slow machine has not taken for two and a half periods */
    record Alarms(long events, LongSummaryStatistics delays, long starved) {}

    /** Requires each acknowledged event, one last alarm of each broken sensor, and no alarm soon after a reading. */
    Alarms judge(Journal journal) {
        var delays = new LongSummaryStatistics();
        var events = 0L;
        var all = 0L;
        for (var device : devices) {
            var alarms = new ArrayList<Long>();
            var head = journal.read("sensor/" + device.id, new AlarmTimes(alarms));
            assertThat(head).as("the revision of %s", device.id).isGreaterThanOrEqualTo(device.revision);
            for (long alarm : alarms)
                assertThat(device.acknowledged
                                .tailMap(alarm - period.toMillis() * 5 / 2 + 1)
                                .values())
                        .as("the readings of %s before its alarm", device.id)
                        .allMatch(answered -> answered >= alarm);
            events += head;
            all += alarms.size();
            if (!device.isBroken) continue;
            var last = device.acknowledged.lastEntry();
            var later = alarms.stream().filter(alarm -> alarm > last.getValue()).toList();
            assertThat(later)
                    .as("the alarms of %s after its last reading", device.id)
                    .hasSize(1);
            delays.accept(later.getFirst() - last.getKey());
        }
        return new Alarms(events, delays, all - delays.getCount());
    }

    private record AlarmTimes(List<Long> times) implements Journal.Reader {
        @Override
        public void onEvent(long revision, EventRecord event) {
            try {
                if (SensorEvent.parseFrom(event.getPayload()).hasFellSilent()) times.add(event.getTimeMillis());
            } catch (InvalidProtocolBufferException damaged) {
                onDamage(revision, damaged.toString());
            }
        }

        @Override
        public void onDamage(long revision, String what) {
            throw new AssertionError(revision + " " + what);
        }
    }

    @Override
    public void close() {
        super.close();
        clients.values().forEach(ParviClient::close);
    }
}
