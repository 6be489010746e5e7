package dev.parvi.testkit.drill;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigValueFactory;
import dev.parvi.http.signin.SecuritySettings;
import dev.parvi.http.tls.TlsSettings;
import dev.parvi.runtime.config.NodeSettings;
import dev.parvi.testkit.cluster.TestStore;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * The parameters of a drill.
 *
 * @param command the command line that repeats the drill
 * @param only the kinds of faults to use, as far as the machine supports them
 * @param interval the minimum time between two requests of a client
 * @param ids the number of entities of each type
 * @param store a description for the report
 * @param server the kind of store server that the drill starts, or null if the nodes share another store
 * @param servers the number of those servers
 * @param config the settings of the shared store, without those that only the drill's own server knows
 * @param arguments further arguments of {@code parvi run} for each node
 * @param idPrefix the start of each entity id, so that a store can be used for several drills
 * @param folder the folder for the nodes' data and logs
 * @param alwaysStoring entity types whose accepted commands always store an event
 */
record Plan(
        long seed,
        String command,
        Duration duration,
        int nodes,
        List<FaultKind> only,
        int clients,
        Duration interval,
        int ids,
        DrillRequests requests,
        String store,
        @Nullable TestStore server,
        int servers,
        Config config,
        List<String> arguments,
        String idPrefix,
        Path folder,
        List<String> alwaysStoring) {
    /** Returns whether the store is a file in this drill's folder. */
    boolean hasFileOfItsOwn() {
        return idPrefix.isEmpty() && server == null;
    }

    /** Returns whether clients make {@link Transfers}. They need the samples, and rules for access would refuse them. */
    boolean hasTransfers() {
        var bank = List.of("account", "transfer");
        return alwaysStoring.containsAll(bank)
                && requests.typeNames().containsAll(bank)
                && requests.isGenerated()
                && NodeSettings.from(config).runsConsumers()
                && SecuritySettings.from(config).clients() == SecuritySettings.Access.OPEN;
    }

    /** Returns whether the management port can be used without sign-in. */
    boolean hasOpenManagement() {
        return SecuritySettings.from(config).operators() == SecuritySettings.Access.OPEN;
    }

    /** Returns a function that gives the URL of a client port the scheme of the nodes. It reads their certificates, so call it once. */
    UnaryOperator<String> withScheme() {
        var scheme = TlsSettings.from(config, "parvi.http.tls").scheme();
        return url -> url.replaceFirst("http", scheme);
    }

    /** Returns the settings for a store on the nodes' own disk. */
    Config configOn(Path data) {
        return config.withValue(
                "parvi.persistence.store", ConfigValueFactory.fromAnyRef("sqlite:" + data.resolve("parvi.db")));
    }
}
