package dev.parvi.persistence.s3;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.typesafe.config.Config;
import java.io.File;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.StaticCredentialsProvider;
import software.amazon.awssdk.core.checksums.RequestChecksumCalculation;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.S3Object;

/** A real S3 server on the loopback address: SeaweedFS, with the bucket {@link #BUCKET} and the users "writer" and "reader". */
final class SeaweedServer implements AutoCloseable {
    static final String BUCKET = "backups";

    private static final String USERS = """
            {"identities": [
              {"name": "admin", "credentials": [{"accessKey": "admin", "secretKey": "SECRET"}], "actions": ["Admin"]},
              {"name": "writer", "credentials": [{"accessKey": "writer", "secretKey": "SECRET"}], "actions": ["Read", "List", "Write"]},
              {"name": "reader", "credentials": [{"accessKey": "reader", "secretKey": "SECRET"}], "actions": ["Read", "List"]}]}
            """.replace("SECRET", S3Access.SECRET);

    private final Process process;
    private final int port;
    private final List<Path> leftovers;
    private final S3Client admin;

    private SeaweedServer(Process process, int port, List<Path> leftovers) {
        this.leftovers = leftovers;
        this.process = process;
        this.port = port;
        S3Access.signInAs("writer", S3Access.SECRET);
        this.admin = S3Client.builder()
                .endpointOverride(URI.create(S3Access.endpoint(port)))
                .forcePathStyle(true)
                .requestChecksumCalculation(RequestChecksumCalculation.WHEN_REQUIRED)
                .serviceConfiguration(s3 -> s3.chunkedEncodingEnabled(false))
                .region(Region.of(S3Access.REGION))
                .credentialsProvider(
                        StaticCredentialsProvider.create(AwsBasicCredentials.create("admin", S3Access.SECRET)))
                .build();
    }

    /** Skips the test if the program {@code weed} is missing. */
    static SeaweedServer start(Path folder) throws IOException {
        var program = Stream.of(System.getenv("PATH").split(File.pathSeparator))
                .map(each -> Path.of(each, "weed"))
                .filter(Files::isExecutable)
                .findFirst();
        assumeTrue(program.isPresent(), "skipped, not passed: it needs SeaweedFS");
        Files.writeString(folder.resolve("users.json"), USERS);
        var command = new ArrayList<>(List.of(program.orElseThrow().toString(), "server"));
        command.addAll(List.of("""
                -dir=. -ip=127.0.0.1 -ip.bind=127.0.0.1 -master.telemetry=false -master.peers=none -master.volumeSizeLimitMB=64
                -volume.max=100 -volume.minFreeSpace=0 -volume.preStopSeconds=0 -filer.localSocket=filer.sock
                -s3 -s3.config=users.json -s3.port.iceberg=0 -s3.localSocket=s3.sock
                """.strip().split("\\s+")));
        var leftovers = new ArrayList<Path>();
        var sockets = new ArrayList<ServerSocket>();
        for (var service : List.of("s3", "master", "volume", "filer"))
            for (var option : List.of(".port=", ".port.grpc=")) {
                var socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
                sockets.add(socket);
                command.add("-" + service + option + socket.getLocalPort());
                // SeaweedFS has no option for the place of these sockets.
                if (option.contains("grpc"))
                    leftovers.add(Path.of("/tmp", "seaweedfs-" + service + "-grpc-" + socket.getLocalPort() + ".sock"));
            }
        for (var socket : sockets) socket.close();
        var log = folder.resolve("weed.log");
        var builder = new ProcessBuilder(command)
                .directory(folder.toFile())
                .redirectErrorStream(true)
                .redirectOutput(log.toFile());
        builder.environment().clear();
        var server = new SeaweedServer(builder.start(), sockets.get(0).getLocalPort(), leftovers);
        try {
            server.awaitBucket();
            return server;
        } catch (RuntimeException failure) {
            server.close();
            throw new AssertionError("SeaweedFS did not start:\n" + Files.readString(log), failure);
        }
    }

    private void awaitBucket() {
        await().atMost(Duration.ofMinutes(2))
                .failFast(() -> !process.isAlive())
                .ignoreExceptions()
                .untilAsserted(() -> {
                    if (admin.listBuckets().buckets().isEmpty()) admin.createBucket(create -> create.bucket(BUCKET));
                    put("ready");
                });
    }

    /** Signs in as "writer", and returns the settings for this server. */
    Config config() {
        return S3Access.to(port);
    }

    void put(String key) {
        admin.putObject(put -> put.bucket(BUCKET).key(key), RequestBody.fromString("other"));
    }

    List<String> keys(String prefix) {
        return admin.listObjectsV2Paginator(list -> list.bucket(BUCKET).prefix(prefix)).contents().stream()
                .map(S3Object::key)
                .toList();
    }

    @Override
    public void close() throws IOException {
        admin.close();
        process.destroyForcibly().onExit().join();
        for (var file : leftovers) Files.deleteIfExists(file);
    }
}
