package dev.parvi.helm;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.dataformat.yaml.YAMLFactory;
import com.marcnuri.helm.Helm;
import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests the Terraform module. Providers would have to be downloaded, so a built-in resource replaces the Helm release and records its
 * arguments.
 */
@Tag("unit")
class TerraformTest {
    private static final Path HELM = Path.of("helm").toAbsolutePath();
    private static final Path MODULE = HELM.resolveSibling("terraform");
    private static final Path EXAMPLE = MODULE.resolve("examples").resolve("gke");
    private static final ObjectMapper YAML = new ObjectMapper(new YAMLFactory());

    private static final Pattern RELEASE = Pattern.compile("(?s)resource \"helm_release\" \"parvi\" \\{(.*)}");
    private static final Pattern DECLARATION = Pattern.compile("(?ms)^(variable|output) \"(\\w+)\" \\{(?:}|(.*?)^})");

    @TempDir
    Path folder;

    @Test
    void files_are_formatted_as_terraform_does() throws IOException {
        assertThat(terraform(MODULE, "fmt", "-check", "-diff", "-recursive"))
                .as("terraform fmt -recursive deploy/terraform")
                .isEmpty();
    }

    /** Verifies that the check can fail. */
    @Test
    void an_unformatted_file_is_detected() throws IOException {
        var file = Files.writeString(folder.resolve("main.tf"), "locals {\n  a  = 1\n}\n");
        assertThat(terraform(folder, "fmt", "-check")).isEqualTo("main.tf\n");
        Files.writeString(file, "locals {\n");
        assertThat(terraform(folder, "fmt", "-check")).contains("Unclosed configuration block");
    }

    @Test
    void each_variable_has_a_type_and_a_description() throws IOException {
        assertThat(undocumented(
                        "variable \"a\" {}\nvariable \"b\" {\n  type = string\n}\noutput \"c\" {\n  value = 1\n}\n"))
                .containsExactly("a", "b", "c");
        for (var module : List.of(MODULE, EXAMPLE))
            for (var file : List.of("variables.tf", "outputs.tf"))
                assertThat(undocumented(Files.readString(module.resolve(file)))).isEmpty();
    }

    private static List<String> undocumented(String declarations) {
        var found = DECLARATION.matcher(declarations).results().toList();
        assertThat(found).isNotEmpty();
        return found.stream()
                .filter(each -> each.group(3) == null
                        || !each.group(3).contains("\n  description ")
                        || (each.group(1).equals("variable") && !each.group(3).contains("\n  type ")))
                .map(each -> each.group(2))
                .toList();
    }

    /** This shows that the defaults of the module are those of the chart. */
    @ParameterizedTest
    @ValueSource(strings = {"dev", "small", "production"})
    void the_values_of_a_size_install_that_size(String size) throws IOException {
        var applied = applied("""
                image  = { repository = "parvi" }
                values = yamldecode(file("%s"))
                """.formatted(HELM.resolve("sizes").resolve(size + ".yaml")));
        assertThat(rendered(applied)).isEqualTo(new Chart(HELM).rendered(size, Map.of()));
    }

