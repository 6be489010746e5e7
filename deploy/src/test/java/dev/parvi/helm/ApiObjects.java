package dev.parvi.helm;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.dataformat.yaml.YAMLFactory;
import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.ServiceAccount;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.api.model.autoscaling.v2.HorizontalPodAutoscaler;
import io.fabric8.kubernetes.api.model.batch.v1.Job;
import io.fabric8.kubernetes.api.model.networking.v1.Ingress;
import io.fabric8.kubernetes.api.model.networking.v1.NetworkPolicy;
import io.fabric8.kubernetes.api.model.policy.v1.PodDisruptionBudget;
import io.fabric8.kubernetes.api.model.rbac.Role;
import io.fabric8.kubernetes.api.model.rbac.RoleBinding;
import java.io.IOException;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;

/** Parses the objects of a manifest with the classes of the Kubernetes API. */
final class ApiObjects {
    private static final ObjectMapper YAML = new ObjectMapper(new YAMLFactory());
    private static final Map<String, Class<?>> KINDS = Map.ofEntries(
            Map.entry("v1 ConfigMap", ConfigMap.class),
            Map.entry("v1 Service", Service.class),
            Map.entry("v1 ServiceAccount", ServiceAccount.class),
            Map.entry("apps/v1 StatefulSet", StatefulSet.class),
            Map.entry("batch/v1 Job", Job.class),
            Map.entry("autoscaling/v2 HorizontalPodAutoscaler", HorizontalPodAutoscaler.class),
            Map.entry("networking.k8s.io/v1 NetworkPolicy", NetworkPolicy.class),
            Map.entry("policy/v1 PodDisruptionBudget", PodDisruptionBudget.class),
            Map.entry("rbac.authorization.k8s.io/v1 Role", Role.class),
            Map.entry("rbac.authorization.k8s.io/v1 RoleBinding", RoleBinding.class),
            Map.entry("v1 Pod", Pod.class),
            Map.entry("networking.k8s.io/v1 Ingress", Ingress.class));

    /** The kinds of the Prometheus operator, which are not part of the Kubernetes classes. */
    private static final String PROMETHEUS_KINDS = "monitoring.coreos.com/v1 ";

    private ApiObjects() {}

    static List<JsonNode> in(String manifest) throws IOException {
        try (var documents = YAML.readerFor(JsonNode.class).<JsonNode>readValues(manifest)) {
            return documents.readAll().stream().filter(JsonNode::isObject).toList();
        }
    }

    /** Returns the paths of fields that the kind of the object does not have. Fails for values of a wrong type and for unexpected kinds. */
    static List<String> unknownFields(JsonNode object) throws IOException {
        var kind =
                object.get("apiVersion").textValue() + " " + object.get("kind").textValue();
        if (kind.startsWith(PROMETHEUS_KINDS)) return List.of();
        var type = KINDS.get(kind);
        if (type == null) throw new AssertionError("unexpected kind: " + kind);
        var found = new ArrayList<String>();
        collect(YAML.treeToValue(object, type), object.get("kind").textValue(), found);
        return found;
    }

    /** The classes of the API keep unknown fields as additional properties. */
    private static void collect(Object value, String path, List<String> found) {
        if (value instanceof Collection<?> all) for (var each : all) collect(each, path, found);
        if (value instanceof Map<?, ?> all) for (var each : all.values()) collect(each, path, found);
        if (value == null || !value.getClass().getName().startsWith("io.fabric8.kubernetes.api.model.")) return;
        for (var method : value.getClass().getMethods()) {
            if (method.getParameterCount() > 0 || !method.getName().startsWith("get")) continue;
            var name = Character.toLowerCase(method.getName().charAt(3))
                    + method.getName().substring(4);
            var got = got(value, method);
            if (name.equals("additionalProperties"))
                ((Map<?, ?>) got).keySet().forEach(key -> found.add(path + "." + key));
            else collect(got, path + "." + name, found);
        }
    }

    private static Object got(Object value, Method method) {
        try {
            return method.invoke(value);
        } catch (ReflectiveOperationException unreadable) {
            throw new AssertionError(unreadable);
        }
    }
}
