package dev.parvi.runtime.config;

import com.typesafe.config.Config;

/**
 * Where a node listens for other nodes. They reach it at {@code parvi.node.host} and {@code parvi.node.port}, which may be forwarded here.
 *
 * @param port 0 for any free one
 */
public record BindSettings(String host, int port) {
    private static final String ARTERY = "pekko.remote.artery.";

    /** Throws {@link StartFailure} that names the wrong setting. */
    public static BindSettings from(Config config) {
        var host = config.getString(ARTERY + "bind.hostname");
        var port = config.getString(ARTERY + "bind.port");
        var announced = config.getInt("parvi.node.port");
        if (!port.isEmpty() && (!port.matches("\\d{1,5}") || Integer.parseInt(port) > 65_535))
            throw StartFailure.usage("parvi.node.bind-port must be a port, but is \"" + port + "\".");
        if (announced == 0 && !config.getString("parvi.node.bind-port").isEmpty())
            throw StartFailure.usage("parvi.node.bind-port needs parvi.node.port, the port that is forwarded to it.");
        return new BindSettings(
                host.isEmpty() ? config.getString("parvi.node.host") : host,
                port.isEmpty() ? announced : Integer.parseInt(port));
    }

    /** Throws {@link StartFailure} if this machine cannot listen here. */
    public void requireFree(NodeSettings node) {
        Ports.requireFree(
                host,
                host.equals(node.host()) ? "parvi.node.host" : "parvi.node.bind-host",
                port,
                port == node.port() ? "parvi.node.port" : "parvi.node.bind-port");
    }
}