    @Test
    void the_chart_accepts_all_variables_of_the_module() throws IOException {
        var applied = applied("""
                name      = "orders"
                namespace = "shop"
                replicas  = 5
                image     = { repository = "registry.example/parvi", tag = "1.2.3" }
                store = {
                  url     = "postgres://postgres:5432/parvi"
                  secrets = { PARVI_PERSISTENCE_POSTGRES_PASSWORD = { name = "postgres", key = "password" } }
                }
                settings       = { "parvi.sharding.passivate-after" = "10m", "parvi.console.commands" = true }
                resources      = { cpu = "2", memory = "4Gi" }
                service        = { type = "LoadBalancer", annotations = { "example/kind" = "internal" } }
                tls            = { clients = "parvi-tls", management = "parvi-tls", nodes = "parvi-tls" }
                sign_in        = { issuer = "https://id.example.org/realms/shop", audience = ["parvi"] }
                network_policy = {
                  clients    = [{ ipBlock = { cidr = "10.0.0.0/8" } }, { namespaceSelector = {}, podSelector = {} }]
                  management = [{ podSelector = {} }]
                }
                values = { ports = { http = 8000 }, image = { pullPolicy = "Always" }, entities = { configMap = { name = "jars" } } }
                """);
        var objects = ApiObjects.in(rendered(applied));

        for (var object : objects) assertThat(ApiObjects.unknownFields(object)).isEmpty();
        assertThat(objects.stream()
                        .filter(object -> object.get("kind").textValue().equals("Service"))
                        .map(service -> "https://%s.shop.svc:%s"
                                .formatted(
                                        service.at("/metadata/name").textValue(),
                                        service.at("/spec/ports/0/port").asText())))
                .contains(
                        applied.get("url").textValue(),
                        applied.get("management_url").textValue());
        var nodes = objects.stream()
                .filter(object -> object.get("kind").textValue().equals("StatefulSet"))
                .findFirst()
                .orElseThrow();
        assertThat(nodes.at("/spec/replicas").intValue()).isEqualTo(5);
        var container = nodes.at("/spec/template/spec/containers/0");
        assertThat(container.get("image").textValue()).isEqualTo("registry.example/parvi:1.2.3");
        assertThat(container.get("imagePullPolicy").textValue()).isEqualTo("Always");
    }

