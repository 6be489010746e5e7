package dev.parvi.http.validation;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Message;
import dev.cel.common.CelValidationException;
import dev.cel.common.types.ListType;
import dev.cel.common.types.MapType;
import dev.cel.common.types.SimpleType;
import dev.cel.common.types.StructTypeReference;
import dev.cel.compiler.CelCompiler;
import dev.cel.compiler.CelCompilerFactory;
import dev.cel.parser.CelStandardMacro;
import dev.cel.runtime.CelEvaluationException;
import dev.cel.runtime.CelRuntime;
import dev.cel.runtime.CelRuntimeFactory;
import dev.cel.runtime.Program;
import dev.parvi.http.signin.Principal;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Decides who may send a request, by a CEL expression of the entity's author. Its time is bounded as for validation rules. */
public final class AccessRule {
    /** Permits every authenticated principal. */
    public static final AccessRule SIGNED_IN = new AccessRule("", null, Integer.MAX_VALUE);
    /** Permits nobody. */
    public static final AccessRule NOBODY = new AccessRule("false", null, Integer.MAX_VALUE);
    /** Permits everybody, also without sign-in. Every other rule applies to principals only, so that none opens a path by mistake. */
    private static final String EVERYBODY = "true";

    private static final Logger LOG = LoggerFactory.getLogger(AccessRule.class);

    private final String expression;
    private final @Nullable Program program;
    private final int elementsMax;

    private AccessRule(String expression, @Nullable Program program, int elementsMax) {
        this.expression = expression;
        this.program = program;
        this.elementsMax = elementsMax;
    }

    /**
     * Compiles a rule. Throws an {@link IllegalArgumentException} with its location if it is invalid.
     *
     * @param location where the rule is declared, for error messages
     * @param hasId whether the rule is about one entity
     * @param request the request that the rule may examine, or null
     * @param elementsMax the maximum number of elements in the lists and maps of a request if the rule loops over them
     */
    public static AccessRule of(
            String expression, String location, boolean hasId, @Nullable Descriptor request, int elementsMax) {
        var text = expression.strip();
        if (text.equals(EVERYBODY) || text.equals(NOBODY.expression)) return new AccessRule(text, null, elementsMax);
        var hasLoops = CelLoopLimit.of(List.of(text), location) == CelLoopLimit.SOME;
        try {
            var program = Cel.RUNTIME.createProgram(
                    Cel.compiler(text, hasId, request).compile(text).getAst());
            return new AccessRule(text, program, hasLoops ? elementsMax : Integer.MAX_VALUE);
        } catch (CelValidationException | CelEvaluationException invalid) {
            throw new IllegalArgumentException(
                    "the access rule of " + location + " is invalid: " + invalid.getMessage(), invalid);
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
        if (isForEverybody()) return true;
        if (!principal.isSignedIn() || program == null) return principal.isSignedIn() && expression.isEmpty();
        if (request != null && elementsMax < Integer.MAX_VALUE && Nested.elements(request) > elementsMax) return false;
        try {
            return Boolean.TRUE.equals(program.eval(name -> Optional.ofNullable(value(name, principal, id, request))));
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

        static CelCompiler compiler(String expression, boolean hasId, @Nullable Descriptor request) {
            if (!hasId) return OF_TYPE;
            if (request == null || !expression.contains("request")) return OF_ENTITY;
            return OF_ENTITY
                    .toCompilerBuilder()
                    .addMessageTypes(request)
                    .addVar("request", StructTypeReference.create(request.getFullName()))
                    .build();
        }
    }
}
