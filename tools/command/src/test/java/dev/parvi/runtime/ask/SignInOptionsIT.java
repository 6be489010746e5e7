package dev.parvi.runtime.ask;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpServer;
import dev.parvi.runtime.command.Parvi;
import dev.parvi.runtime.config.StartFailure;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.concurrent.Callable;
import org.junit.jupiter.api.Test;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

class SignInOptionsIT {
    @Test
    void the_clients_of_a_command_are_closed_when_it_ends() throws IOException {
        var server = HttpServer.create(new InetSocketAddress(InetAddress.getByName("127.0.0.1"), 0), 0);
        server.createContext("/", exchange -> {
            exchange.sendResponseHeaders(200, -1);
            exchange.close();
        });
        server.start();
        try {
            var command = new Asking();
            var url = "http://127.0.0.1:" + server.getAddress().getPort();
            assertThat(Parvi.execute(command, "--node", url)).isZero();
            assertThatThrownBy(command::call).isInstanceOf(StartFailure.class);
        } finally {
            server.stop(0);
        }
    }

    @Command(name = "asking")
    private static final class Asking implements Callable<Integer> {
        @Mixin
        private ManagementClient node = new ManagementClient();

        @Override
        public Integer call() {
            return node.ask(node.url(), "/ready").length();
        }
    }
}
