package dev.parvi.scenarios;

import dev.parvi.entity.Entity;
import dev.parvi.entity.EventConsumer;
import dev.parvi.scenarios.trades.Trade;
import dev.parvi.scenarios.trades.TradeEntity;
import dev.parvi.testkit.TestNode;
import dev.parvi.testkit.onejvm.OneJvm.Ports;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.jar.JarEntry;
import java.util.jar.JarOutputStream;
import org.jspecify.annotations.NullMarked;

/** Nodes of an installed earlier release and of this one, which run the samples and {@link Trade} on one store. */
@NullMarked
final class TradeCluster implements AutoCloseable {
    private final Path earlier;
    private final Path folder;
    private final Site site;
    private final TradeProvider provider;
    private final List<TestNode> nodes = new CopyOnWriteArrayList<>();

    private final List<String> ofNewNodes = new ArrayList<>();

    enum Age {
        OLD,
        NEW
    }

    TradeCluster(Path earlier, Path folder, Site site, TradeProvider provider) throws IOException {
        this.earlier = earlier;
        this.folder = folder;
        this.site = site;
        this.provider = provider;
        writeJar(folder, Trade.class);
    }

    /** Packs the trades with this class as their process. Returns the folder of the jar. */
    static Path writeJar(Path folder, Class<?> process) throws IOException {
        var jars = Files.createDirectories(folder.resolve("jars"));
        var path = Trade.class.getPackageName().replace('.', '/');
        try (var jar = new JarOutputStream(Files.newOutputStream(jars.resolve("trades.jar")));
                var classes = Files.newDirectoryStream(Path.of("target", "test-classes", path))) {
            jar.putNextEntry(new JarEntry("META-INF/services/" + EventConsumer.class.getName()));
            jar.write(process.getName().getBytes(StandardCharsets.UTF_8));
            jar.putNextEntry(new JarEntry("META-INF/services/" + Entity.class.getName()));
            jar.write(TradeEntity.class.getName().getBytes(StandardCharsets.UTF_8));
            for (var each : classes) {
                jar.putNextEntry(new JarEntry(path + "/" + each.getFileName()));
                Files.copy(each, jar);
            }
        }
        return jars;
    }

    /** Gives all further nodes of this release another duration for approvals. */
    void changeApprovalWait() {
        ofNewNodes.add("--set=trade.approval-wait=36000d");
    }

    /** Does not wait until the node is ready. */
    TestNode start(Age age) {
        var name = age + "-" + nodes.size();

        var arguments = new ArrayList<>(List.of(
                "--data=" + folder.resolve("data"),
                "--entities=" + folder.resolve("jars"),
                "--set=trade.provider=" + provider.urlFor(name),
                "--set=trade.bugs=" + folder));
        arguments.addAll(site.options());
        if (age == Age.OLD) arguments.add("--entities=" + earlier.resolve("samples"));
        else arguments.addAll(ofNewNodes);
        var release = age == Age.OLD ? Release.installedIn(earlier) : Release.current();
        var node = new CommandNode(release, Ports.free(), folder.resolve(name + ".log"), arguments);
        nodes.add(node);
        return node;
    }

    /** Returns the name under which the provider knows the node. It starts with the node's age. */
    static String nameOf(TestNode node) {
        return String.valueOf(node.log().getFileName()).replace(".log", "");
    }

    NodeApi api() {
        return new NodeApi(() -> NodeApi.anyOf(nodes));
    }

    @Override
    public void close() {
        nodes.forEach(TestNode::kill);
    }
}
