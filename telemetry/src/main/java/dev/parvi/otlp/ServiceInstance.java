package dev.parvi.otlp;

import io.opentelemetry.sdk.resources.Resource;

/** Identifies a node in its metrics and traces. */
public record ServiceInstance(String service, String version, String node) {
    public Resource resource() {
        return Resource.getDefault().toBuilder()
                .put("service.name", service)
                .put("service.version", version)
                .put("service.instance.id", node)
                .build();
    }
}
