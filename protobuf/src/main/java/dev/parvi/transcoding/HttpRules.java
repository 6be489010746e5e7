package dev.parvi.transcoding;

import com.google.api.AnnotationsProto;
import com.google.api.HttpRule;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.MethodDescriptor;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** Reads the option {@code (google.api.http)} of an rpc and reports its errors. */
public final class HttpRules {
    /** The default name of the variable with the entity's id. */
    public static final String ID = "id";

    private static final String OTHER_METHOD = "use get, post, put, patch or delete; HEAD works for every get";

    private final MethodDescriptor rpc;
    private final String idVariable;
    private final boolean isQuery;
    private final List<Binding> bindings = new ArrayList<>();
    private final List<AnnotationFault> faults = new ArrayList<>();

    private HttpRules(MethodDescriptor rpc, String idVariable, boolean isQuery) {
        this.rpc = rpc;
        this.idVariable = idVariable.isEmpty() ? ID : idVariable;
        this.isQuery = isQuery;
    }

    /**
     * Reads the annotation.
     *
     * @param idVariable the variable with the entity's id; empty for {@link #ID}
     * @param isQuery whether the rpc is a query
     */
    public static HttpRules of(MethodDescriptor rpc, String idVariable, boolean isQuery) {
        var rules = new HttpRules(rpc, idVariable, isQuery);
        if (isAnnotated(rpc)) rules.read(rpc.getOptions().getExtension(AnnotationsProto.http));
        return rules;
    }

    /** Returns whether the rpc has the option, even if it is invalid. */
    public static boolean isAnnotated(MethodDescriptor rpc) {
        return rpc.getOptions().hasExtension(AnnotationsProto.http);
    }

    /** Returns the field of the request that the paths of the rpc fill with the id of the entity, or null. */
    public static @Nullable FieldDescriptor idField(MethodDescriptor rpc, String idVariable) {
        return isAnnotated(rpc) ? rpc.getInputType().findFieldByName(idVariable.isEmpty() ? ID : idVariable) : null;
    }

    /** Returns the mappings of the rpc in the order of the annotation. Empty if there is none. Not valid if there are {@link #faults}. */
    public List<Binding> bindings() {
        return List.copyOf(bindings);
    }

    public List<AnnotationFault> faults() {
        return List.copyOf(faults);
    }

    private void read(HttpRule rule) {
        add(rule);
        for (var more : rule.getAdditionalBindingsList()) {
            if (more.getAdditionalBindingsCount() > 0)
                refuse(
                        "an additional binding of rpc " + rpc.getName() + " has additional bindings itself",
                        "move them to the outer rule");
            add(more);
        }
    }

    private void add(HttpRule rule) {
        switch (rule.getPatternCase()) {
            case GET -> add("GET", rule.getGet(), rule);
            case PUT -> add("PUT", rule.getPut(), rule);
            case POST -> add("POST", rule.getPost(), rule);
            case DELETE -> add("DELETE", rule.getDelete(), rule);
            case PATCH -> add("PATCH", rule.getPatch(), rule);
            case CUSTOM ->
                refuse(
                        "rpc " + rpc.getName() + " has the custom HTTP method \""
                                + rule.getCustom().getKind() + "\"",
                        OTHER_METHOD);
            case PATTERN_NOT_SET -> refuse("a binding of rpc " + rpc.getName() + " has no path", OTHER_METHOD);
        }
    }

    private void add(String method, String path, HttpRule rule) {
        PathTemplate template;
        try {
            template = new TemplateParser(path).parse();
        } catch (BadTemplate bad) {
            refuse(describe(path) + " " + bad.fault().what(), bad.fault().instead());
            return;
        }
        var binding = new Binding(rpc, method, template, rule.getBody(), rule.getResponseBody(), idVariable);
        checkMethod(binding);
        checkId(binding);
        for (var variable : template.variables())
            if (!variable.fieldPath().equals(idVariable)) checkVariable(binding, variable.fieldPath());
        checkBody(binding);
        if (!rule.getResponseBody().isEmpty() && binding.responseField() == null)
            refuse(
                    describe(path) + " has the response body " + rule.getResponseBody() + ", which is not a field of "
                            + rpc.getOutputType().getName(),
                    known(rpc.getOutputType()));
        bindings.add(binding);
    }

