package dev.parvi.persistence.s3;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.util.Map;

/** Directs the SDK to a local server. System properties come first in its chain, so it never looks for the machine's credentials. */
final class S3Access {
    static final String REGION = "us-east-1";
    static final String SECRET = "secret-of-the-tests";

    private S3Access() {}

    /** Applies to all later requests of this JVM. */
    static void signInAs(String user, String secret) {
        System.setProperty("aws.disableEc2Metadata", "true");
        System.setProperty("aws.accessKeyId", user);
        System.setProperty("aws.secretAccessKey", secret);
    }

    static String endpoint(int port) {
        return "http://127.0.0.1:" + port;
    }

    /** Signs in as the user that may write, and returns the settings for a server on this port. */
    static Config to(int port) {
        signInAs("writer", SECRET);
        return ConfigFactory.parseMap(Map.of(S3Settings.ENDPOINT, endpoint(port), S3Settings.REGION, REGION))
                .withFallback(ConfigFactory.defaultReference());
    }
}
