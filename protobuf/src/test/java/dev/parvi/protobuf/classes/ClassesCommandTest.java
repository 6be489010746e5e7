package dev.parvi.protobuf.classes;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ClassesCommandTest {
    private static final String ENTITIES = "META-INF/services/dev.parvi.entity.Entity";
    private static final String CONSUMERS = "META-INF/services/dev.parvi.entity.EventConsumer";

    /** The base classes, which are in modules that depend on this one. */
    @TempDir
    static Path library = Path.of("");

    @TempDir
    Path project = Path.of("");

    private Path classes = Path.of("");

    @BeforeAll
    static void compileLibrary() throws IOException {
        compile(
                library,
                "package dev.parvi.entity; public abstract class Entity {}",
                "package dev.parvi.entity; public interface Settings {}",
                "package dev.parvi.entity; public abstract class EventConsumer { public String name() { return \"\"; } }",
                "package kotlin; import java.lang.annotation.*; @Retention(RetentionPolicy.RUNTIME) public @interface Metadata {}",
                "package dev.parvi.kafka; public interface RecordHandler {}",
                "public abstract class ItemEntity extends dev.parvi.entity.Entity {}",
                "public class Bought extends ItemEntity {}",
                "public abstract class CarConsumer extends dev.parvi.entity.EventConsumer { private static final boolean HAS_RETENTION = true; }",
                "public abstract class ItemConsumer extends dev.parvi.entity.EventConsumer {"
                        + " private static final String PROTO_FILE = \"item.proto\"; }");
    }

    @Test
    void the_classes_that_a_node_can_create_are_listed() throws IOException {
        build(
                "public class Item extends ItemEntity {}",
                "public abstract class Draft extends ItemEntity {}",
                "public class Outer { public static class Nested extends ItemEntity {} }",
                "public class Mail extends ItemConsumer { public Mail(dev.parvi.entity.Settings settings) {} }",
                "public record Orders() implements dev.parvi.kafka.RecordHandler {}",
                "public class Other {}");

        assertThat(run()).isEmpty();
        assertThat(classes.resolve(ENTITIES)).hasContent("shop.Item\nshop.Outer$Nested");
        assertThat(classes.resolve(CONSUMERS)).hasContent("shop.Mail");
        assertThat(classes.resolve("META-INF/services/dev.parvi.kafka.RecordHandler"))
                .hasContent("shop.Orders");
    }

    @Test
    void a_consumer_that_would_miss_removed_events_is_named() throws IOException {
        build(
                "public class Report extends CarConsumer {}",
                "public class Tracker extends CarConsumer { protected void startedFromState(Object context) {} }",
                "public class Mail extends ItemConsumer {}");
        assertThat(new ProjectClasses(
                                List.of(classes),
                                new URLClassLoader(new URL[] {library.toUri().toURL()}, null))
                        .warnings())
                .singleElement()
                .asString()
                .startsWith("[WARNING] shop.Report ")
                .contains("startedFromState");
    }

    @Test
    void a_listed_class_of_a_library_stays_and_one_that_is_gone_does_not() throws IOException {
        build("public abstract class Item extends ItemEntity {}");
        Files.createDirectories(classes.resolve(ENTITIES).resolveSibling(""));
        Files.writeString(classes.resolve(ENTITIES), "shop.Bought # by hand\n\nshop.Gone\nshop.Item\n");
        Files.writeString(classes.resolve(CONSUMERS), "shop.Gone\n");

        assertThat(run()).isEmpty();
        assertThat(classes.resolve(ENTITIES)).hasContent("shop.Bought");
        assertThat(classes.resolve(CONSUMERS)).doesNotExist();
    }

    @Test
    void a_class_that_would_never_run_is_named_with_its_cure() throws IOException {
        build(
                "class Hidden extends ItemEntity {}",
                "public class Audit extends ItemConsumer { public static int limit; public Audit(String url) {} }",
                "public class Outer { int limit = Audit.limit; public class Inner extends ItemConsumer {} }",
                "public class Single implements dev.parvi.kafka.RecordHandler {"
                        + " public static final Single INSTANCE = new Single(); private Single() {} }");

        assertThat(run())
                .satisfiesExactly(
                        line -> assertThat(line).startsWith("shop.Hidden ").contains("load: make it public. "),
                        line -> assertThat(line).startsWith("shop.Audit ").contains("only parameter is Settings"),
                        line -> assertThat(line).startsWith("shop.Outer$Inner ").contains("static nested class"),
                        line -> assertThat(line).startsWith("shop.Single ").contains("a public constructor"),
                        line -> assertThat(line).contains("<parvi.check-classes>false</parvi.check-classes>"));
        assertThat(run("--check=false")).isEmpty();
        assertThat(run("--check=no")).containsExactly("parvi.check-classes must be true or false, but is \"no\".");
    }

    @Test
    void a_call_of_its_methods_excuses_neither_a_class_with_two_constructors_nor_an_object_of_kotlin()
            throws IOException {
        build("""
                public class Audit extends ItemConsumer {
                    public Audit(String url, int limit) {}
                    public Audit(String url) { this(url, 1); }
                    static void log() {}
                }""", """
                @kotlin.Metadata public final class Mails extends ItemConsumer {
                    public static final Mails INSTANCE = new Mails();
                    private Mails() {}
                }""", "public class Other { void use() { Audit.log(); Mails.INSTANCE.name(); } }");

        assertThat(run())
                .satisfiesExactly(
                        line -> assertThat(line).startsWith("shop.Audit ").contains("only parameter is Settings"),
                        line -> assertThat(line).startsWith("shop.Mails ").contains("a class instead of an object"),
                        line -> assertThat(line).contains("parvi.check-classes"));
    }

    @Test
    void a_class_that_other_code_of_the_project_uses_is_no_mistake() throws IOException {
        build(
                "class Helped extends ItemConsumer {}",
                "public class Mail extends Helped {}",
                "public class ForOtherModules extends ItemConsumer { protected ForOtherModules(int size) {} }",
                "public class Wrapped extends ItemConsumer { public Wrapped(String url) {} }",
                "class Referenced extends ItemConsumer {}",
                "public class Made extends ItemConsumer { private Made() {} static Made of() { return new Made(); } }",
                """
                public class Wrapper extends ItemConsumer {
                    java.util.function.Supplier<Object> referenced = Referenced::new;
                    Object[] others = {new Wrapped(""), Made.of(), new ItemConsumer() {}};
                }""");

        assertThat(run()).isEmpty();
        assertThat(classes.resolve(CONSUMERS)).hasContent("shop.Mail\nshop.Wrapper");
    }

    @Test
    void a_lock_file_gets_the_names_of_the_consumers_of_its_proto_file() throws IOException {
        var lock = Files.createFile(project.resolve("item.proto.lock"));
        var other = Files.createFile(project.resolve("order.proto.lock"));
        build(
                "public class Outer { public static class StockMails extends ItemConsumer {} }",
                named("Audit", "\"log\""),
                named("Bills", "\"in\" + \"voices\""),
                named("Computed", "System.getenv(\"NAME\")"),
                "public class Passed extends ItemConsumer { public Passed(int size) {} }");

        assertThat(run("--check=false")).isEmpty();
        assertThat(lock).content().endsWith("""
                consumers { name: "invoices" class_name: "shop.Bills" }
                consumers { name: "log" class_name: "shop.Audit" }
                consumers { name: "passed" class_name: "shop.Passed" }
                consumers { name: "stock-mails" class_name: "shop.Outer.StockMails" }
                """);
        assertThat(other).isEmptyFile();
    }

    @Test
    void a_locked_consumer_must_keep_its_name() throws IOException {
        var lock = Files.createFile(project.resolve("item.proto.lock"));
        build("public class StockMails extends ItemConsumer {}");
        run();
        var released = Files.readString(lock);

        build("public class Mails extends ItemConsumer {}");
        assertThat(run())
                .singleElement()
                .asString()
                .startsWith("item.proto.lock has the consumer \"stock-mails\" of shop.StockMails, but");
        assertThat(lock).hasContent(released);

        build(named("Mails", "\"stock-mails\""));
        assertThat(run()).isEmpty();
        assertThat(lock).hasContent(released.replace("shop.StockMails", "shop.Mails"));
    }

    private static String named(String className, String name) {
        return "public class " + className + " extends ItemConsumer { public String name() { return " + name + "; } }";
    }

    private void build(String... sources) throws IOException {
        classes = Files.createTempDirectory(project, "classes");
        compile(classes, sources);
    }

    private List<String> run(String... options) throws IOException {
        var arguments = new ArrayList<>(List.of("--to=" + classes, "--lock=" + project, classes.toString()));
        arguments.addAll(List.of(options));
        try (var libraries = new URLClassLoader(new URL[] {library.toUri().toURL()}, null)) {
            return ClassesCommand.run(arguments, libraries);
        }
    }

    private static void compile(Path to, String... sources) throws IOException {
        var arguments = new ArrayList<>(List.of("-proc:none", "-d", to.toString(), "-cp", library.toString()));
        for (var source : sources) {
            var name = source.replaceFirst("(?s).*?(?:class|interface|record) (\\w+).*", "$1");
            var text = source.startsWith("package") ? source : "package shop; " + source;
            arguments.add(Files.writeString(to.resolve(name + ".java"), text).toString());
        }
        assertThat(ToolProvider.getSystemJavaCompiler().run(null, null, null, arguments.toArray(String[]::new)))
                .isZero();
    }
}
