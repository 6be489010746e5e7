package dev.parvi.checks;

import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaModifier;
import dev.parvi.entity.KeyTimes;
import dev.parvi.persistence.EventStore;
import japicmp.cmp.JApiCmpArchive;
import japicmp.cmp.JarArchiveComparator;
import japicmp.cmp.JarArchiveComparatorOptions;
import japicmp.cmp.JarArchiveComparatorOptions.OverrideCompatibilityChange;
import japicmp.config.Options;
import japicmp.model.JApiChangeStatus;
import japicmp.model.JApiClass;
import japicmp.model.JApiCompatibilityChangeType;
import japicmp.model.JApiMethod;
import japicmp.model.JApiSemanticVersionLevel;
import japicmp.output.stdout.StdoutOutputGenerator;
import java.io.IOException;
import java.lang.reflect.Method;
import java.lang.reflect.Type;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.jar.JarEntry;
import java.util.jar.JarFile;
import java.util.jar.JarOutputStream;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Compares the public classes with those of the last release, using japicmp. CONTRIBUTING.md describes how to renew the baseline. */
@Tag("unit")
class PublicApiTest {
    private static final Repository REPOSITORY = Repository.ofThisBuild();
    private static final Path RELEASED = Path.of("src", "test", "resources", "public-api.jar");
    private static final Path CURRENT = Path.of("target", "public-api.jar");

    /** Patterns of the classes that the manual offers, with the types in their signatures. Each includes the nested classes. */
    private static final List<String> OFFERED = List.of(
            "entity.*",
            "process.*",
            "client.*",
            "node.*",
            "spring.*",
            "testkit.*",
            "testkit.cluster.*",
            "testkit.history.*",
            "testkit.cassandra.Cassandra",
            "persistence.cassandra.server.CassandraOptions",
            "persistence.cassandra.server.CassandraServers",
            "persistence.pekkojournal.JournalMapping",
            "persistence.pekkojournal.JournalEvent",
            "persistence.pekkojournal.JournalSnapshot",
            "kafka.RecordHandler",
            "runtime.command.Parvi",
            // The builds of users run the generator, and their generated code links against the options.
            "protobuf.EntityGenerator",
            "protobuf.OptionsProto",
            // The types of the feed. The rest of the store is internal.
            "persistence.EventStore$Slices",
            "persistence.EventStore$FeedPage",
            "persistence.EventStore$StoredEvent",
            "persistence.EventStore$LostCursor",
            "persistence.DamagedRecord");

    /** The offered top-level classes that are newer than the baseline. */
    private static final List<String> ADDED = List.of(
            "client.Batch", "entity.NoteEffect", "entity.Times", "process.Secret", "process.Steps", "process.StepSpec");

    /** The members of the baseline that the manual does not show and that are deleted, in the notation of japicmp. */
    private static final List<String> REMOVED = List.of(
            "dev.parvi.entity.EntityCommand#MADE_KEY_PREFIX",
            "dev.parvi.entity.EntityCommand#EntityCommand(dev.parvi.entity.EntityType,java.lang.String,"
                    + "dev.parvi.entity.EntityType$Method,com.google.protobuf.Message,java.lang.String,boolean,long,"
                    + "java.time.Instant,java.lang.String,java.lang.String,java.time.Instant,dev.parvi.entity.Origin,"
                    + "java.time.Instant,java.util.List,java.lang.String)");

    /** Classes of the engine that generated code extends. They are compared, but the Javadoc hides them. */
    private static final List<String> RELEASED_ENGINE = List.of("process.ProcessEntity");

    /**
     * Classes in offered packages that are public only for other packages of Parvi. They are not compared, and the Javadoc hides them. Those in
     * {@code entity} stay because a move needs a cycle of packages, or breaks a signature of {@code EntityCommand}.
     */
    private static final List<String> INTERNAL = List.of(
            "entity.CommandPipeline",
            "entity.ErasedReply",
            "entity.InnerQueries",
            "entity.JsonCheck",
            "entity.KeySpelling",
            "entity.KeyTimes",
            "entity.MessageBytes",
            "entity.Alarms",
            "entity.Origin",
            "entity.OutcomeKinds",
            "entity.OutcomeRecords",
            "entity.OwnEvents",
            "entity.UnknownEnumValue",
            "process.StepSpec$Parts",
            "spring.StoppedApplication");

