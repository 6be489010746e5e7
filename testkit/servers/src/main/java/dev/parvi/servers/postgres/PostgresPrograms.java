package dev.parvi.servers.postgres;

import static dev.parvi.servers.TestLimits.WAIT_MAX;

import dev.parvi.servers.UnixProcesses;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** Finds and runs the programs of PostgreSQL as Debian installs them. */
final class PostgresPrograms {
    /** Replaces Debian's folder. It must contain a folder for each version with a {@code bin} folder. */
    private static final String PROPERTY = "parvi.postgres.lib";

    private static final String SYSTEM_USER = "postgres";

    private final Path folder;

    private PostgresPrograms(Path folder) {
        this.folder = folder;
    }

    /** Returns the programs of the newest installed version. */
    static Optional<PostgresPrograms> find() {
        try (Stream<Path> versions = Files.list(installed())) {
            return versions.map(version -> version.resolve("bin"))
                    .filter(bin -> Files.isExecutable(bin.resolve("postgres")))
                    .max(Comparator.naturalOrder())
                    .map(PostgresPrograms::new);
        } catch (IOException none) {
            return Optional.empty();
        }
    }

    private static Path installed() {
        return Path.of(System.getProperty(PROPERTY, "/usr/lib/postgresql"));
    }

    static String missing() {
        if (!UnixProcesses.areSupported()) return "Linux or macOS, for a PostgreSQL server";
        return find().isPresent()
                ? ""
                : "PostgreSQL's server programs below " + installed() + "; Debian: apt install postgresql";
    }

    /** The server refuses to run as root, so its folder gets the owner that Debian has for PostgreSQL. */
    static void giveToServer(Path folder) throws IOException {
        if (!isRoot()) return;
        var users = folder.getFileSystem().getUserPrincipalLookupService();
        Files.setOwner(folder, users.lookupPrincipalByName(SYSTEM_USER));
    }

    /** Prepares a program that owns the files in the folder. On Linux, Ctrl-C in the terminal does not reach it. */
    ProcessBuilder asServer(Path workingIn, String program, List<String> arguments) {
        var command = new ArrayList<String>();
        if (isRoot())
            command.addAll(List.of("setpriv", "--reuid", SYSTEM_USER, "--regid", SYSTEM_USER, "--init-groups", "--"));
        command.add(folder.resolve(program).toString());
        command.addAll(arguments);
        return new ProcessBuilder(UnixProcesses.detached(command)).directory(workingIn.toFile());
    }

    ProcessBuilder asClient(String program, String... arguments) {
        var command = new ArrayList<>(List.of(folder.resolve(program).toString()));
        command.addAll(Arrays.asList(arguments));
        return new ProcessBuilder(command);
    }

    static Process begun(ProcessBuilder program) {
        try {
            return program.redirectErrorStream(true).start();
        } catch (IOException failure) {
            throw new PostgresServerFailure(program.command().get(0) + " cannot be run", failure);
        }
    }

    /** Returns the exit code. Throws an exception if the process takes too long. */
    static int ended(Process process) {
        try {
            if (process.waitFor(WAIT_MAX.toSeconds(), TimeUnit.SECONDS)) return process.exitValue();
            throw new PostgresServerFailure("process " + process.pid() + " has not ended within " + WAIT_MAX);
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            throw new PostgresServerFailure("interrupted while a process ended", interrupted);
        }
    }

    private static boolean isRoot() {
        return "root".equals(System.getProperty("user.name"));
    }
}
