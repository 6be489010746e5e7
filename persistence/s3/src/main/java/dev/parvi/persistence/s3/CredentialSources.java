package dev.parvi.persistence.s3;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Pattern;
import software.amazon.awssdk.auth.credentials.AwsCredentials;
import software.amazon.awssdk.auth.credentials.AwsCredentialsProvider;
import software.amazon.awssdk.auth.credentials.ContainerCredentialsProvider;
import software.amazon.awssdk.auth.credentials.EnvironmentVariableCredentialsProvider;
import software.amazon.awssdk.auth.credentials.InstanceProfileCredentialsProvider;
import software.amazon.awssdk.auth.credentials.ProfileCredentialsProvider;
import software.amazon.awssdk.auth.credentials.SystemPropertyCredentialsProvider;
import software.amazon.awssdk.auth.credentials.WebIdentityTokenFileCredentialsProvider;
import software.amazon.awssdk.profiles.ProfileFileSupplier;
import software.amazon.awssdk.utils.SdkAutoCloseable;

/**
 * Asks the sources of the SDK's default chain, in its order, for each request. The chain would stay with the first one that works, so a pod would
 * keep the role of its machine after one failure of its own. Each source keeps its credentials while they are valid. Thread-safe.
 */
final class CredentialSources implements AwsCredentialsProvider, AutoCloseable {
    /** The SDK's words for a source that is not set up. */
    private static final Pattern NOT_SET = Pattern.compile(
            "must be specified|must be set|contained no credentials for profile 'default'|have been disabled|are set\\.");

    private final Map<String, AwsCredentialsProvider> sources = new LinkedHashMap<>();
    private volatile String failures = "";

    CredentialSources() {
        sources.put("the system properties", SystemPropertyCredentialsProvider.create());
        sources.put("the variables", EnvironmentVariableCredentialsProvider.create());
        sources.put("the role of the service account", WebIdentityTokenFileCredentialsProvider.create());
        sources.put(
                "the profile",
                ProfileCredentialsProvider.builder()
                        .profileFile(ProfileFileSupplier.defaultSupplier())
                        .build());
        sources.put(
                "the role of the container",
                ContainerCredentialsProvider.builder().build());
        sources.put("the role of the machine", InstanceProfileCredentialsProvider.create());
    }

    /** Throws {@link Missing} if no source has any. */
    @Override
    public AwsCredentials resolveCredentials() {
        var failed = new StringBuilder();
        try {
            for (var source : sources.entrySet())
                try {
                    return source.getValue().resolveCredentials();
                } catch (RuntimeException failure) {
                    var reason = Objects.toString(failure.getMessage(), failure.toString());
                    if (!NOT_SET.matcher(reason).find())
                        failed.append("; " + source.getKey() + " has failed: " + reason);
                }
            throw new Missing();
        } finally {
            failures = failed.toString();
        }
    }

    /** Returns why the last request has passed over sources that are set up, each after a semicolon. */
    String failures() {
        return failures;
    }

    @Override
    public void close() {
        for (var source : sources.values()) if (source instanceof SdkAutoCloseable open) open.close();
    }

    static final class Missing extends RuntimeException {}
}