    private static final Predicate<String> IS_OFFERED =
            anyOf(OFFERED).and(anyOf(INTERNAL).negate());

    @BeforeAll
    static void packCurrentClasses() throws IOException {
        pack(ProductClasses.ALL, CURRENT);
    }

    @Test
    void the_api_is_source_and_binary_compatible_with_the_last_release() {
        assertThat(breaks(RELEASED, CURRENT)).isEmpty();
    }

    /** This includes what is newer than the baseline. */
    @Test
    void all_offered_classes_exist() {
        var names = ProductClasses.ALL.stream()
                .filter(PublicApiTest::isVisible)
                .map(JavaClass::getName)
                .toList();
        assertThat(OFFERED).allMatch(pattern -> names.stream().anyMatch(matcher(pattern)));
    }

    /** Move a new class of the engine to an internal package. List a new class for applications in {@link #ADDED}. */
    @Test
    void no_class_is_offered_by_accident() throws IOException {
        try (var released = new JarFile(RELEASED.toFile())) {
            assertThat(visible(IS_OFFERED)
                            .filter(type ->
                                    type.isTopLevelClass() && sourceOf(type).isPresent())
                            .filter(type -> released.getEntry(pathOf(type, ".class")) == null)
                            .map(type -> type.getName().substring("dev.parvi.".length())))
                    .containsExactlyInAnyOrderElementsOf(ADDED);
        }
    }

    /** Each nested class needs its own tag: javadoc lists it even if the enclosing class is hidden. */
    @Test
    void the_javadoc_hides_exactly_the_classes_of_the_engine() {
        assertThat(visible(anyOf(OFFERED)).filter(PublicApiTest::isHidden))
                .containsExactlyInAnyOrderElementsOf(
                        visible(anyOf(INTERNAL).or(anyOf(RELEASED_ENGINE))).toList());
    }

    @Test
    void the_javadoc_includes_the_files_of_all_offered_classes() {
        var included = Pattern.compile("<sourceFileInclude>dev/parvi/(.+)\\.java<")
                .matcher(REPOSITORY.file("pom.xml").text())
                .results()
                .map(match -> match.group(1).replace('/', '.'));
        assertThat(included)
                .hasSameElementsAs(OFFERED.stream()
                        .map(pattern -> pattern.replaceFirst("\\$.*", ""))
                        .toList());
    }

    /** The store is not compared as a whole. A method that it inherits links like one that it declares. */
    @Test
    void the_store_has_the_feed_of_the_last_release() {
        assertThat(EventStore.class.getMethods())
                .extracting(PublicApiTest::signature)
                .contains(
                        "CompletableFuture<EventStore$FeedPage> feed(EventStore$Slices, String, String, int)",
                        "CompletableFuture<String> feedEnd()");
    }

    /** The class is internal, but generated clients of released versions call this method. */
    @Test
    void generated_clients_of_the_last_release_can_make_keys() {
        assertThat(KeyTimes.class.getMethods())
                .extracting(PublicApiTest::signature)
                .contains("String newKey(Instant)");
    }

    @Test
    void removed_classes_are_detected() throws IOException {
        var broken = Path.of("target", "broken-api.jar");
        pack(ProductClasses.ALL.getPackage("dev.parvi.client").getClasses(), broken);
        assertThat(breaks(RELEASED, broken)).containsPattern("REMOVED CLASS: .* dev.parvi.entity.Entity ");
    }

    private static Stream<JavaClass> visible(Predicate<String> byName) {
        return ProductClasses.ALL.stream().filter(type -> byName.test(type.getName()) && isVisible(type));
    }

    private static String pathOf(JavaClass type, String extension) {
        return type.getName().replace('.', '/') + extension;
    }

    /** Returns nothing for generated classes and classes of tests. */
    private static Optional<SourceFile> sourceOf(JavaClass type) {
        var path = "/src/main/java/" + pathOf(type, "").replaceFirst("\\$.*", "") + ".java";
        return REPOSITORY.files().stream()
                .filter(file -> file.path().endsWith(path))
                .findFirst();
    }

