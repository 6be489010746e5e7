package dev.parvi.runtime.config;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigValueFactory;
import dev.parvi.entity.Entity;
import java.util.List;

/** The settings under {@code parvi.service}: the user's program, of which Parvi is a part. */
public record ServiceSettings(String name, String version) {
    private static final String NAME = "parvi.service.name";
    private static final String VERSION = "parvi.service.version";

    static ServiceSettings from(Config config) {
        var name = config.getString(NAME);
        var version = config.getString(VERSION);
        return new ServiceSettings(name.isEmpty() ? "parvi" : name, version.isEmpty() ? Build.version() : version);
    }

    /** Returns the configuration in which empty values are those from the manifest of the first entity that has one. */
    public static Config withManifest(Config config, List<Entity<?, ?>> entities) {
        var found = entities.stream()
                .map(entity -> entity.getClass().getPackage())
                .filter(each -> each.getImplementationTitle() != null && each.getImplementationVersion() != null)
                .findFirst();
        if (found.isEmpty()) return config;
        return orElse(
                orElse(config, NAME, found.get().getImplementationTitle()),
                VERSION,
                found.get().getImplementationVersion());
    }

    /** Returns the configuration with this name, unless it has one. */
    public static Config withName(Config config, String name) {
        return orElse(config, NAME, name);
    }

    private static Config orElse(Config config, String key, String value) {
        return config.getString(key).isEmpty() ? config.withValue(key, ConfigValueFactory.fromAnyRef(value)) : config;
    }
}
