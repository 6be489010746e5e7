package dev.parvi.image;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** The command {@code deploy/image/build}, which builds an image for Docker, Podman and containerd. */
@Command(
        name = "deploy/image/build",
        description = "Builds the container image of a node as a file. Does not need Docker.",
        sortOptions = false,
        mixinStandardHelpOptions = true,
        optionListHeading = "%nOptions:%n",
        footer = {
            "",
            "Examples:",
            "  deploy/image/build && docker load -i deploy/image/target/parvi.tar",
            "  deploy/image/build --entities target/orders.jar --name registry.example/orders:1.0"
        })
public final class ImageCommand implements Callable<Integer> {
    @Option(
            names = "--entities",
            paramLabel = "JAR",
            description =
                    "A jar with your entities; lib beside it has its libraries. Can be repeated. Default: the samples.")
    private List<Path> entities = new ArrayList<>();

    @Option(
            names = "--connector",
            paramLabel = "NAME",
            description = "A connector to another system, such as kafka. Can be repeated.")
    private List<String> connectors = new ArrayList<>();

    @Option(names = "--name", paramLabel = "NAME", description = "The name of the image. Default: parvi:VERSION.")
    private @Nullable String name;

    @Option(names = "--to", paramLabel = "FILE", description = "Default: ${DEFAULT-VALUE}")
    private Path to = Path.of("deploy/image/target/parvi.tar");

    @Option(
            names = "--jdk",
            paramLabel = "HOME",
            description =
                    "A JDK 25 or newer for the Java runtime of the image. Default: the running JDK, or another one in the same folder.")
    private @Nullable Path jdk;

    @CommandLine.Spec
    private CommandLine.Model.CommandSpec spec = CommandLine.Model.CommandSpec.create();

    private final Path checkout;

    private ImageCommand(Path checkout) {
        this.checkout = checkout;
    }

    public static void main(String[] arguments) {
        System.exit(in(Path.of("")).execute(arguments));
    }

    /** Creates the command for a built checkout of the repository. */
    static CommandLine in(Path checkout) {
        return new CommandLine(new ImageCommand(checkout)).setExecutionExceptionHandler((failure, command, parsed) -> {
            if (!(failure instanceof ImageFailure)) throw failure;
            command.getErr().println(failure.getMessage());
            return 1;
        });
    }

    @Override
    public Integer call() throws IOException {
        var distribution = Distribution.of(checkout);
        var called = ImageFile.toReference(name == null ? "parvi:" + distribution.version() : name);
        var from = Jdk.find(Optional.ofNullable(jdk));
        var root = RootFolder.fresh(
                checkout.resolve("deploy/image/target/root").toAbsolutePath().normalize());

        say("creating a Java runtime " + from.version());
        from.link(root.java());
        root.addNode(distribution, connectors);
        root.addSystem();
        root.addEntities(entities);
        say("creating the class cache");
        new TrainingRun(root).createCache();
        say("writing the image");
        new ImageFile(root, distribution.version(), from.version()).write(called, to);
        say(to + ", " + (Files.size(to) >> 20) + " MiB: " + called);
        return 0;
    }

    private void say(String progress) {
        spec.commandLine().getErr().println("image: " + progress);
    }
}