    /** Verifies that the check can fail. */
    @Test
    void an_unknown_value_of_the_chart_is_detected() throws IOException {
        var applied = applied("""
                image    = { repository = "parvi" }
                replicas = 1
                values   = { replica = 1 }
                """);
        assertThatThrownBy(() -> rendered(applied)).hasMessageContaining("replica");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            replicas = 3                           | replicas is 3, but store.url is empty
            replicas = 1.5                         | replicas must be an integer
            name     = "Orders"                    | name must start with a letter
            store    = { url = "mysql://db" }      | store.url must start with cassandra:// or postgres://
            settings = { parvi = { a = 1 } }       | settings must have complete keys
            resources = { memory = "lots" }        | resources.memory must be in Mi or Gi
            service  = { type = "Cluster" }        | service.type must be ClusterIP, NodePort or LoadBalancer
            sign_in  = { issuer = "https://id" }   | sign_in.audience must not be empty
            image    = { repository = "parvi:1" }  | image.repository must be a name without a tag
            """)
    void an_invalid_value_is_refused_with_a_clear_message(String argument, String sentence) throws IOException {
        var image = argument.startsWith("image") ? "" : "image = { repository = \"parvi\" }\n";
        assertThat(apply(call(image + argument + "\n")).replaceAll("[\\s│]+", " "))
                .contains(sentence);
    }

    @Test
    void the_example_uses_its_own_cassandra() throws IOException {
        Files.copy(EXAMPLE.resolve("variables.tf"), folder.resolve("variables.tf"));
        Files.writeString(
                folder.resolve("terraform.tfvars"), "project = \"shop\"\nimage = \"registry.example/parvi\"\n");
        var example = Files.readString(EXAMPLE.resolve("main.tf"));
        var call = example.substring(example.indexOf("module \"parvi\" {"))
                .replace("\"../..\"", "\"./terraform\"")
                .replaceAll("(?m)^ +depends_on .*\\R", "");
        assertThat(apply(call)).contains("Apply complete!");
        var nodes = rendered(state());

        var zones = Files.writeString(folder.resolve("zones.yaml"), "zones: [a, b, c]\n");
        var objects = new Helm(EXAMPLE.resolve("cassandra"))
                .template()
                .withName("cassandra")
                .withValuesFile(zones)
                .call();
        var byKind = new HashMap<String, JsonNode>();
        YAML.readerFor(JsonNode.class)
                .<JsonNode>readValues(objects)
                .forEachRemaining(each -> byKind.put(each.path("kind").asText(), each));
        var ring = requireNonNull(byKind.get("CassandraDatacenter"));
        var repairs = requireNonNull(byKind.get("CronJob"));
        assertThat(repairs.findValues("args").stream().map(args -> args.get(1).textValue()))
                .as("the pods that are repaired")
                .containsExactly("cassandra-dc1-a-sts-0", "cassandra-dc1-b-sts-0", "cassandra-dc1-c-sts-0");
        var cluster = ring.at("/spec/clusterName").textValue();
        assertThat(ring.at("/spec/racks")).hasSize(3);
        assertThat(nodes)
                .contains("cassandra://%s-%s-service:9042/"
                        .formatted(cluster, ring.at("/metadata/name").textValue()))
                .contains("name: \"" + cluster + "-superuser\"");
    }

    private JsonNode applied(String arguments) throws IOException {
        assertThat(apply(call(arguments))).contains("Apply complete!");
        return state();
    }

    private static String call(String arguments) {
        return "module \"parvi\" {\n  source = \"./terraform\"\n" + arguments + "}\n";
    }

    /** Returns the output of Terraform for a configuration that calls the module. */
    private String apply(String configuration) throws IOException {
        var module = Files.createDirectories(folder.resolve("terraform"));
        for (var file : List.of("variables.tf", "main.tf", "outputs.tf")) {
            var text = RELEASE.matcher(Files.readString(MODULE.resolve(file)))
                    .replaceAll("resource \"terraform_data\" \"parvi\" {\n  input = {\n    version = \"0\"$1}\n}")
                    .replace("helm_release.parvi.", "terraform_data.parvi.output.");
            Files.writeString(module.resolve(file), text);
        }
        Files.writeString(module.resolve("given.tf"), "output \"given\" {\n  value = terraform_data.parvi.output\n}\n");
        Files.writeString(folder.resolve("main.tf"), configuration + "output \"parvi\" {\n  value = module.parvi\n}\n");
        assertThat(terraform(folder, "init")).contains("successfully initialized");
        return terraform(folder, "apply", "-auto-approve", "-input=false");
    }

    private JsonNode state() throws IOException {
        return YAML.readTree(folder.resolve("terraform.tfstate").toFile()).at("/outputs/parvi/value");
    }

    /** Renders the chart with the arguments of the release. */
    private String rendered(JsonNode applied) throws IOException {
        var release = applied.get("given");
        var values = YAML.createObjectNode();
        for (var document : release.get("values"))
            YAML.readerForUpdating(values).readValue(document.textValue());
        var file = folder.resolve("values.yaml");
        YAML.writeValue(file.toFile(), values);
        return new Helm(MODULE.resolveSibling(release.get("chart").textValue()))
                .template()
                .withName(release.get("name").textValue())
                .withNamespace(release.get("namespace").textValue())
                .withKubeVersion("1.30.0")
                .withValuesFile(file)
                .call();
    }

    private static String terraform(Path in, String... arguments) throws IOException {
        var directories = System.getenv().getOrDefault("PATH", "").split(File.pathSeparator);
        var program = Stream.of("tofu", "terraform")
                .flatMap(name -> Stream.of(directories).map(directory -> Path.of(directory, name)))
                .filter(Files::isExecutable)
                .findFirst();
        Assumptions.assumeTrue(program.isPresent(), "skipped, not passed: it needs OpenTofu or Terraform");
        var command = new ArrayList<>(List.of(program.orElseThrow().toString()));
        command.addAll(List.of(arguments));
        var builder = new ProcessBuilder(command).directory(in.toFile()).redirectErrorStream(true);
        builder.environment().keySet().removeIf(name -> name.startsWith("TF_"));
        builder.environment().putAll(Map.of("CHECKPOINT_DISABLE", "1", "TF_CLI_ARGS", "-no-color"));
        var process = builder.start();
        var printed = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        process.onExit().join();
        return printed;
    }
}
