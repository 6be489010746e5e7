package dev.parvi.core.process;

import java.text.MessageFormat;
import java.util.Arrays;
import java.util.Locale;
import java.util.ResourceBundle;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The log of a function. Each line begins with the type and id of the process. Control characters become spaces, so that a value with a line break
 * cannot look like another line.
 */
record ProcessLog(System.Logger target, String process, BooleanSupplier isLive) implements System.Logger {
    @Override
    public String getName() {
        return target.getName();
    }

    @Override
    public boolean isLoggable(System.Logger.Level level) {
        return isLive.getAsBoolean() && target.isLoggable(level);
    }

    @Override
    public void log(
            System.Logger.Level level,
            @Nullable ResourceBundle bundle,
            @Nullable String message,
            @Nullable Throwable thrown) {
        if (isLoggable(level)) target.log(level, (process + ": " + message).replaceAll("\\p{Cntrl}", " "), thrown);
    }

    @Override
    public void log(
            System.Logger.Level level,
            @Nullable ResourceBundle bundle,
            @Nullable String format,
            Object @Nullable ... values) {
        if (isLoggable(level))
            log(
                    level,
                    bundle,
                    format == null || values == null || values.length == 0 ? format : formatted(format, values),
                    (Throwable) null);
    }

    /**
     * Formats a message, and does not throw for an invalid format. A replay logs nothing, so an exception here would send the function on a path that
     * its replay does not take.
     */
    private static String formatted(String format, Object[] values) {
        try {
            return new MessageFormat(format, Locale.ROOT).format(values);
        } catch (RuntimeException invalid) {
            return format + " " + Arrays.toString(values);
        }
    }
}
