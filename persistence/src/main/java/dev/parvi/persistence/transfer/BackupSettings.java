package dev.parvi.persistence.transfer;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import java.time.Duration;

/**
 * The settings of the continuous backup, read from {@code parvi.backup}.
 *
 * @param to the folder or URL; empty if there is no backup
 * @param keep how far back the store can be restored
 */
public record BackupSettings(String to, Duration keep) {
    public static final String TO = "parvi.backup.to";
    public static final String KEEP = "parvi.backup.keep";

    /** Each half of this time copies the whole store. */
    private static final Duration KEEP_MIN = Duration.ofMinutes(1);

    /** Throws an exception that names the key if a value is invalid. */
    public static BackupSettings from(Config root) {
        var keep = root.getDuration(KEEP);
        if (keep.compareTo(KEEP_MIN) < 0)
            throw new ConfigException.BadValue(
                    KEEP, "must be at least 1m and have a unit, such as 30d, but is " + root.getString(KEEP));
        return new BackupSettings(root.getString(TO).strip(), keep);
    }
}
