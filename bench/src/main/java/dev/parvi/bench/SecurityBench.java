package dev.parvi.bench;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.crypto.RSASSASigner;
import com.nimbusds.jose.jwk.JWKSet;
import com.nimbusds.jose.jwk.gen.RSAKeyGenerator;
import com.nimbusds.jwt.JWTClaimsSet;
import com.nimbusds.jwt.SignedJWT;
import dev.parvi.http.tls.CertificateAuthority;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Date;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Measures the cost of tokens and of TLS. */
@Command(
        name = "security",
        mixinStandardHelpOptions = true,
        sortOptions = false,
        description = "Compares plain commands to commands with a token, and with a token over TLS.")
final class SecurityBench implements Callable<Integer> {
    private static final String ISSUER = "https://id.example.org";

    @Option(
            names = "--turns",
            defaultValue = "3",
            description = "The number of measurements per node (default: ${DEFAULT-VALUE}).")
    private int turns;

    @Option(
            names = "--seconds",
            defaultValue = "10",
            description = "Seconds per measurement (default: ${DEFAULT-VALUE}).")
    private int seconds;

    @Option(names = "--json", paramLabel = "FILE", description = "Write the results to this file as JSON.")
    private @Nullable Path json;

    private final Report report = new Report();

    @Override
    public Integer call() throws IOException, JOSEException {
        if (!WrkRun.isInstalled()) {
            System.err.println("The benchmark needs wrk: apt-get install wrk");
            return 1;
        }
        var folder = Files.createTempDirectory("parvi-bench");
        var keys = folder.resolve("keys.json");
        var header = List.of("Authorization: Bearer " + createToken(keys));
        var signIn = List.of(
                "parvi.security.clients=signed-in",
                "parvi.security.issuer=" + ISSUER,
                "parvi.security.audience=[parvi]",
                "parvi.security.keys=" + keys);
        var certificate = folder.resolve("certificate");
        CertificateAuthority.create("Benchmark").issue(certificate, "node", List.of(), List.of("127.0.0.1"));
        var tls = Bench.with(signIn, "parvi.http.tls.folder=" + certificate);
        try (var plainNode = MeasuredNode.start(folder.resolve("plain"), List.of());
                var tokenNode = MeasuredNode.start(folder.resolve("token"), signIn);
                var tlsNode = MeasuredNode.start(folder.resolve("tls"), tls)) {
            var plain = new ComparedNode("plain", plainNode);
            var nodes = List.of(
                    plain,
                    new ComparedNode("with a token", tokenNode, tokenNode.url(), header),
                    new ComparedNode(
                            "with a token over TLS", tlsNode, tlsNode.url().replace("http:", "https:"), header));
            nodes.forEach(node -> node.node().awaitReady());
            ComparedNode.run(nodes, new WrkRun(folder), Duration.ofSeconds(seconds), turns);
            nodes.forEach(node -> System.out.println(report.add(node.comparedTo(plain))));
            if (json != null) Files.writeString(json, report.toJson());
            return 0;
        } finally {
            Bench.delete(folder);
        }
    }

    /** Creates a key of an identity provider, writes its public part to a file and returns a token that it signs. */
    private static String createToken(Path keys) throws IOException, JOSEException {
        var key = new RSAKeyGenerator(2048).keyID("bench").generate();
        Files.writeString(keys, new JWKSet(key).toString());
        var claims = new JWTClaimsSet.Builder()
                .issuer(ISSUER)
                .audience("parvi")
                .subject("alice")
                .claim("roles", List.of("teller"))
                .expirationTime(Date.from(Instant.now().plus(Duration.ofDays(1))))
                .build();
        var token = new SignedJWT(
                new JWSHeader.Builder(JWSAlgorithm.RS256).keyID("bench").build(), claims);
        token.sign(new RSASSASigner(key));
        return token.serialize();
    }
}
