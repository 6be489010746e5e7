package dev.parvi.kafka;

import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.common.errors.AuthenticationException;
import org.apache.kafka.common.errors.InterruptException;
import org.apache.kafka.common.errors.SslAuthenticationException;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;

/** Explains failures of Kafka's clients by the settings to check. */
final class KafkaFailures {
    private static final String AT = KafkaSettings.AT;
    private static final int CAUSES_MAX = 20;
    private static final Pattern UNREADABLE = Pattern.compile(
            "(?:fetching the next record from|corrupt message when fetching offset \\d+ for topic-partition) (\\S+)-(\\d+)");

    private KafkaFailures() {}

    /** Waits for a client, which has time limits of its own, and throws its failure. */
    static <T> T await(Future<T> answer) {
        try {
            return answer.get();
        } catch (ExecutionException failed) {
            throw failed.getCause() instanceof KafkaException known ? known : new KafkaException(failed);
        } catch (InterruptedException interrupted) {
            throw new InterruptException(interrupted);
        }
    }

    static KafkaException explained(Throwable failure) {
        return new KafkaException(explain(failure), failure);
    }

    static String explain(Throwable failure) {
        var causes = causes(failure);
        var root = causes.get(causes.size() - 1);
        for (var cause : causes) {
            var message = String.valueOf(cause.getMessage());
            if (isOfCodec(cause))
                return "the library for its compression cannot be loaded; set java.io.tmpdir to a folder without noexec, and restart: "
                        + cause;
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

    static boolean isOfCodec(Throwable failure) {
        return failure instanceof Error && failure.toString().matches("(?is).*(snappy|zstd).*");
    }

    /** Returns the partition whose next record the consumer cannot read, if that is the failure. Only its message names it. */
    static Optional<TopicPartition> partitionOf(KafkaException failure) {
        return UNREADABLE
                .matcher(String.valueOf(failure.getMessage()))
                .results()
                .findFirst()
                .map(found -> new TopicPartition(found.group(1), Integer.parseInt(found.group(2))));
    }

    /** Returns the failure and its causes. */
    static List<Throwable> causes(Throwable failure) {
        return Stream.iterate(failure, Objects::nonNull, Throwable::getCause)
                .limit(CAUSES_MAX)
                .toList();
    }
}
