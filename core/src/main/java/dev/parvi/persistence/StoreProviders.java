package dev.parvi.persistence;

import dev.parvi.persistence.EventStore.Provider;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.ServiceLoader;
import java.util.stream.Collectors;

/** Finds the provider of a store's URL on the class path. */
final class StoreProviders {
    /** Each is the start of its URLs, and the end of the name of its artifact. */
    private static final List<String> ARTIFACTS = List.of("sqlite", "postgres", "cassandra");

    private StoreProviders() {}

    /** Throws {@link UnusableStore} with the missing dependency, or else with the valid forms of a URL. */
    static Provider of(String url) {
        var all = all();
        for (var provider : all) if (provider.takes(url)) return provider;
        for (var name : ARTIFACTS)
            if (url.matches("(?s)(jdbc:)?" + name + ".*")
                    && all.stream().noneMatch(provider -> provider.takes(name + ":")))
                throw new UnusableStore("parvi.persistence.store needs the dependency dev.parvi:parvi-persistence-"
                        + name + ", which is not on the class path");
        // An unknown form may have a password anywhere.
        throw UnusableStore.ofSetting("parvi.persistence.store is \"" + url.replaceFirst("(?s)([:=]).+", "$1...")
                + "\": use " + all.stream().map(Provider::example).collect(Collectors.joining(", or ")));
    }

    private static List<Provider> all() {
        var all = new ArrayList<Provider>();
        ServiceLoader.load(Provider.class, Provider.class.getClassLoader()).forEach(all::add);
        all.sort(Comparator.comparing(Provider::scheme).reversed());
        return all;
    }
}
