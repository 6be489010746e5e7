package dev.parvi.http.validation;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Message;
import dev.cel.common.CelValidationException;
import dev.cel.common.ast.CelReference;
import dev.cel.common.types.ListType;
import dev.cel.common.types.MapType;
import dev.cel.common.types.SimpleType;
import dev.cel.common.types.StructTypeReference;
import dev.cel.compiler.CelCompiler;
import dev.cel.compiler.CelCompilerBuilder;
import dev.cel.compiler.CelCompilerFactory;
import dev.cel.parser.CelStandardMacro;
import dev.cel.runtime.CelEvaluationException;
import dev.cel.runtime.CelRuntime;
import dev.cel.runtime.CelRuntimeFactory;
import dev.cel.runtime.Program;
import dev.parvi.core.lists.ListFilter;
import dev.parvi.http.signin.Principal;
import dev.parvi.protobuf.schema.ListIndex;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Decides who may send a request, by a CEL expression of the entity's author. Its time is bounded as for validation rules. */
public final class AccessRule {
    /** Permits every authenticated principal. */
    public static final AccessRule SIGNED_IN = new AccessRule("", null, Integer.MAX_VALUE, Set.of());
    /** Permits no caller. */
    public static final AccessRule CLOSED = new AccessRule("false", null, Integer.MAX_VALUE, Set.of());

    /** Leaves the decision to other rules. */
    public static final AccessRule OPEN = new AccessRule("true", null, Integer.MAX_VALUE, Set.of());
    /** Permits everybody, also without sign-in. Every other rule applies to principals only, so that none opens a path by mistake. */
    private static final String EVERYBODY = "true";

    private static final String STATE = "state";
    private static final String FILTER = "filter.";

    private static final Logger LOG = LoggerFactory.getLogger(AccessRule.class);

    private final String expression;
    private final @Nullable Program program;
    private final int elementsMax;
    private final Set<String> variables;

    /**
     * What a rule may examine beside the principal.
     *
     * @param hasId whether the rule is about one entity
     * @param filters the fields of the state by which a list may select entities
     */
    public record Scope(
            boolean hasId,
            @Nullable Descriptor request,
            @Nullable Descriptor state,
            List<ListIndex.Field> filters) {}

    private AccessRule(String expression, @Nullable Program program, int elementsMax, Set<String> variables) {
        this.variables = variables;
        this.expression = expression;
        this.program = program;
        this.elementsMax = elementsMax;
    }

    /**
     * Compiles a rule. Throws an {@link IllegalArgumentException} with its location if it is invalid.
     *
     * @param location where the rule is declared, for error messages
     * @param elementsMax the maximum number of elements in the lists and maps of a request or state if the rule loops over them
     */
    public static AccessRule of(String expression, String location, Scope scope, int elementsMax) {
        var text = expression.strip();
        if (text.equals(EVERYBODY) || text.equals(CLOSED.expression))
            return new AccessRule(text, null, elementsMax, Set.of());
        var hasLoops = CelLoopLimit.of(List.of(text), location) == CelLoopLimit.SOME;
        try {
            var tree = Cel.compiler(text, scope).compile(text).getAst();
            var used = tree.getReferenceMap().values().stream()
                    .map(CelReference::name)
                    .collect(Collectors.toUnmodifiableSet());
            return new AccessRule(
                    text, Cel.RUNTIME.createProgram(tree), hasLoops ? elementsMax : Integer.MAX_VALUE, used);
        } catch (CelValidationException | CelEvaluationException invalid) {
            var why = String.valueOf(invalid.getMessage());
            if (why.contains("undeclared reference to 'filter'"))
                why = "filter has only indexed fields, and only in the rule list; here it has "
                        + scope.filters().stream()
                                .map(ListIndex.Field::name)
                                .distinct()
                                .toList();
            throw new IllegalArgumentException("the access rule of " + location + " is invalid: " + why, invalid);
        }
    }

    /** Returns whether the rule permits requests without a principal. */
    public boolean isForEverybody() {
        return expression.equals(EVERYBODY);
    }

    /**
     * Returns whether the principal may send the request. A rule that fails, for example because a claim is missing, permits nothing.
     *
     * @param id the id of the entity, or empty if the request is not about one
     * @param request null if the rule does not examine it
     */
    public boolean permits(Principal principal, String id, @Nullable Message request) {
        return permits(principal, id, request, Map.of());
    }

