package dev.parvi.runtime.command;

import dev.parvi.runtime.ConfigLayers;
import dev.parvi.runtime.ask.CheckCommand;
import dev.parvi.runtime.ask.ConsumersCommand;
import dev.parvi.runtime.ask.ExplainCommand;
import dev.parvi.runtime.ask.LimitsCommand;
import dev.parvi.runtime.ask.ProcessesCommand;
import dev.parvi.runtime.ask.QuarantineCommand;
import dev.parvi.runtime.ask.RetentionCommand;
import dev.parvi.runtime.ask.SignInOptions;
import dev.parvi.runtime.ask.TopCommand;
import dev.parvi.runtime.command.copy.BackupCommand;
import dev.parvi.runtime.command.copy.DeleteAgainCommand;
import dev.parvi.runtime.command.copy.ExportCommand;
import dev.parvi.runtime.command.copy.FollowCommand;
import dev.parvi.runtime.command.copy.ImportCommand;
import dev.parvi.runtime.command.copy.LostCommand;
import dev.parvi.runtime.command.copy.PromoteCommand;
import dev.parvi.runtime.command.copy.RestoreCommand;
import dev.parvi.runtime.command.inspect.CompareCommand;
import dev.parvi.runtime.command.inspect.HistoryCommand;
import dev.parvi.runtime.command.inspect.InspectCommand;
import dev.parvi.runtime.command.inspect.StoreCommand;
import dev.parvi.runtime.command.inspect.VerifyCommand;
import dev.parvi.runtime.command.options.ErrorLines;
import dev.parvi.runtime.command.options.PathArguments;
import dev.parvi.runtime.command.options.StandardOutput;
import dev.parvi.runtime.config.Build;
import dev.parvi.runtime.config.StartFailure;
import java.nio.file.Path;
import java.util.List;
import org.slf4j.LoggerFactory;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ParseResult;

/** The {@code parvi} command. */
@Command(
        name = "parvi",
        description = "Durable, event-sourced entities for the JVM, on your own machines.",
        synopsisHeading = "",
        customSynopsis = {"Usage: parvi COMMAND [OPTIONS]", ""},
        commandListHeading = "",
        optionListHeading = "%nOptions:%n",
        mixinStandardHelpOptions = true,
        versionProvider = Parvi.Version.class,
        subcommands = {
            NewCommand.class,
            DevCommand.class,
            OpenApiCommand.class,
            ProtoCommand.class,
            VerifyCommand.class,
            BundleCommand.class,
            RunCommand.class,
            ClusterCommand.class,
            ConfigCommand.class,
            StoreCommand.class,
            TokenCommand.class,
            CheckCommand.class,
            ExplainCommand.class,
            TopCommand.class,
            ProcessesCommand.class,
            LimitsCommand.class,
            QuarantineCommand.class,
            ConsumersCommand.class,
            RetentionCommand.class,
            HistoryCommand.class,
            BackupCommand.class,
            RestoreCommand.class,
            LostCommand.class,
            DeleteAgainCommand.class,
            FollowCommand.class,
            PromoteCommand.class,
            ExportCommand.class,
            ImportCommand.class,
            InspectCommand.class,
            CompareCommand.class,
            VersionCommand.class
        },
        footer = {
            "",
            "Examples:",
            "  parvi new shop                     a project of your own, with one entity",
            "  parvi dev                          serves the project in this folder, and reloads saved files",
            "  parvi run                          one node on port 8080, data in ./data",
            "  parvi run --port 0 --data ./other  a free port, another data folder",
            "  parvi cluster --nodes 3            three nodes on this machine",
            "  parvi config                       every setting with its origin",
            "  parvi openapi > openapi.json       the OpenAPI document of the entities",
            "  parvi explain account/alice        where an entity is, and why it is slow",
            "  parvi top                          the busiest entities, types and nodes",
            "  parvi processes                    the running processes, and what they wait for",
            "  parvi consumers                    the backlog and the failed events of consumers",
            "  parvi history account/alice        the events of one entity",
            "  parvi backup --to DIR              a continuous backup of the store",
            "  parvi export backup.parvi          the store at one moment, in one file",
            "  parvi store migrate --store URL    create or migrate the tables of a store",
            "  parvi inspect cassandra://HOST/KEYSPACE  lost events in a journal of Pekko or Akka",
            "  parvi token backup --role viewer   a token for a script",
            "  parvi dev cassandra                a Cassandra server for development",
            "  parvi drill --seed 42              random failures of three nodes, and a verdict",
            "",
            "See parvi COMMAND --help for details. Exit codes: 0 stopped, 1 internal error, 2 invalid option",
            "or setting, 3 port, folder or store not usable, 4 could not join, 5 removed by the cluster,",
            "6 damage or lost commands found."
        })
public final class Parvi {
    private Parvi() {}

