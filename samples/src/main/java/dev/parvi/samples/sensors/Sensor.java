package dev.parvi.samples.sensors;

import static dev.parvi.entity.Times.instant;
import static dev.parvi.entity.Times.timestamp;

import com.google.protobuf.Empty;
import dev.parvi.entity.CommandContext;
import dev.parvi.entity.Effect;
import dev.parvi.entity.NoteEffect;
import dev.parvi.entity.ReadEffect;
import dev.parvi.entity.Settings;
import java.time.Duration;
import java.util.Map;

/** Keeps its readings in memory, and stores them once in a period. After a longer time without a stored report, the sensor gets a last chance. */
public final class Sensor extends SensorEntity {
    private final Duration period;
    private final Duration silence;
    private final Duration lastChance;

    public Sensor() {
        this(Settings.of(Map.of()));
    }

    public Sensor(Settings settings) {
        period = settings.duration("sensors.period", Duration.ofMinutes(5));
        silence = settings.duration("sensors.silence", Duration.ofMinutes(12));
        lastChance = settings.duration("sensors.last-chance", Duration.ofMinutes(1));
    }

    @Override
    protected NoteEffect<Empty> report(SensorState state, Reading reading, CommandContext context) {
        var readings = with(reading, memory(context).orElse(state.getReadings()));
        var now = context.time();
        if (!state.getMissed() && now.isBefore(instant(state.getHeardAt()).plus(period)))
            return remember(readings).done();
        return remember(readings)
                .persist(heard(readings, timestamp(now), timestamp(now.plus(silence))))
                .done();
    }

    /** The nodes may have been down, so that the sensor could not report. So a late alarm begins the silence again, and only one on time ends a last chance. */
    @Override
    protected Effect<Empty> alarm(SensorState state, CommandContext context) {
        var isOnTime = context.time().isBefore(instant(state.getCheckAt()).plus(lastChance));
        if (state.getMissed() && isOnTime) return persist(fellSilent()).done();
        var checkAt = context.time().plus(isOnTime ? lastChance : silence);
        return persist(missed(timestamp(checkAt))).done();
    }

    @Override
    protected ReadEffect<SensorView> get(SensorState state, Empty query, CommandContext context) {
        var readings = memory(context).orElse(state.getReadings());
        return reply(SensorView.newBuilder()
                .setReadings(readings)
                .setSilent(state.getSilent())
                .build());
    }

    @Override
    protected SensorState heard(SensorState state, Heard event) {
        return SensorState.newBuilder()
                .setReadings(event.getReadings())
                .setHeardAt(event.getAt())
                .setCheckAt(event.getCheckAt())
                .build();
    }

    @Override
    protected SensorState missed(SensorState state, Missed event) {
        return state.toBuilder().setMissed(true).setCheckAt(event.getCheckAt()).build();
    }

    @Override
    protected SensorState fellSilent(SensorState state, FellSilent event) {
        return state.toBuilder().setSilent(true).clearCheckAt().build();
    }

    private static Readings with(Reading reading, Readings before) {
        var celsius = reading.getCelsius();
        var isLate =
                instant(reading.getTime()).isBefore(instant(before.getCurrent().getTime()));
        return Readings.newBuilder()
                .setCurrent(isLate ? before.getCurrent() : reading)
                .setLowest(before.hasCurrent() ? Math.min(celsius, before.getLowest()) : celsius)
                .setHighest(before.hasCurrent() ? Math.max(celsius, before.getHighest()) : celsius)
                .build();
    }
}
