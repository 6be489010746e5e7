package dev.parvi.kafka;

import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.common.errors.AuthenticationException;
import org.apache.kafka.common.errors.SslAuthenticationException;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;

/** Explains failures of Kafka's clients by the settings to check. */
final class KafkaFailures {
    private static final String AT = KafkaSettings.AT;
    private static final int CAUSES_MAX = 20;

    private KafkaFailures() {}

    static KafkaException explained(Throwable failure) {
        return new KafkaException(explain(failure), failure);
    }

    static String explain(Throwable failure) {
        var causes = causes(failure);
        var root = causes.get(causes.size() - 1);
        for (var cause : causes) {
            var message = String.valueOf(cause.getMessage());
            if (cause instanceof SslAuthenticationException)
                return "the TLS connection fails; check " + AT + "client.ssl.truststore.location: " + root;
            if (cause instanceof AuthenticationException)
                return "Kafka refuses the login; check " + AT + "client.sasl.jaas.config: " + message;
            if (cause instanceof TimeoutException)
                return cause.getCause() instanceof UnknownTopicOrPartitionException
                        ? "the topic does not exist: " + message
                        : "Kafka does not respond; check " + AT + "servers: " + message;
            if (cause instanceof ConfigException && message.contains("resolvable"))
                return "no name in " + AT + "servers can be resolved";
            // The message may contain a part of the password.
            if (cause instanceof IllegalArgumentException && message.contains("JAAS"))
                return "the login cannot be read; check " + AT + "client.sasl.jaas.config";
        }
        return root.toString();
    }

    /** Returns the failure and its causes. */
    static List<Throwable> causes(Throwable failure) {
        return Stream.iterate(failure, Objects::nonNull, Throwable::getCause)
                .limit(CAUSES_MAX)
                .toList();
    }
}
