package dev.parvi.persistence.cassandra.server;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/** The log of a server since its last start. */
final class ServerLog {
    private static final int TAIL_LINES = 60;

    private final Path file;
    private final long start;

    private ServerLog(Path file, long start) {
        this.file = file;
        this.start = start;
    }

    /** Returns the log from its current end on. */
    static ServerLog from(Path file) throws IOException {
        return new ServerLog(file, Files.exists(file) ? Files.size(file) : 0);
    }

    /** Returns a logback configuration that writes each line at once. Cassandra logs new members of the ring only at DEBUG. */
    static String logback(Path file) {
        return """
                <configuration>
                  <appender name="file" class="ch.qos.logback.core.FileAppender">
                    <file>FILE</file>
                    <encoder>
                      <pattern>%d{HH:mm:ss.SSS} %-5level %logger{20} %msg%n</pattern>
                    </encoder>
                  </appender>
                  <logger name="org.apache.cassandra.service.StorageService" level="DEBUG"/>
                  <root level="INFO">
                    <appender-ref ref="file"/>
                  </root>
                </configuration>
                """.replace("FILE", file.toString());
    }

    boolean contains(String text) {
        return lines().stream().anyMatch(line -> line.contains(text));
    }

    /** Returns the last error. */
    Optional<String> lastError() {
        return lines().stream()
                .filter(line -> line.contains(" ERROR ") || line.startsWith("Error") || line.startsWith("Caused by"))
                .reduce((first, second) -> second)
                .map(String::strip);
    }

    String tail() {
        var lines = lines();
        return String.join("\n", lines.subList(Math.max(0, lines.size() - TAIL_LINES), lines.size()));
    }

    private List<String> lines() {
        try (var in = new RandomAccessFile(file.toFile(), "r")) {
            var bytes = new byte[(int) Math.max(0, in.length() - start)];
            in.seek(start);
            in.readFully(bytes);
            return new String(bytes, StandardCharsets.UTF_8).lines().toList();
        } catch (IOException e) {
            return List.of();
        }
    }
}
