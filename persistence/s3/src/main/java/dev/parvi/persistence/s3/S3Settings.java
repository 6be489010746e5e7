package dev.parvi.persistence.s3;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import dev.parvi.core.copy.TransferFailure;
import java.net.URI;
import java.net.URISyntaxException;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/** The settings under {@code parvi.persistence.s3}. {@code reference.conf} describes them. */
record S3Settings(@Nullable URI endpoint, String region, Duration timeout) {
    static final String ENDPOINT = "parvi.persistence.s3.endpoint";
    static final String REGION = "parvi.persistence.s3.region";
    static final String TIMEOUT = "parvi.persistence.s3.timeout";

    S3Settings {
        if (!region.matches("[\\w-]*")) throw new TransferFailure(REGION + " must be a name such as eu-central-1");
        if (timeout.compareTo(Duration.ofSeconds(1)) < 0 || timeout.compareTo(Duration.ofHours(1)) > 0)
            throw new TransferFailure(TIMEOUT + " must be between 1s and 1h");
    }

    /** An invalid value throws a {@link TransferFailure} that names its key. */
    static S3Settings from(Config config) {
        try {
            return new S3Settings(
                    endpoint(config.getString(ENDPOINT)), config.getString(REGION), config.getDuration(TIMEOUT));
        } catch (ConfigException wrong) {
            throw new TransferFailure("A setting is invalid: " + wrong.getMessage(), wrong);
        }
    }

    /** Returns the server's name for messages. */
    String server() {
        return endpoint == null ? "Amazon S3" : endpoint.toString();
    }

    /** The failure has neither the value nor a cause, which may contain a password. */
    private static @Nullable URI endpoint(String text) {
        if (text.isEmpty()) return null;
        var invalid = ENDPOINT + " must be a URL such as https://s3.example.org:9000, without credentials";
        try {
            var url = new URI(text);
            if (text.matches("https?://[^@?#]+") && url.getHost() != null && url.getPort() <= 65_535) return url;
            throw new TransferFailure(invalid);
        } catch (URISyntaxException malformed) {
            throw new TransferFailure(invalid);
        }
    }
}
