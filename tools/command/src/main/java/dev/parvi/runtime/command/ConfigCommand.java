package dev.parvi.runtime.command;

import dev.parvi.runtime.code.EntityCatalog;
import dev.parvi.runtime.code.UserCode;
import dev.parvi.runtime.command.options.LogSetup;
import dev.parvi.runtime.command.options.NodeOptions;
import dev.parvi.runtime.config.LayeredSettings;
import dev.parvi.runtime.config.NodeSettings;
import dev.parvi.runtime.management.Json;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The {@code parvi config} command: prints the effective settings and the origin of each. */
@Command(
        name = "config",
        description = "Prints every setting with its origin. Accepts the options of parvi run.",
        sortOptions = false,
        mixinStandardHelpOptions = true,
        optionListHeading = "%nOptions:%n",
        footer = {
            "",
            "Precedence: command line, environment, files, overlay, defaults.",
            "The environment variable of parvi.http.port is PARVI_HTTP_PORT, and so on.",
            "The settings of your own code come last; its constructors run to find them.",
            "",
            "Examples:",
            "  parvi config",
            "  parvi config --set parvi.node.overlay=production --json"
        })
final class ConfigCommand implements Runnable {
    @Mixin
    private NodeOptions options = new NodeOptions();

    @Option(names = "--json", description = "Print one JSON object: each key with value and origin.")
    private boolean json;

    @CommandLine.Spec
    private CommandLine.Model.CommandSpec spec = CommandLine.Model.CommandSpec.create();

    @Override
    public void run() {
        var layers = options.layers();
        var folders = NodeSettings.from(layers.effective()).entityFolders();
        var warnings = spec.commandLine().getErr();
        LogSetup.installForAnswers();
        var settings = new ArrayList<>(layers.settings());
        var loader = EntityCatalog.loaderOrSamples(
                folders.stream().filter(Files::exists).toList());
        Consumer<String> print = sentence -> warnings.println("parvi: " + sentence);
        settings.addAll(UserCode.settings(layers, loader, print, print));
        warnings.flush();
        var out = spec.commandLine().getOut();
        out.println(json ? asJson(settings) : aligned(settings));
        out.flush();
    }

    private static String aligned(List<LayeredSettings.Setting> settings) {
        int keys = settings.stream()
                .mapToInt(setting -> setting.key().length())
                .max()
                .orElse(0);
        int values = settings.stream()
                .mapToInt(setting -> setting.value().length())
                .max()
                .orElse(0);
        int valueWidth = Math.min(values, 40);
        return String.join(
                System.lineSeparator(),
                settings.stream()
                        .map(setting -> padded(setting.key(), keys) + "  " + padded(setting.value(), valueWidth) + "  "
                                + setting.origin())
                        .toList());
    }

    private static String padded(String text, int width) {
        return text + " ".repeat(Math.max(0, width - text.length()));
    }

    private static String asJson(List<LayeredSettings.Setting> settings) {
        return Json.object(json -> {
            for (var setting : settings) {
                json.writeObjectFieldStart(setting.key());
                json.writeStringField("value", setting.value());
                json.writeStringField("origin", setting.origin());
                json.writeEndObject();
            }
        });
    }
}