    /** Returns whether the comment of the class has the tag {@code hidden}. */
    private static boolean isHidden(JavaClass type) {
        var declaration = Pattern.compile(
                "@hidden[^*]*\\*/[\\w\\s@]*\\b(class|enum|interface|record) " + type.getSimpleName() + "\\b");
        return sourceOf(type)
                .filter(file -> declaration.matcher(file.text()).find())
                .isPresent();
    }

    private static Predicate<String> anyOf(List<String> patterns) {
        return patterns.stream()
                .map(PublicApiTest::matcher)
                .reduce(Predicate::or)
                .orElseThrow();
    }

    private static Predicate<String> matcher(String pattern) {
        var name = Pattern.quote("dev.parvi." + pattern).replace("*", "\\E\\w+\\Q");
        return Pattern.compile(name + "(\\$.+)?").asMatchPredicate();
    }

    /** Returns the signature without the names of packages. */
    private static String signature(Method method) {
        var parameters = Stream.of(method.getGenericParameterTypes())
                .map(Type::getTypeName)
                .collect(Collectors.joining(", ", "(", ")"));
        var result = method.getGenericReturnType().getTypeName();
        return (result + " " + method.getName() + parameters).replaceAll("\\w+\\.", "");
    }

    /** Returns japicmp's report of the incompatible classes, or an empty string. */
    private static String breaks(Path before, Path after) {
        var options = Options.newDefault();
        options.setOutputOnlyModifications(true);
        REMOVED.forEach(member -> options.addExcludeFromArgument(Optional.of(member), false));
        // Applications provide Spring, so it is not on this class path.
        options.addIgnoreMissingClassRegularExpression("org\\.springframework\\..*");
        var comparison = JarArchiveComparatorOptions.of(options);
        // Existing implementations override the new default.
        comparison.addOverrideCompatibilityChange(new OverrideCompatibilityChange(
                JApiCompatibilityChangeType.METHOD_ABSTRACT_NOW_DEFAULT, true, true, JApiSemanticVersionLevel.MINOR));
        var classes = new ArrayList<>(new JarArchiveComparator(comparison)
                .compare(new JApiCmpArchive(before.toFile(), "before"), new JApiCmpArchive(after.toFile(), "after")));
        classes.removeIf(type -> type.isSourceCompatible() && type.isBinaryCompatible());
        classes.removeIf(PublicApiTest::onlyAddsElementsWithDefaults);
        return classes.isEmpty() ? "" : new StdoutOutputGenerator(options, classes).generate();
    }

    /** japicmp takes a new element of an annotation for an abstract method, although existing uses get its default. */
    private static boolean onlyAddsElementsWithDefaults(JApiClass type) {
        var broken = type.getMethods().stream()
                .filter(method -> !method.isSourceCompatible() || !method.isBinaryCompatible())
                .toList();
        return !broken.isEmpty()
                && type.getFields().isEmpty()
                && type.getModifiers().stream().noneMatch(each -> each.getChangeStatus() == JApiChangeStatus.MODIFIED)
                && broken.stream().allMatch(PublicApiTest::isNewWithDefault);
    }

    private static boolean isNewWithDefault(JApiMethod method) {
        if (method.getChangeStatus() != JApiChangeStatus.NEW) return false;
        return method.getNewMethod().get().getMethodInfo().getAttribute("AnnotationDefault") != null;
    }

    private static void pack(Iterable<JavaClass> classes, Path file) throws IOException {
        try (var jar = new JarOutputStream(Files.newOutputStream(file))) {
            for (var type : classes) {
                if (!IS_OFFERED.test(type.getName()) || !isVisible(type)) continue;
                jar.putNextEntry(new JarEntry(pathOf(type, ".class")));
                try (var bytes = type.getSource().orElseThrow().getUri().toURL().openStream()) {
                    bytes.transferTo(jar);
                }
            }
        }
    }

    private static boolean isVisible(JavaClass type) {
        var modifiers = type.getModifiers();
        return (modifiers.contains(JavaModifier.PUBLIC) || modifiers.contains(JavaModifier.PROTECTED))
                && type.getEnclosingClass().map(PublicApiTest::isVisible).orElse(true);
    }
}
