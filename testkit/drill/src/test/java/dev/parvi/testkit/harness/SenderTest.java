package dev.parvi.testkit.harness;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import com.typesafe.config.ConfigFactory;
import dev.parvi.runtime.ask.SignInOptions;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

class SenderTest {
    @Test
    void nodes_with_sign_in_get_the_token(@TempDir Path folder) throws Exception {
        var server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/", exchange -> {
            var token = exchange.getRequestHeaders().getFirst("Authorization");
            exchange.sendResponseHeaders("Bearer secret".equals(token) ? 200 : 401, -1);
            exchange.close();
        });
        server.start();
        try {
            var file = Files.writeString(folder.resolve("token"), "secret\n");
            var options = CommandLine.populateCommand(new SignInOptions(), "--token-file=" + file);
            var sender = new Sender(options.client(ConfigFactory.load(), "parvi.http.tls"));
            var url = "http://127.0.0.1:" + server.getAddress().getPort();
            assertThat(sender.outcome(url, "account", "a", "key").status()).isEqualTo(200);
            assertThat(sender.events(url, "account", "a", "", "").statusCode()).isEqualTo(200);
        } finally {
            server.stop(0);
        }
    }
}
