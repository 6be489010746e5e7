package com.example.shop;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import javax.tools.ToolProvider;

/** The jars of the shop. */
final class Releases {
    static final Path SECOND = Path.of("target", "shop.jar").toAbsolutePath();

    private Releases() {}

    /** Builds the release whose checkout has no fraud check. */
    static Path first(Path folder) throws IOException {
        return without("if \\(process\\.isAfter.*", folder.resolve("first.jar"));
    }

    static Path withoutMarker(Path folder) throws IOException {
        return without("if \\(process\\.isAfter\\(\"fraud-check\"\\)\\)", folder.resolve("careless.jar"));
    }

    private static Path without(String pattern, Path jar) throws IOException {
        var code = Files.readString(Path.of("src/main/java/com/example/shop/Checkout.java"));
        assertThat(code).containsPattern(pattern);
        var source = Files.writeString(jar.resolveSibling("Checkout.java"), code.replaceFirst(pattern, ""));
        assertThat(ToolProvider.getSystemJavaCompiler().run(null, null, null, "-proc:none", source.toString()))
                .isZero();
        Files.copy(SECOND, jar);
        try (var files = FileSystems.newFileSystem(jar)) {
            Files.copy(
                    jar.resolveSibling("Checkout.class"),
                    files.getPath("BOOT-INF/classes/com/example/shop/Checkout.class"),
                    StandardCopyOption.REPLACE_EXISTING);
        }
        return jar;
    }
}