    public static void main(String[] arguments) {
        HeapWatch.start();
        executeAndExit(commandFor(arguments), arguments);
    }

    /** Picocli instantiates and inspects every subcommand. If the first argument names one, the others are therefore left out. */
    static Object commandFor(String... arguments) {
        for (var subcommand : Parvi.class.getAnnotation(Command.class).subcommands()) {
            var name = subcommand.getAnnotation(Command.class).name();
            if (arguments.length > 0 && name.equals(arguments[0])) return new Only(subcommand);
        }
        return new Parvi();
    }

    /** Runs the command of this process, which fails if its output is lost. */
    public static void executeAndExit(Object command, String... arguments) {
        StandardOutput.install();
        // Ends the JVM even if threads of the actor system still run after a failed start.
        System.exit(execute(command, arguments));
    }

    /** Runs another command with the same error handling: each failure is reported in one sentence. Returns the exit code. */
    public static int execute(Object command, String... arguments) {
        try {
            return commandLine(command).execute(arguments);
        } catch (Throwable fatal) {
            ErrorLines.print("Unexpected error: " + fatal + ".");
            return StartFailure.Exit.FAULT.code();
        }
    }

    /**
     * Returns the settings of the node that {@code parvi run} would start with these arguments. Used to start a node in another way.
     *
     * @hidden
     */
    public static ConfigLayers settingsOfRun(List<String> arguments) {
        return new ConfigLayers(RunCommand.layers(arguments));
    }

    static CommandLine commandLine() {
        return commandLine(new Parvi());
    }

    static CommandLine commandLine(Object main) {
        var line = new CommandLine(main);
        if (main instanceof Only(var subcommand)) line.addSubcommand(subcommand);
        if (main instanceof Parvi)
            line.getHelpSectionMap()
                    .put(CommandLine.Model.UsageMessageSpec.SECTION_KEY_COMMAND_LIST, new CommandGroups());
        return line.registerConverter(Path.class, PathArguments::convert)
                .setUsageHelpWidth(100)
                .setUsageHelpAutoWidth(false)
                .setExecutionStrategy(Parvi::runAndCheck)
                .setParameterExceptionHandler(Parvi::onWrongOption)
                .setExecutionExceptionHandler((failure, command, parsed) -> onFailure(failure, command));
    }

    /** The output of a node is its log, whose loss does not make its stop a failure. */
    private static int runAndCheck(ParseResult parsed) {
        var last = parsed.asCommandLineList().getLast();
        int code;
        try {
            code = new CommandLine.RunLast().execute(parsed);
        } finally {
            closeClients(last.getCommandSpec());
        }
        if (code != StartFailure.Exit.OK.code() || last.getCommand() instanceof RunCommand) return code;
        last.getOut().flush();
        try {
            StandardOutput.requireWritten();
            return code;
        } catch (StartFailure unwritten) {
            return onFailure(unwritten, last);
        }
    }

    /** An open HTTP client has a thread in native code, and the JVM waits 300 ms for such a thread before it exits. */
    private static void closeClients(CommandSpec options) {
        if (options.userObject() instanceof SignInOptions signIn) signIn.closeClients();
        options.mixins().values().forEach(Parvi::closeClients);
    }

    private static int onWrongOption(ParameterException failure, String[] arguments) {
        var command = failure.getCommandLine();
        var sentence = String.valueOf(failure.getMessage()).lines().findFirst().orElse("Invalid command");
        if (failure instanceof CommandLine.UnmatchedArgumentException unknown
                && !unknown.isUnknownOption()
                && !unknown.getSuggestions().isEmpty())
            sentence += "; did you mean " + unknown.getSuggestions().getFirst();
        ErrorLines.print(
                command.getErr(), sentence + "; see " + command.getCommandSpec().qualifiedName() + " --help.");
        return StartFailure.Exit.USAGE.code();
    }

    private static int onFailure(Exception failure, CommandLine command) {
        if (failure instanceof StartFailure known) {
            ErrorLines.print(command.getErr(), known.sentence());
            return known.exit().code();
        }
        LoggerFactory.getLogger(Parvi.class).error("Parvi failed", failure);
        ErrorLines.print(command.getErr(), "Unexpected error: " + failure + "; see the log for details.");
        return StartFailure.Exit.FAULT.code();
    }

    /** The {@code parvi} command with one of its subcommands. */
    @Command(name = "parvi")
    private record Only(Class<?> subcommand) {}

    /** Reads the version and the commit from the jar. */
    static final class Version implements CommandLine.IVersionProvider {
        @Override
        public String[] getVersion() {
            return new String[] {
                "Parvi " + Build.version(),
                "JDK   " + Runtime.version() + ", " + System.getProperty("java.vendor"),
                "Commit " + Build.commit()
            };
        }
    }
}
