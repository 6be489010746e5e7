package dev.parvi.runtime.command;

import dev.parvi.runtime.Node;
import dev.parvi.runtime.StartFailure;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import javax.lang.model.SourceVersion;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The {@code parvi new} command: creates a runnable Maven project with one entity and its test. */
@Command(
        name = "new",
        description = "Creates a Maven project with one entity and its test, ready to run.",
        sortOptions = false,
        mixinStandardHelpOptions = true,
        optionListHeading = "%nOptions:%n",
        footer = {
            "",
            "Examples:",
            "  parvi new shop",
            "  parvi new shop --package org.example.shop",
            "  parvi new shop --auction"
        })
final class NewCommand implements Runnable {
    private static final String NAME = "[a-z][a-z0-9]*(?:[-_][a-z0-9]+)*";

    @Parameters(paramLabel = "NAME", description = "The folder to create, which also names the project.")
    private Path folder = Path.of("");

    @Option(
            names = "--package",
            paramLabel = "NAME",
            description = "The Java package of the entity. Default: com.example and the project's name.")
    private String packageName = "";

    @Option(names = "--auction", description = "Adds a larger entity, an auction that ends by itself.")
    private boolean auction;

    @CommandLine.Spec
    private CommandLine.Model.CommandSpec spec = CommandLine.Model.CommandSpec.create();

    @Override
    public void run() {
        var name = String.valueOf(folder.getFileName());
        if (!name.matches(NAME))
            throw StartFailure.usage(
                    "\"" + name + "\" cannot name a project: use lowercase letters, digits and hyphens.");
        var wanted = packageName.isEmpty() ? "com.example." + name.replaceAll("[-_]", "") : packageName;
        if (!SourceVersion.isName(wanted) || !wanted.equals(wanted.toLowerCase(Locale.ROOT)))
            throw StartFailure.usage("\"" + wanted + "\" is not a Java package name: set --package.");
        if (Files.exists(folder))
            throw StartFailure.of(StartFailure.Exit.MACHINE, folder + " exists already; nothing was written.");
        var values = Map.of("name", name, "package", wanted, "version", Node.version());
        try {
            for (var file : files(wanted.replace('.', '/')).entrySet()) {
                var target = folder.resolve(file.getKey());
                Files.createDirectories(Objects.requireNonNull(target.getParent()));
                Files.writeString(target, fill(file.getValue(), values));
            }
        } catch (IOException failure) {
            throw StartFailure.of(StartFailure.Exit.MACHINE, "The project cannot be written: " + failure + ".");
        }
        var out = spec.commandLine().getOut();
        out.println("Created " + folder + ". Next:");
        out.println();
        out.println("  cd " + folder);
        out.println("  parvi dev     your entity on http://localhost:8080, reloaded when you save a file");
        out.println("  mvn test");
        out.flush();
    }

    /** The files of the project, each with its template. */
    private Map<String, String> files(String packageFolder) {
        var files = new TreeMap<>(Map.ofEntries(
                Map.entry("pom.xml", "pom.xml"),
                Map.entry("README.md", "README.md"),
                Map.entry(".gitignore", "gitignore"),
                Map.entry("Dockerfile", "Dockerfile"),
                Map.entry("src/main/protobuf/item.proto", "item.proto"),
                Map.entry("src/main/java/" + packageFolder + "/Item.java", "Item.java.txt"),
                Map.entry("src/test/java/" + packageFolder + "/ItemTest.java", "ItemTest.java.txt")));
        if (auction) {
            files.put("src/main/protobuf/auction.proto", "auction.proto");
            files.put("src/main/java/" + packageFolder + "/Auction.java", "Auction.java.txt");
            files.put("src/main/java/" + packageFolder + "/AuctionSteps.java", "AuctionSteps.java.txt");
            files.put("src/test/java/" + packageFolder + "/AuctionTest.java", "AuctionTest.java.txt");
        }
        return files;
    }

    private static String fill(String template, Map<String, String> values) throws IOException {
        try (InputStream stream = NewCommand.class.getResourceAsStream("project/" + template)) {
            var text = new String(Objects.requireNonNull(stream).readAllBytes(), StandardCharsets.UTF_8);
            for (var value : values.entrySet()) text = text.replace("@" + value.getKey() + "@", value.getValue());
            return text;
        }
    }
}
