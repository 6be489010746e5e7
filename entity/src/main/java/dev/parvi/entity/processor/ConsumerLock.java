package dev.parvi.entity.processor;

import com.sun.source.tree.IdentifierTree;
import com.sun.source.tree.LiteralTree;
import com.sun.source.tree.ReturnTree;
import com.sun.source.util.Trees;
import dev.parvi.protobuf.ConsumerNames;
import dev.parvi.protobuf.LockText;
import dev.parvi.protobuf.LockedConsumer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import javax.annotation.processing.Generated;
import javax.annotation.processing.ProcessingEnvironment;
import javax.lang.model.element.ExecutableElement;
import javax.lang.model.element.TypeElement;
import javax.lang.model.element.VariableElement;
import javax.lang.model.type.DeclaredType;
import javax.lang.model.util.ElementFilter;
import javax.tools.Diagnostic;

/**
 * Adds the names of consumers to the lock files of their {@code .proto} files, and fails the build if one has disappeared. A name that code computes
 * is not known before it runs; only the check at the start of a node covers it.
 */
final class ConsumerLock {
    private final ProcessingEnvironment compiler;
    private final Path folder;

    /** By lock file and name. */
    private final Map<Path, Map<String, LockedConsumer>> found = new HashMap<>();

    /** The compiled classes whose names are known. */
    private final Set<String> named = new HashSet<>();

    /** The lock files with a consumer that may have any name. */
    private final Set<Path> withUnknownName = new HashSet<>();

    /** @param folder the folder of the {@code .proto} files */
    ConsumerLock(ProcessingEnvironment compiler, Path folder) {
        this.compiler = compiler;
        this.folder = folder;
    }

    void add(TypeElement consumer) {
        var file = hierarchy(consumer)
                .flatMap(type -> Stream.ofNullable(type.getAnnotation(Generated.class)))
                .findFirst();
        var name = nameOf(consumer);
        if (file.isEmpty()) return;
        var lock = folder.resolve(file.get().comments() + ".lock");
        if (name.isEmpty()) {
            withUnknownName.add(lock);
            return;
        }
        var className = consumer.getQualifiedName().toString();
        named.add(className);
        found.computeIfAbsent(lock, first -> new TreeMap<>())
                .put(
                        name.get(),
                        LockedConsumer.newBuilder()
                                .setName(name.get())
                                .setClassName(className)
                                .build());
    }

    /** Compares all lock files with the consumers that were added, and updates those without a missing one. */
    void check() {
        if (!Files.isDirectory(folder)) return;
        try (var files = Files.walk(folder)) {
            for (var lock : files.filter(file -> file.toString().endsWith(".proto.lock"))
                    .sorted()
                    .toList()) check(lock);
        } catch (IOException | IllegalArgumentException failure) {
            fail("The lock file cannot be used: " + failure.getMessage());
        }
    }

    private void check(Path lock) throws IOException {
        var locked = LockText.parse(lock, Files.readString(lock));
        var consumers = new TreeMap<>(found.getOrDefault(lock, Map.of()));
        var missing = locked.getConsumersList().stream()
                .filter(each -> !consumers.containsKey(each.getName()) && !mayKeepItsName(each))
                .filter(each -> !withUnknownName.contains(lock))
                .toList();
        missing.forEach(each -> fail(folder.relativize(lock) + " has the consumer \"" + each.getName() + "\" of "
                + each.getClassName() + ", but this release does not. If it was renamed, write"
                + " @Override public String name() { return \"" + each.getName() + "\"; } in its class."
                + " If it was removed, delete its line, and add " + each.getName()
                + " to parvi.node.removed-consumers"));
        locked.getConsumersList().forEach(each -> consumers.putIfAbsent(each.getName(), each));
        var merged = List.copyOf(consumers.values());
        if (missing.isEmpty() && !merged.equals(locked.getConsumersList()))
            Files.writeString(
                    lock,
                    LockText.of(locked.toBuilder()
                            .clearConsumers()
                            .addAllConsumers(merged)
                            .build()));
    }

    private boolean mayKeepItsName(LockedConsumer locked) {
        return !named.contains(locked.getClassName())
                && compiler.getElementUtils().getTypeElement(locked.getClassName()) != null;
    }

    private Optional<String> nameOf(TypeElement consumer) {
        var overridden = hierarchy(consumer)
                .takeWhile(type -> !type.getQualifiedName().contentEquals(EntityProcessor.CONSUMER))
                .flatMap(type -> ElementFilter.methodsIn(type.getEnclosedElements()).stream())
                .filter(method -> method.getSimpleName().contentEquals("name")
                        && method.getParameters().isEmpty())
                .findFirst();
        return overridden.isPresent()
                ? constantOf(overridden.get())
                : Optional.of(ConsumerNames.ofClass(consumer.getSimpleName().toString()));
    }

    /** Returns the result of a method that only returns a literal, or a constant of its class. */
    private Optional<String> constantOf(ExecutableElement method) {
        var tree = trees().map(trees -> trees.getTree(method)).orElse(null);
        if (tree == null
                || tree.getBody() == null
                || tree.getBody().getStatements().size() != 1
                || !(tree.getBody().getStatements().get(0) instanceof ReturnTree statement)) return Optional.empty();
        if (statement.getExpression() instanceof LiteralTree literal)
            return Optional.ofNullable(literal.getValue()).map(Object::toString);
        var owner = Objects.requireNonNull(method.getEnclosingElement());
        return ElementFilter.fieldsIn(owner.getEnclosedElements()).stream()
                .filter(field -> statement.getExpression() instanceof IdentifierTree identifier
                        && field.getSimpleName().contentEquals(identifier.getName()))
                .findFirst()
                .map(VariableElement::getConstantValue)
                .map(Object::toString);
    }

    /** Only javac shows the bodies of methods, and only if no build tool has wrapped its environment. */
    private Optional<Trees> trees() {
        try {
            return Optional.of(Trees.instance(compiler));
        } catch (IllegalArgumentException otherCompiler) {
            return Optional.empty();
        }
    }

    private static Stream<TypeElement> hierarchy(TypeElement type) {
        return type.getSuperclass() instanceof DeclaredType parent && parent.asElement() instanceof TypeElement next
                ? Stream.concat(Stream.of(type), hierarchy(next))
                : Stream.of(type);
    }

    private void fail(String sentence) {
        compiler.getMessager().printMessage(Diagnostic.Kind.ERROR, sentence);
    }
}
