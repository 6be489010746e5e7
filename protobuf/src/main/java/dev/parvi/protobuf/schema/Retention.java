package dev.parvi.protobuf.schema;

import com.google.protobuf.Descriptors.ServiceDescriptor;
import dev.parvi.protobuf.OptionsProto;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The options {@code keep} and {@code expire_after} of an entity type.
 *
 * @param isDeclared whether the type has one of them
 * @param keep null if events are not removed by age
 * @param expireAfter null if entities do not expire
 */
public record Retention(
        boolean isDeclared,
        @Nullable Duration keep,
        @Nullable Duration expireAfter) {
    static final String FOREVER = "forever";
    private static final Pattern TIME = Pattern.compile("([1-9]\\d{0,8}) ?([smhd])");
    private static final Map<String, ChronoUnit> UNITS =
            Map.of("s", ChronoUnit.SECONDS, "m", ChronoUnit.MINUTES, "h", ChronoUnit.HOURS, "d", ChronoUnit.DAYS);

    /** Throws {@link IllegalArgumentException} that names an invalid option. */
    public static Retention of(ServiceDescriptor service) {
        var options = service.getOptions().getExtension(OptionsProto.entity);
        return new Retention(
                !options.getKeep().isEmpty() || !options.getExpireAfter().isEmpty(),
                options.getKeep().equals(FOREVER) ? null : parse("keep", options.getKeep()),
                parse(ProcessService.isProcess(service) ? "keep" : "expire_after", options.getExpireAfter()));
    }

    /** Returns null for an empty text. */
    public static @Nullable Duration parse(String option, String text) {
        if (text.isEmpty()) return null;
        var time = TIME.matcher(text);
        if (!time.matches()) throw new IllegalArgumentException(option + ": \"" + text + "\" is not a time");
        return Duration.of(Long.parseLong(time.group(1)), Objects.requireNonNull(UNITS.get(time.group(2))));
    }

    /** Returns the retention with a shorter {@code keep}, for tests. Throws {@link IllegalArgumentException} if that is not possible. */
    public Retention shortened(Duration time) {
        if (keep == null) throw new IllegalArgumentException("the type has no time in its option keep");
        if (time.toSeconds() < 1 || time.compareTo(keep) > 0)
            throw new IllegalArgumentException("it must be between 1s and " + text(keep));
        return new Retention(true, time, expireAfter);
    }

    /** Returns the age at which outcomes without an event are removed, or null if they remain. */
    public @Nullable Duration window() {
        return keep != null ? keep : expireAfter;
    }

    /** Returns the options as a sentence without a full stop. */
    @Override
    public String toString() {
        return (keep == null ? "keeps all events" : "keeps events for " + text(keep))
                + (expireAfter == null ? "" : ", and expires after " + text(expireAfter) + " without an event");
    }

    private static String text(Duration time) {
        for (var unit : List.of("d", "h", "m")) {
            var seconds = Objects.requireNonNull(UNITS.get(unit)).getDuration().toSeconds();
            if (time.toSeconds() % seconds == 0) return time.toSeconds() / seconds + unit;
        }
        return time.toSeconds() + "s";
    }
}
