package dev.parvi.image;

import java.io.IOException;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** The file system of the image in a local folder. */
record RootFolder(Path folder) {
    /** The time of all files, so that builds are reproducible. Java also refuses a cache if the times of its jars have changed. */
    static final Instant TIME = Instant.ofEpochSecond(1);

    static final String JAVA = "opt/java";
    static final String LIBRARIES = "opt/parvi/lib";
    static final String NATIVE = "opt/parvi/native";
    static final String OPTIONS = "opt/parvi/java.options";
    static final String CACHE = "opt/parvi/start.aot";
    static final String SAMPLES = "samples";
    static final String ENTITIES = "entities";

    private static final String COMMAND = "usr/local/bin/parvi";
    private static final String COMMAND_OPTIONS = "opt/parvi/command.options";
    private static final String SHEBANG = "dev.parvi.runtime.command.Shebang";
    private static final String SQLITE = "libsqlitejdbc.so";
    private static final String SNAPPY = "libsnappyjava.so";
    private static final String ZSTD = "libzstd-jni.so";
    private static final Pattern LIBRARY = Pattern.compile("(/\\S+) \\(0x");
    /** The folders that a node with any user id can write to. */
    private static final List<String> WRITABLE = List.of("data", "tmp");

    static RootFolder fresh(Path folder) throws IOException {
        delete(folder);
        Files.createDirectories(folder);
        return new RootFolder(folder);
    }

    Path java() {
        return folder.resolve(JAVA);
    }

    /** Adds the libraries of this machine that the native code so far needs, and the files to look up users and hosts. */
    void addSystem() throws IOException {
        var libraries = new TreeSet<String>();
        try (var files = Files.walk(folder)) {
            for (var file : files.filter(RootFolder::isNative).toList()) {
                var needed = LIBRARY.matcher(ProgramRuns.run("ldd", file.toString()));
                while (needed.find())
                    if (!needed.group(1).startsWith(folder.toString())) libraries.add(needed.group(1));
            }
        }
        for (var library : libraries) copy(Path.of(library), library.substring(1));

        write("etc/passwd", "parvi:x:" + ImageFile.USER + ":" + ImageFile.USER + "::/data:/none\n");
        write("etc/group", "parvi:x:" + ImageFile.USER + ":\n");
        // Without this file, /etc/hosts is only used if no name server responds.
        write("etc/nsswitch.conf", "hosts: files dns\n");
        for (var name : WRITABLE)
            Files.setPosixFilePermissions(
                    Files.createDirectories(folder.resolve(name)), PosixFilePermissions.fromString("rwxrwxrwx"));
    }

    void addNode(Distribution distribution, List<String> connectors) throws IOException {
        for (var library : distribution.libraries(connectors)) {
            copy(library, LIBRARIES + "/" + library.getFileName());
            addNativeCode(library);
        }
        for (var jar : distribution.samples()) addWithLibraries(jar, SAMPLES);
        for (var name : List.of("LICENSE", "bom.json"))
            copy(distribution.folder().resolve(name), "opt/parvi/" + name);
        write(OPTIONS, options("/"));
        // The command shares the memory of its container with a node, and its output may be an export.
        write(
                COMMAND_OPTIONS,
                options("/") + "-XX:MaxRAMPercentage=20\n-Xlog:disable\n-Xlog:all=warning:stderr\n-XX:AOTCache=/"
                        + CACHE + "\n" + SHEBANG + "\n");
        write(COMMAND, "#!/" + JAVA + "/bin/java @/" + COMMAND_OPTIONS + "\n");
        Files.setPosixFilePermissions(folder.resolve(COMMAND), PosixFilePermissions.fromString("rwxr-xr-x"));
    }

    void addEntities(List<Path> jars) throws IOException {
        Files.createDirectories(folder.resolve(ENTITIES));
        for (var jar : jars) {
            if (!Files.isReadable(jar)) throw new ImageFailure("Cannot read the jar " + jar + ".");
            addWithLibraries(jar, ENTITIES);
        }
    }

