package dev.parvi.helm;

import com.marcnuri.helm.Helm;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/** The Helm chart of this module. The main method renders each size in {@code sizes} into the given folder. */
public final class Chart {
    /** The sizes with a rendered manifest. */
    static final List<String> SIZES = List.of("dev", "small", "production");

    private static final String RELEASE = "parvi";
    private static final String NAMESPACE = "default";
    /** The oldest version that the chart supports. */
    private static final String KUBERNETES = "1.30.0";

    private static final Pattern SOURCE = Pattern.compile("(?m)^# Source: .*\\R");
    private static final Pattern MANAGED_BY = Pattern.compile("(?m)^ *app\\.kubernetes\\.io/managed-by: Helm\\R");

    private final Path folder;

    /**
     * @param folder the folder that contains the chart and its sizes
     */
    Chart(Path folder) {
        this.folder = folder;
    }

    public static void main(String[] arguments) throws IOException {
        var chart = new Chart(Path.of(arguments[0]));
        for (var size : SIZES) Files.writeString(Path.of(arguments[1]).resolve(size + ".yaml"), chart.manifest(size));
    }

    /** Returns the messages of {@code helm lint --strict}, or an empty string. */
    String lintMessages() {
        var result = new Helm(chart()).lint().strict().call();
        return result.isFailed() ? String.join("\n", result.getMessages()) : "";
    }

    /** Returns a manifest for {@code kubectl apply -f}. */
    String manifest(String size) {
        var rendered = rendered(size, Map.of());
        rendered = SOURCE.matcher(rendered).replaceAll("");
        return "# Rendered from the chart in deploy/helm with sizes/" + size
                + ".yaml. Do not edit; change the chart and run deploy/helm/render.\n"
                + MANAGED_BY.matcher(rendered).replaceAll("");
    }

    /**
     * Returns the output of {@code helm template}. Throws if Helm reports an error.
     *
     * @param more additional values by path
     */
    String rendered(String size, Map<String, ?> more) {
        return rendered(RELEASE, size, more);
    }

    String rendered(String release, String size, Map<String, ?> more) {
        var command = new Helm(chart())
                .template()
                .withName(release)
                .withNamespace(NAMESPACE)
                .withKubeVersion(KUBERNETES)
                .withValuesFile(folder.resolve("sizes").resolve(size + ".yaml"));
        more.forEach(command::set);
        return command.call();
    }

    /**
     * Returns what {@code helm install} prints for the size "small". The chart must accept any version of Kubernetes,
     * because no cluster is contacted.
     */
    String notes(Map<String, ?> more) {
        var command = new Helm(chart())
                .install()
                .clientOnly()
                .dryRun()
                .withName(RELEASE)
                .withNamespace(NAMESPACE)
                .withValuesFile(folder.resolve("sizes").resolve("small.yaml"));
        more.forEach(command::set);
        var output = command.call().getOutput();
        return output.substring(output.indexOf("NOTES:"));
    }

    private Path chart() {
        return folder.resolve("parvi");
    }
}