    private void checkMethod(Binding binding) {
        if (binding.method().equals("GET") && !isQuery)
            refuse(
                    describe(binding) + " is a GET, but the rpc is a command",
                    "write post, put, patch or delete, or mark the rpc NO_SIDE_EFFECTS if it changes nothing");
        if (binding.hasBody()
                && (binding.method().equals("GET") || binding.method().equals("DELETE")))
            refuse(
                    describe(binding) + " is a " + binding.method() + ", which has no body",
                    "remove the body, so that its fields become query parameters, or use post");
    }

    private void checkId(Binding binding) {
        var id = binding.template().variable(idVariable);
        if (id == null)
            refuse(
                    describe(binding) + " has no variable for the entity's id",
                    "add {" + idVariable + "}, or set {id_variable: \"...\"} in the option (parvi.v1.entity)");
        else if (!binding.template().shape(id).equals("*"))
            refuse(
                    describe(binding) + " has an id of the form "
                            + binding.template().shape(id) + ", but ids cannot contain a slash",
                    "write {" + idVariable + "}");
        var field = rpc.getInputType().findFieldByName(idVariable);
        if (field != null && (field.getType() != FieldDescriptor.Type.STRING || field.isRepeated()))
            refuse(
                    "the path of rpc " + rpc.getName() + " puts the entity's id into " + field.getFullName()
                            + ", which is not a single string",
                    "rename the field, or choose another variable with {id_variable: \"...\"} in the option"
                            + " (parvi.v1.entity)");
    }

    private void checkVariable(Binding binding, String fieldPath) {
        var message = rpc.getInputType();
        var names = fieldPath.split("\\.", -1);
        for (var i = 0; i < names.length; i++) {
            var field = message.findFieldByName(names[i]);
            if (field == null) {
                refuse(
                        describe(binding) + " has {" + fieldPath + "}, but " + message.getName() + " has no field "
                                + names[i],
                        known(message));
                return;
            }
            var fault = i + 1 == names.length ? faultOfLeaf(field) : faultOfParent(field);
            if (!fault.isEmpty()) {
                refuse(
                        describe(binding) + " has {" + fieldPath + "}, but " + field.getFullName() + " " + fault,
                        "use a single number, string, bool, enum or bytes field");
                return;
            }
            if (i + 1 < names.length) message = field.getMessageType();
        }
    }

    private static String faultOfLeaf(FieldDescriptor field) {
        if (field.isRepeated()) return "is a list or a map";
        return field.getJavaType() == FieldDescriptor.JavaType.MESSAGE ? "is a message" : "";
    }

    private static String faultOfParent(FieldDescriptor field) {
        if (field.isRepeated()) return "is a list or a map";
        if (field.getJavaType() != FieldDescriptor.JavaType.MESSAGE) return "has no fields";
        return field.getMessageType().getFullName().startsWith("google.protobuf.") ? "has no fields in JSON" : "";
    }

    private void checkBody(Binding binding) {
        if (!binding.hasBody() || binding.isWholeBody()) return;
        var field = binding.bodyField();
        if (field == null)
            refuse(
                    describe(binding) + " has the body " + binding.body() + ", which is not a field of "
                            + rpc.getInputType().getName(),
                    "write \"*\" for all fields, or one of them; " + known(rpc.getInputType()));
        else if (binding.pathFields().contains(field.getName()))
            refuse(describe(binding) + " has " + binding.body() + " in the path and as body", "use it once");
    }

    private static String known(Descriptor message) {
        var names = new TreeSet<String>();
        message.getFields().forEach(field -> names.add(field.getName()));
        return names.isEmpty() ? message.getName() + " has no fields" : "the fields are " + String.join(", ", names);
    }

    private String describe(Binding binding) {
        return describe(binding.template().toString());
    }

    private String describe(String path) {
        return "the path \"" + path + "\" of rpc " + rpc.getName();
    }

    private void refuse(String what, String instead) {
        faults.add(new AnnotationFault(what, instead));
    }
}
