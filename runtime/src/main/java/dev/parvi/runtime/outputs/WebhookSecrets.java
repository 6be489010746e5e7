package dev.parvi.runtime.outputs;

import dev.parvi.protobuf.text.SavedText;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.Base64;
import java.util.List;
import java.util.StringJoiner;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;
import org.jspecify.annotations.Nullable;

/**
 * Signs requests with each secret of a file. The file is read each time, so that secrets can change while the node runs.
 *
 * <p>Source: Standard Webhooks 1.0.0, symmetric signatures.
 */
final class WebhookSecrets {
    private static final String PREFIX = "whsec_";
    private static final String ALGORITHM = "HmacSHA256";
    private static final int BYTES_MIN = 24;

    private final Path file;
    private final String key;
    private volatile @Nullable Decoded last;

    /** Reading the file is cheap, but decoding it for each request is not. */
    private record Decoded(ByteBuffer content, List<byte[]> secrets) {}

    /** @param key the setting that names the file */
    WebhookSecrets(Path file, String key) {
        this.file = file;
        this.key = key;
    }

    /** Returns the value of {@code webhook-signature}. Throws an {@link IllegalArgumentException} that names the setting. */
    String sign(String id, long seconds, byte[] body) {
        var signatures = new StringJoiner(" ");
        for (var secret : read()) {
            try {
                var mac = Mac.getInstance(ALGORITHM);
                mac.init(new SecretKeySpec(secret, ALGORITHM));
                mac.update((id + "." + seconds + ".").getBytes(StandardCharsets.UTF_8));
                signatures.add("v1," + Base64.getEncoder().encodeToString(mac.doFinal(body)));
            } catch (GeneralSecurityException missing) {
                throw new IllegalStateException("this JDK lacks " + ALGORITHM, missing);
            }
        }
        return signatures.toString();
    }

    List<byte[]> read() {
        try {
            var content = ByteBuffer.wrap(Files.readAllBytes(file));
            var known = last;
            if (known != null && known.content.equals(content)) return known.secrets;
            var secrets = SavedText.read(file)
                    .lines()
                    .map(String::strip)
                    .filter(line -> !line.isEmpty())
                    .map(this::decode)
                    .toList();
            if (secrets.isEmpty()) throw invalid();
            last = new Decoded(content, secrets);
            return secrets;
        } catch (IOException unreadable) {
            throw new IllegalArgumentException(
                    key + ": " + file + " is missing or cannot be read: " + unreadable, unreadable);
        }
    }

    private byte[] decode(String line) {
        byte[] secret;
        try {
            secret = Base64.getDecoder().decode(line.startsWith(PREFIX) ? line.substring(PREFIX.length()) : line);
        } catch (IllegalArgumentException malformed) {
            throw invalid();
        }
        if (secret.length < BYTES_MIN) throw invalid();
        return secret;
    }

    private IllegalArgumentException invalid() {
        return new IllegalArgumentException(key + ": " + file + " must be UTF-8, with " + PREFIX + " and at least "
                + BYTES_MIN + " bytes in Base64 on each line");
    }
}
