package dev.parvi.persistence.postgres;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.parvi.persistence.EventStore;
import dev.parvi.servers.postgres.PostgresServer;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Signs in with keys that openssl has made, at a server that accepts only certificates. */
@NullMarked
final class ClientKeysIT {
    private static final String RSA = "genrsa -traditional";
    private static final String CURVE = "ecparam -genkey -name prime256v1";

    @TempDir
    Path folder = Path.of("");

    @Test
    void each_kind_of_key_signs_in_and_the_server_is_still_verified() throws Exception {
        assumeTrue(PostgresServer.missing().isEmpty(), PostgresServer.missing());
        for (var name : List.of("server", "stranger"))
            openssl("req -x509 -newkey rsa:2048 -nodes -subj /CN=127.0.0.1 -keyout " + name + ".key -out " + name
                    + ".crt");
        try (var server = PostgresServer.startNew()) {
            requireCertificates(server);
            for (var generator : List.of(
                    RSA, "genpkey -algorithm RSA", CURVE, "genpkey -algorithm EC -pkeyopt ec_paramgen_curve:P-384")) {
                openssl(generator + " -out client.key");
                openssl("req -x509 -key client.key -subj /CN=app -CA server.crt -CAkey server.key -out client.crt");
                Files.setPosixFilePermissions(
                        folder.resolve("client.key"), PosixFilePermissions.fromString("rw-r--r--"));
                assertThat(migrate(server, "server.crt")).as(generator).contains("has version");
            }
            for (var file : List.of(folder.resolve("client.key"), folder.resolve("client.crt")))
                Files.writeString(file, Files.readString(file).replace("\n", "\r\n"), StandardCharsets.UTF_16);
            assertThat(migrate(server, "server.crt")).contains("has version");

            assertThatThrownBy(() -> migrate(server, "stranger.crt")).hasMessageContaining("SSL");
            openssl(RSA + " -out client.key");
            assertThatThrownBy(() -> migrate(server, "server.crt"))
                    .hasMessageContaining("is not the key of the certificate");
        }
    }

    private void requireCertificates(PostgresServer server) throws Exception {
        server.execute("CREATE ROLE app LOGIN SUPERUSER");
        Path data;
        try (var connection = server.connect();
                var show = connection.prepareStatement("SHOW data_directory");
                var row = show.executeQuery()) {
            row.next();
            data = Path.of(row.getString(1));
        }
        for (var name : List.of("server.key", "server.crt"))
            Files.setOwner(Files.copy(folder.resolve(name), data.resolve(name)), Files.getOwner(data));
        var access = data.resolve("pg_hba.conf");
        Files.writeString(access, "hostssl all app all cert\n" + Files.readString(access));
        server.kill();
        server.start("-c", "ssl=on", "-c", "ssl_ca_file=server.crt");
    }

    private String migrate(PostgresServer server, String authority) {
        var url = "postgres://app@127.0.0.1:%d/postgres?sslmode=verify-full&sslrootcert=%s&sslcert=%s&sslkey=%s"
                .formatted(
                        server.port(),
                        folder.resolve(authority),
                        folder.resolve("client.crt"),
                        folder.resolve("client.key"));
        return EventStore.migrate(Stores.configAt(url, "keys"));
    }

    private void openssl(String arguments) throws IOException, InterruptedException {
        var process = new ProcessBuilder(("openssl " + arguments).split(" ", -1))
                .directory(folder.toFile())
                .redirectErrorStream(true)
                .start();
        var printed = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(process.waitFor()).as(printed).isZero();
    }
}
