package dev.parvi.runtime.config;

import com.typesafe.config.Config;
import java.net.InetSocketAddress;

/**
 * Refuses ports that are open to the network without an explicit setting. This applies to the production overlay, and to nodes inside
 * applications, whose own sign-in does not protect these ports. On a developer's machine, everything works without sign-in.
 */
public final class OpenPortSettings {
    private OpenPortSettings() {}

    /** Throws {@link StartFailure} that names the setting of the first such port. */
    public static void refuse(Config config, Hosting hosting) {
        if (!hosting.isEmbedded() && !config.getString("parvi.node.overlay").equals("production")) return;
        if (config.getString("parvi.http.principal-header").isEmpty())
            refuse(config, "parvi.security.clients", "client port", "parvi.http");
        refuse(config, "parvi.security.operators", "management port", "parvi.node.management");
    }

    private static void refuse(Config config, String key, String port, String section) {
        var host = config.getString(section + ".host");
        if (!isDefault(config, key)
                || isLoopback(host)
                || config.getString(section + ".tls.client-certificates").equals("required")) return;
        throw StartFailure.usage(
                key + " must be set, because the " + port + " listens on " + host
                        + ": to signed-in, with parvi.security.issuer or parvi.security.tokens, or to open to let everyone in.");
    }

    /** The default is the same as a value that an operator can set, so only the origin distinguishes them. */
    private static boolean isDefault(Config config, String key) {
        return "reference.conf".equals(config.getValue(key).origin().resource());
    }

    public static boolean isLoopback(String host) {
        var address = new InetSocketAddress(host, 0).getAddress();
        return address != null && address.isLoopbackAddress();
    }
}
