package dev.parvi.helm;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks the rendered chart against the rules of Kubernetes, OpenShift, Argo CD and service meshes. */
@Tag("unit")
final class PlatformsTest {

    private static final Map<String, Object> VERIFYING = Map.of("verify.enabled", true);
    private static final Map<String, Object> RESTORING = Map.of("restore.from", "s3://backups/shop");

    private final Chart chart;

    /** This renderer leaves hooks out. */
    PlatformsTest(@TempDir Path folder) throws IOException {
        chart = ChartTest.copy(folder, "helm.sh/hook: .*", "");
    }

    @Test
    void the_platform_can_choose_all_ids() {
        assertThat(chart.rendered("small", Map.of("platformIds", true, "enabled", true)))
                .doesNotContain("runAsUser", "runAsGroup", "fsGroup:");
    }

    @Test
    void the_longest_release_name_and_tag_give_valid_and_distinct_names() throws IOException {
        var objects = ApiObjects.in(chart.rendered(
                "r".repeat(53), "small", Map.of("verify.enabled", true, "image.tag", "_" + "t".repeat(127))));
        assertThat(objects).map(object -> kind(object) + name(object)).doesNotHaveDuplicates();
        for (var object : objects) {
            assertThat(name(object)).hasSizeLessThanOrEqualTo(kind(object).equals("StatefulSet") ? 52 : 63);
            for (var label : object.at("/metadata/labels"))
                assertThat(label.asText()).matches("\\p{Alnum}([-.\\w]{0,61}\\p{Alnum})?");
        }
    }

    @Test
    void each_job_gets_labels_annotations_and_sidecars_that_let_it_end() throws IOException {
        for (var mode : List.of(VERIFYING, RESTORING)) {
            var values = new HashMap<>(mode);
            values.putAll(Map.of(
                    "jobs.labels.a",
                    "x",
                    "jobs.annotations.b",
                    "x",
                    "jobs.podLabels.c",
                    "x",
                    "jobs.podAnnotations.d",
                    "x",
                    "jobs.ttlSeconds",
                    0,
                    "sidecars[0].name",
                    "proxy",
                    "sidecars[0].image",
                    "proxy"));
            assertThat(objects("Job", values)).hasSize(2).allSatisfy(job -> {
                assertThat(ApiObjects.unknownFields(job)).isEmpty();
                for (var path : List.of(
                        "/metadata/labels/a",
                        "/metadata/annotations/b",
                        "/spec/template/metadata/labels/c",
                        "/spec/template/metadata/annotations/d"))
                    assertThat(job.at(path).asText()).as(path).isEqualTo("x");
                assertThat(job.at("/spec/template/spec/initContainers/0/restartPolicy")
                                .asText())
                        .isEqualTo("Always");
                assertThat(job.at("/spec/ttlSecondsAfterFinished").isMissingNode())
                        .isTrue();
            });
        }
    }

    @Test
    void a_migration_with_other_annotations_is_another_job() throws IOException {
        assertThat(name(objects("Job", Map.of("jobs.podAnnotations.a", "b")).get(0)))
                .isNotEqualTo(name(objects("Job", Map.of()).get(0)));
    }

    @Test
    void argo_cd_verifies_after_the_account_and_the_tables_and_before_the_nodes() throws IOException {
        assertThat(objects("ServiceAccount", VERIFYING))
                .map(PlatformsTest::wave)
                .containsExactly(-2);
        assertThat(objects("Job", VERIFYING)).map(PlatformsTest::wave).containsExactly(-2, -1);
        assertThat(objects("StatefulSet", VERIFYING)).map(PlatformsTest::wave).containsExactly(-2, 0);
    }

    @Test
    void a_restore_leaves_its_target_where_the_next_nodes_read_it() throws IOException {
        assertThat(objects("ConfigMap", RESTORING))
                .filteredOn(map -> name(map).equals("parvi-restore"))
                .singleElement()
                .asString()
                .contains("Prune=false", "\"store\":\"cassandra://");
        assertThat(chart.rendered("small", Map.of()))
                .contains("PARVI_NODE_RESTORED_STORE", "{name: parvi-restore, key: store, optional: true}");
    }

    private List<JsonNode> objects(String kind, Map<String, ?> values) throws IOException {
        return ApiObjects.in(chart.rendered("small", values)).stream()
                .filter(object -> kind(object).equals(kind))
                .toList();
    }

    private static int wave(JsonNode object) {
        return object.at("/metadata/annotations/argocd.argoproj.io~1sync-wave").asInt();
    }

    private static String kind(JsonNode object) {
        return object.at("/kind").asText();
    }

    private static String name(JsonNode object) {
        return object.at("/metadata/name").asText();
    }
}
