package dev.parvi.protobuf.classes;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Set;

/**
 * Runs {@link ProjectClasses} for a build tool, with the libraries of the project on its class path. Prints the mistakes, and then ends with
 * exit code 1.
 *
 * <p>The arguments are the folders of classes, and options: {@code --to=FOLDER} receives {@code META-INF/services}, {@code --lock=FOLDER} has
 * the {@code .proto} files with their lock files, and {@code --check=false} allows classes that a node cannot load.
 */
public final class ClassesCommand {
    private static final Set<String> OPTIONS = Set.of("--to", "--lock", "--check");
    private static final String USAGE = "Usage: --to=FOLDER [--lock=FOLDER] [--check=true|false] FOLDER...";

    private ClassesCommand() {}

    public static void main(String[] arguments) throws IOException {
        var mistakes = run(List.of(arguments), ClassesCommand.class.getClassLoader());
        mistakes.forEach(System.err::println);
        if (!mistakes.isEmpty()) System.exit(1);
    }

    static List<String> run(List<String> arguments, ClassLoader libraries) throws IOException {
        var options = new HashMap<String, String>();
        var folders = new ArrayList<Path>();
        for (var argument : arguments) {
            var option = argument.split("=", 2);
            if (!argument.startsWith("--")) folders.add(Path.of(argument));
            else if (option.length == 2 && OPTIONS.contains(option[0])) options.put(option[0], option[1]);
            else return List.of("The option " + argument + " is unknown. " + USAGE);
        }
        var to = options.get("--to");
        var lock = options.get("--lock");
        var check = options.getOrDefault("--check", "true");
        if (to == null || folders.isEmpty()) return List.of(USAGE);
        if (!check.matches("true|false"))
            return List.of(ProjectClasses.CHECK + " must be true or false, but is \"" + check + "\".");

        var classes = new ProjectClasses(folders, libraries);
        var mistakes = check.equals("true") ? classes.mistakes() : List.<String>of();
        if (!mistakes.isEmpty()) return mistakes;
        classes.warnings().forEach(System.err::println);
        classes.list(Path.of(to));
        return lock == null ? List.of() : classes.lock(Path.of(lock), check.equals("false"));
    }
}
