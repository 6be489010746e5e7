package dev.parvi.http.validation;

import build.buf.protovalidate.Config;
import build.buf.protovalidate.Validator;
import build.buf.protovalidate.ValidatorFactory;
import build.buf.protovalidate.exceptions.CompilationException;
import build.buf.protovalidate.exceptions.ValidationException;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Message;
import java.util.Collection;
import java.util.IdentityHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The compiled validation rules of some message types. They are defined in {@code .proto} files as options of <a
 * href="https://protovalidate.com">protovalidate</a>. Types without rules need only a table lookup.
 *
 * <p>The time is bounded: expressions may have loops with at most one nested loop, and the number of elements in the lists and maps of such
 * a message is limited. All other rules take time proportional to the size of the message.
 */
public final class Rules {
    private static final int VIOLATIONS_MAX = 20;
    private static final String TOO_MANY = "elements_max";
    private static final String NOT_CHECKED = "not_checked";

    private final Validator validator;
    private final Map<Descriptor, Shape> shapes;
    private final int elementsMax;

    private Rules(Validator validator, Map<Descriptor, Shape> shapes, int elementsMax) {
        this.validator = validator;
        this.shapes = shapes;
        this.elementsMax = elementsMax;
    }

    /**
     * Compiles the rules. Throws an {@link IllegalArgumentException} that names the message if its rules are invalid.
     *
     * @param messages the message types, whose nested types are included
     * @param elementsMax the maximum number of elements in the lists and maps of a message whose rules contain loops
     */
    public static Rules of(Collection<Descriptor> messages, int elementsMax) {
        var shapes = new IdentityHashMap<Descriptor, Shape>();
        for (var message : messages) {
            var loops = CelLoopLimit.in(message);
            if (loops != CelLoopLimit.NO_RULES)
                shapes.put(message, new Shape(loops == CelLoopLimit.SOME, RecursiveMessages.in(message)));
        }
        // The validator is not used if there are no rules, and cannot be compiled in advance.
        var validator =
                shapes.isEmpty() ? ValidatorFactory.newBuilder().build() : compiled(List.copyOf(shapes.keySet()));
        return new Rules(validator, shapes, elementsMax);
    }

    private static Validator compiled(List<Descriptor> messages) {
        var config = Config.newBuilder().build();
        try {
            return ValidatorFactory.newBuilder().withConfig(config).buildWithDescriptors(messages, true);
        } catch (CompilationException unusable) {
            throw new IllegalArgumentException(
                    "the rules of " + nameOfFirstUnusable(messages, config) + " cannot be used: "
                            + unusable.getMessage(),
                    unusable);
        }
    }

    private static String nameOfFirstUnusable(List<Descriptor> messages, Config config) {
        for (var message : messages) {
            try {
                ValidatorFactory.newBuilder().withConfig(config).buildWithDescriptors(List.of(message), true);
            } catch (CompilationException unusable) {
                return message.getFullName();
            }
        }
        return "the messages";
    }

    /** Returns the violated rules, at most 20. */
    public List<Violation> check(Message message) {
        var shape = shapes.get(message.getDescriptorForType());
        if (shape == null) return List.of();
        if (shape.hasCelLoopLimit && Nested.elements(message) > elementsMax)
            return List.of(new Violation(
                    "",
                    TOO_MANY,
                    "its lists and maps contain more than " + elementsMax + " elements, and its rules loop over them"));
        var violations = new LinkedHashSet<Violation>();
        addViolations(message, "", violations);
        if (!shape.recursive.isEmpty())
            Nested.visit(message, "", (path, nested) -> {
                if (shape.recursive.contains(nested.getDescriptorForType())) addViolations(nested, path, violations);
            });
        return List.copyOf(violations);
    }

    private void addViolations(Message message, String path, Set<Violation> all) {
        if (all.size() >= VIOLATIONS_MAX) return;
        try {
            for (var violation : validator.validate(message).getViolations()) {
                if (all.size() >= VIOLATIONS_MAX) return;
                all.add(toViolation(violation.toProto(), message.getDescriptorForType(), path));
            }
        } catch (ValidationException | RuntimeException unchecked) {
            // Such as a division by zero. A message that cannot be validated is refused.
            all.add(new Violation(path, NOT_CHECKED, "its rules cannot be applied to it: " + unchecked.getMessage()));
        }
    }

    private static Violation toViolation(build.buf.validate.Violation broken, Descriptor message, String path) {
        var text = broken.getMessage();
        return new Violation(
                FieldPaths.inJson(broken.getField(), message, path),
                broken.getRuleId(),
                text.isEmpty() ? "violates the rule " + broken.getRuleId() : text);
    }

    /** Whether the rules of a message contain loops, and the recursive messages in it. */
    private record Shape(boolean hasCelLoopLimit, Set<Descriptor> recursive) {}
}
