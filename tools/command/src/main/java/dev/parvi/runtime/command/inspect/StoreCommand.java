package dev.parvi.runtime.command.inspect;

import dev.parvi.core.copy.CopyHost;
import dev.parvi.core.copy.RoleChanges;
import dev.parvi.core.copy.Seal;
import dev.parvi.core.logs.DataKind;
import dev.parvi.persistence.EventStore;
import dev.parvi.runtime.cluster.SoleWriter;
import dev.parvi.runtime.cluster.StoreOwnership;
import dev.parvi.runtime.command.options.LogSetup;
import dev.parvi.runtime.command.options.ProgressLine;
import dev.parvi.runtime.command.options.StoreOptions;
import dev.parvi.runtime.command.options.StoreTask;
import dev.parvi.runtime.config.NodeSettings;
import dev.parvi.runtime.config.StartFailure;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** The {@code parvi store} command: operations on a store without a node. */
@Command(
        name = "store",
        description = "Manages a store.",
        mixinStandardHelpOptions = true,
        commandListHeading = "%nCommands:%n",
        optionListHeading = "%nOptions:%n",
        subcommands = {
            StoreCommand.MigrateCommand.class,
            StoreCommand.TakeOverCommand.class,
            StoreCommand.SealCommand.class,
            StoreCommand.ResumeCommand.class,
            StoreCommand.RedeliverCommand.class
        },
        footer = {"", "Examples:", "  parvi store migrate --store cassandra://127.0.0.1:9042"})
public final class StoreCommand {
    @Command(
            name = "migrate",
            description = "Creates the tables of a store, or migrates the tables of an older version. Safe to repeat.",
            sortOptions = false,
            mixinStandardHelpOptions = true,
            optionListHeading = "%nOptions:%n",
            footer = {"", "Run it once before the nodes of a new release. All data is kept."})
    static final class MigrateCommand implements Runnable {
        @Mixin
        private StoreOptions options = new StoreOptions();

        @CommandLine.Spec
        private CommandLine.Model.CommandSpec spec = CommandLine.Model.CommandSpec.create();

        @Override
        public void run() {
            LogSetup.installForAnswers();
            var out = spec.commandLine().getOut();
            out.println(NodeSettings.sentence(StoreOptions.migrate(options.config())));
            out.flush();
        }
    }

    @Command(
            name = "take-over",
            description = "Assigns a store to this cluster, even if it belongs to another one.",
            sortOptions = false,
            mixinStandardHelpOptions = true,
            optionListHeading = "%nOptions:%n",
            footer = {
                "",
                "A store belongs to one cluster. Take it over only if no node of the other cluster runs any more,",
                "for example after the loss of the data folder with the cluster's name."
            })
    static final class TakeOverCommand implements Runnable {
        @Mixin
        private StoreOptions options = new StoreOptions();

        @CommandLine.Spec
        private CommandLine.Model.CommandSpec spec = CommandLine.Model.CommandSpec.create();

        @Override
        public void run() {
            LogSetup.installForAnswers();
            var config = options.config();
            var settings = NodeSettings.from(config);
            try (EventStore store = StoreOptions.open(config)) {
                var out = spec.commandLine().getOut();
                var owner = StoreOptions.orSentence(() -> StoreOwnership.takeOver(store, settings));
                out.println("The store belongs to the cluster \"" + owner + "\".");
                out.flush();
            }
        }
    }

    @Command(
            name = "seal",
            description = "Closes an old primary for all nodes, including those that run or are frozen.",
            sortOptions = false,
            mixinStandardHelpOptions = true,
            optionListHeading = "%nOptions:%n",
            footer = {
                "",
                "Use it after a forced promotion or a restore, as soon as the old store can be reached. Its data can",
                "still be read. parvi promote --force --unseal opens it again."
            })
    static final class SealCommand extends StoreTask {
        SealCommand() {
            super("sealing");
        }

        @Override
        protected int run(EventStore store, ProgressLine progress) {
            Seal.apply(store, Seal.UNNAMED, CopyHost.SYSTEM);
            out().println("The store is sealed. No node can acknowledge a command in it.");
            return StartFailure.Exit.OK.code();
        }
    }

    @Command(
            name = "resume",
            description = "Ends the pause of a restored store, so that its consumers and processes run.",
            sortOptions = false,
            mixinStandardHelpOptions = true,
            optionListHeading = "%nOptions:%n",
            footer = {
                "",
                "A restore, an import and a forced promotion pause consumers, processes, scheduled commands,",
                "webhooks, Kafka and expiry. Repeat the lost commands first. Running nodes need no restart.",
                "",
                "Example:",
                "  parvi store resume --config parvi.conf"
            })
    static final class ResumeCommand extends StoreTask {
        ResumeCommand() {
            super("resuming");
        }

        @Override
        protected int run(EventStore store, ProgressLine progress) {
            var wasPaused = RoleChanges.resume(store);
            if (isJson()) out().println("{\"wasPaused\":" + wasPaused + "}");
            else
                out().println(
                                wasPaused
                                        ? "The pause has ended. Nodes now run consumers."
                                        : "This store is not paused. If you meant another one, name it with --config, --store or --data.");
            out().flush();
            return StartFailure.Exit.OK.code();
        }
    }

    @Command(
            name = "redeliver",
            description = "Lets consumers get the events that the feed may have left out, which parvi verify lists.",
            sortOptions = false,
            mixinStandardHelpOptions = true,
            optionListHeading = "%nOptions:%n",
            footer = {"", "Stop all nodes first. Consumers also get the later events of the same entities again."})
    static final class RedeliverCommand extends StoreTask {
        RedeliverCommand() {
            super("reading all events");
        }

        @Override
        protected int run(EventStore store, ProgressLine progress) {
            try (var ignored = StoreOptions.orSentence(() -> SoleWriter.of(store))) {
                var entities = store.skippedEvents(true).keySet().stream()
                        .filter(DataKind::isEntity)
                        .count();
                progress.end();
                out().println(
                                entities == 0
                                        ? "No missed event was found."
                                        : "Consumers get the missed events of " + entities
                                                + " entities when the nodes start.");
            }
            return StartFailure.Exit.OK.code();
        }
    }
}