    /** Returns whether the rule reads the state. Without one, it permits only those callers for whom the state does not matter. */
    public boolean needsState() {
        return variables.contains(STATE);
    }

    /** Returns whether the principal may send the request to an entity with this state. */
    public boolean permits(Principal principal, String id, @Nullable Message request, Message state) {
        return !isTooLarge(state) && permits(principal, id, request, Map.of(STATE, state));
    }

    public boolean needsFilter() {
        return variables.stream().anyMatch(name -> name.startsWith(FILTER));
    }

    /** Returns whether the principal may read a list. It must be permitted for each combination of its values. Ranges do not count. */
    public boolean permitsList(Principal principal, List<ListFilter> filters) {
        List<Map<String, Object>> combinations = List.of(Map.of());
        for (var filter : filters) {
            var name = FILTER + filter.field().name();
            if (filter.operator() != ListFilter.Operator.EQUAL || !variables.contains(name)) continue;
            var longer = new ArrayList<Map<String, Object>>();
            for (var before : combinations)
                for (var value : filter.values()) {
                    var combination = new HashMap<>(before);
                    combination.put(name, CelValues.of(filter.field().last(), value));
                    longer.add(combination);
                }
            combinations = longer;
        }
        return combinations.stream().allMatch(values -> permits(principal, "", null, values));
    }

    private boolean isTooLarge(Message message) {
        return elementsMax < Integer.MAX_VALUE && Nested.elements(message) > elementsMax;
    }

    /** A variable without a value is unknown, and so is a result that depends on it. */
    private boolean permits(Principal principal, String id, @Nullable Message request, Map<String, Object> more) {
        if (isForEverybody()) return true;
        if (!principal.isSignedIn() || program == null) return principal.isSignedIn() && expression.isEmpty();
        if (request != null && isTooLarge(request)) return false;
        try {
            return Boolean.TRUE.equals(program.eval(name -> Optional.ofNullable(
                    more.containsKey(name) ? more.get(name) : value(name, principal, id, request))));
        } catch (CelEvaluationException failure) {
            // The message may contain values of the request.
            LOG.debug("the access rule {} failed: {}", expression, failure.getErrorCode());
            return false;
        }
    }

    private static @Nullable Object value(String name, Principal principal, String id, @Nullable Message request) {
        return switch (name) {
            case "principal.id" -> principal.id();
            case "principal.roles" -> principal.roles();
            case "principal.claims" -> principal.claims();
            case "id" -> id;
            case "request" -> request;
            default -> null;
        };
    }

    /** Returns the expression; empty for {@link #SIGNED_IN}. */
    @Override
    public String toString() {
        return expression;
    }

    /** Compilers take milliseconds to create, and nodes should start fast, so most rules share one. It is created with the first rule. */
    private static final class Cel {
        static final CelRuntime RUNTIME =
                CelRuntimeFactory.standardCelRuntimeBuilder().build();
        private static final CelCompiler OF_TYPE = CelCompilerFactory.standardCelCompilerBuilder()
                .setStandardMacros(CelStandardMacro.STANDARD_MACROS)
                .addVar("principal.id", SimpleType.STRING)
                .addVar("principal.roles", ListType.create(SimpleType.STRING))
                .addVar("principal.claims", MapType.create(SimpleType.STRING, SimpleType.DYN))
                .setResultType(SimpleType.BOOL)
                .build();
        private static final CelCompiler OF_ENTITY =
                OF_TYPE.toCompilerBuilder().addVar("id", SimpleType.STRING).build();

        static CelCompiler compiler(String expression, Scope scope) {
            var shared = scope.hasId ? OF_ENTITY : OF_TYPE;
            if (Stream.of("request", STATE, FILTER).noneMatch(expression::contains)) return shared;
            var own = shared.toCompilerBuilder();
            if (scope.request != null) add(own, "request", scope.request);
            if (scope.state != null) add(own, STATE, scope.state);
            for (var field : scope.filters)
                own.addMessageTypes(field.path().get(0).getContainingType())
                        .addVar(FILTER + field.name(), CelValues.typeOf(field.last()));
            return own.build();
        }

        private static void add(CelCompilerBuilder compiler, String name, Descriptor message) {
            compiler.addMessageTypes(message).addVar(name, StructTypeReference.create(message.getFullName()));
        }
    }
}