    /** Adds a jar and the libraries in {@code lib} beside it, which several jars may share. */
    private void addWithLibraries(Path jar, String to) throws IOException {
        copy(jar, to + "/" + jar.getFileName());
        var libraries = jar.resolveSibling("lib");
        if (!Files.isDirectory(libraries)) return;
        try (var files = Files.newDirectoryStream(libraries, "*.jar")) {
            for (var library : files) {
                var target = to + "/lib/" + library.getFileName();
                if (!Files.exists(folder.resolve(target))) copy(library, target);
            }
        }
    }

    /** Returns the options of java for an image that is mounted at {@code root}. */
    String options(String root) throws IOException {
        // Cached adapters are machine code for the processor of the build.
        try (var jars = Files.list(folder.resolve(LIBRARIES))) {
            var classPath = jars.sorted()
                    .map(jar -> root + LIBRARIES + "/" + jar.getFileName())
                    .collect(Collectors.joining(":"));
            return """
                    -XX:+UseCompactObjectHeaders
                    -XX:+UnlockDiagnosticVMOptions
                    -XX:-AOTAdapterCaching
                    -XX:MaxRAMPercentage=60
                    -XX:MaxGCPauseMillis=10
                    -XX:MaxTenuringThreshold=0
                    -XX:G1RSetUpdatingPauseTimePercent=90
                    -XX:FreqInlineSize=100
                    -XX:InlineSmallCode=800
                    -XX:Tier3DelayOn=2
                    -XX:Tier3DelayOff=1
                    --sun-misc-unsafe-memory-access=allow
                    --enable-native-access=ALL-UNNAMED
                    -Dorg.sqlite.lib.path=""" + root + NATIVE + codecOptions(root) + "\n-cp " + classPath + "\n";
        }
    }

    /** Sets the time of all files. */
    void setTimes() throws IOException {
        try (var files = Files.walk(folder)) {
            for (var file : files.toList())
                if (!Files.isSymbolicLink(file)) Files.setLastModifiedTime(file, FileTime.from(TIME));
        }
    }

    static void delete(Path folder) throws IOException {
        if (!Files.exists(folder)) return;
        try (var files = Files.walk(folder)) {
            for (var file : files.sorted(Comparator.reverseOrder()).toList()) Files.delete(file);
        }
    }

    private static boolean isNative(Path file) {
        return file.toString().endsWith(".so") || file.endsWith("bin/java");
    }

    /** These libraries would extract their native code to /tmp, where containers may not allow executable files. LZ4 has a fallback in Java. */
    private void addNativeCode(Path jar) throws IOException {
        var name = jar.getFileName().toString();
        var architecture = System.getProperty("os.arch", "");
        var machine = architecture.replace("amd64", "x86_64");
        if (name.startsWith("sqlite-jdbc-")) extract(jar, "org/sqlite/native/Linux/" + machine + "/" + SQLITE, SQLITE);
        if (name.startsWith("snappy-java-"))
            extract(jar, "org/xerial/snappy/native/Linux/" + machine + "/" + SNAPPY, SNAPPY);
        if (name.startsWith("zstd-jni-"))
            extract(jar, "linux/" + architecture + "/lib" + name.replace(".jar", ".so"), ZSTD);
    }

    private void extract(Path jar, String entry, String name) throws IOException {
        try (var files = FileSystems.newFileSystem(jar)) {
            copy(files.getPath(entry), NATIVE + "/" + name);
        }
    }

    /** An image without Kafka has no options for its codecs, because the user's code may bring its own. */
    private String codecOptions(String root) {
        return Files.exists(folder.resolve(NATIVE).resolve(ZSTD))
                ? "\n-Dorg.xerial.snappy.lib.path=" + root + NATIVE + "\n-DZstdNativePath=" + root + NATIVE + "/" + ZSTD
                : "";
    }

    private void copy(Path from, String to) throws IOException {
        Files.createDirectories(folder.resolve(to).getParent());
        Files.copy(from, folder.resolve(to));
    }

    private void write(String to, String text) throws IOException {
        Files.createDirectories(folder.resolve(to).getParent());
        Files.writeString(folder.resolve(to), text);
    }
}
