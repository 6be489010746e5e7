package dev.parvi.docs;

import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import java.io.IOException;
import java.lang.reflect.Executable;
import java.lang.reflect.Modifier;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * Compares the public packages with {@code public-api.txt}, which lists what the last release offered, a type or member a line. Each run
 * writes the current list to {@code target/public-api.txt}: a release copies it.
 */
class PublicApiTest {
    private static final Set<String> PACKAGES =
            Set.of("dev.parvi.entity", "dev.parvi.client", "dev.parvi.testkit", "dev.parvi.testkit.cluster");

    /** Not every JDK writes these, and callers do not depend on them. */
    private static final Pattern IRRELEVANT = Pattern.compile("\\b(?:non-sealed|sealed|synchronized) ");

    private final List<String> released = Files.readAllLines(Path.of("src", "test", "resources", "public-api.txt"));

    PublicApiTest() throws IOException {}

    @Test
    void the_released_api_still_exists() throws IOException {
        var current = signatures();
        Files.write(Path.of("target", "public-api.txt"), current);
        assertThat(current).as("public types and members").containsAll(released);
    }

    @Test
    void implementations_of_released_types_need_no_new_method() {
        var needed = types().filter(type -> !type.isAnnotation() && !type.isSealed())
                .filter(type -> released.contains(signature(type.toGenericString())))
                .flatMap(type -> Stream.of(type.getDeclaredMethods()))
                .filter(method -> Modifier.isAbstract(method.getModifiers()) && isOffered(method.getModifiers()))
                .map(method -> signature(method.toGenericString()));
        assertThat(needed).as("abstract methods").isNotEmpty().isSubsetOf(released);
    }

    private static List<String> signatures() {
        return types().flatMap(PublicApiTest::signatures).sorted().toList();
    }

    private static Stream<Class<?>> types() {
        return new ClassFileImporter()
                .importPackages(PACKAGES).stream()
                        .filter(type -> PACKAGES.contains(type.getPackageName()))
                        .<Class<?>>map(JavaClass::reflect)
                        .filter(PublicApiTest::isOffered);
    }

    private static Stream<String> signatures(Class<?> type) {
        var fields = Stream.of(type.getDeclaredFields())
                .filter(field -> isOffered(field.getModifiers()))
                .map(field -> field.toGenericString());
        var executables = Stream.<Executable[]>of(type.getDeclaredConstructors(), type.getDeclaredMethods())
                .flatMap(Arrays::stream)
                .filter(member -> isOffered(member.getModifiers()) && !member.isSynthetic())
                .map(member -> member.toGenericString());
        return Stream.of(Stream.of(type.toGenericString()), fields, executables)
                .flatMap(each -> each)
                .map(PublicApiTest::signature);
    }

    private static String signature(String text) {
        return IRRELEVANT.matcher(text).replaceAll("");
    }

    private static boolean isOffered(Class<?> type) {
        var outer = type.getEnclosingClass();
        return isOffered(type.getModifiers()) && !type.isAnonymousClass() && (outer == null || isOffered(outer));
    }

    private static boolean isOffered(int modifiers) {
        return Modifier.isPublic(modifiers) || Modifier.isProtected(modifiers);
    }
}
