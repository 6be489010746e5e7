package dev.parvi.persistence;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import java.util.function.BiFunction;

/** The settings of a store under one path. An invalid value throws an {@link IllegalArgumentException} that names its whole key. */
public record SettingsSection(String path) {
    public <T> T read(Config config, String key, BiFunction<Config, String, T> getter) {
        try {
            return getter.apply(config, path + "." + key);
        } catch (ConfigException wrong) {
            throw new IllegalArgumentException(path + "." + key + ": " + wrong.getMessage(), wrong);
        }
    }

    /** @param rule the rest of a sentence that starts with the key, such as "must be at least 1" */
    public void require(boolean holds, String key, String rule) {
        if (!holds) throw new IllegalArgumentException(path + "." + key + " " + rule);
    }
}
