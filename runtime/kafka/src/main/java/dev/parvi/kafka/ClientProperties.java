package dev.parvi.kafka;

import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.clients.CommonClientConfigs;
import org.apache.kafka.clients.admin.AdminClientConfig;
import org.apache.kafka.clients.consumer.ConsumerConfig;
import org.apache.kafka.clients.consumer.CooperativeStickyAssignor;
import org.apache.kafka.clients.producer.ProducerConfig;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.common.config.SaslConfigs;
import org.apache.kafka.common.config.types.Password;
import org.apache.kafka.common.security.JaasContext;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The properties of Kafka's clients: those on which the guarantees depend, those of the user, and defaults. Values are never logged here,
 * because they may be secret.
 */
final class ClientProperties {
    /** The time after which another node gets the partitions of one that is lost. */
    static final Duration SESSION = Duration.ofSeconds(10);

    private static final Logger LOG = LoggerFactory.getLogger(ClientProperties.class);

    /** Set by Parvi, with the reason or the setting to use instead. */
    private static final Map<String, String> FIXED = Map.ofEntries(
            Map.entry(CommonClientConfigs.BOOTSTRAP_SERVERS_CONFIG, "set parvi.kafka.servers instead"),
            Map.entry(CommonClientConfigs.GROUP_ID_CONFIG, "set parvi.kafka.group instead"),
            Map.entry(ProducerConfig.ACKS_CONFIG, "records could be lost"),
            Map.entry(ProducerConfig.ENABLE_IDEMPOTENCE_CONFIG, "records could be out of order"),
            Map.entry(ProducerConfig.TRANSACTIONAL_ID_CONFIG, "Parvi needs its own"),
            Map.entry(ProducerConfig.KEY_SERIALIZER_CLASS_CONFIG, "see the format of a topic"),
            Map.entry(ProducerConfig.VALUE_SERIALIZER_CLASS_CONFIG, "see the format of a topic"),
            Map.entry(ConsumerConfig.KEY_DESERIALIZER_CLASS_CONFIG, "see the format of a topic"),
            Map.entry(ConsumerConfig.VALUE_DESERIALIZER_CLASS_CONFIG, "see the format of a topic"),
            Map.entry(ConsumerConfig.GROUP_PROTOCOL_CONFIG, "Parvi needs the classic protocol"),
            Map.entry(ConsumerConfig.SESSION_TIMEOUT_MS_CONFIG, "two nodes could handle the same record"),
            Map.entry(ConsumerConfig.ENABLE_AUTO_COMMIT_CONFIG, "records could be lost"),
            Map.entry(ConsumerConfig.ISOLATION_LEVEL_CONFIG, "records of aborted transactions would be read"));

    private final KafkaSettings settings;

    ClientProperties(KafkaSettings settings) {
        this.settings = settings;
    }

    /** Throws an {@link IllegalArgumentException} that names the setting which Kafka or Parvi cannot accept. */
    void check() {
        var known = new HashSet<>(ProducerConfig.configNames());
        known.addAll(ConsumerConfig.configNames());
        for (var key : settings.client().keySet()) {
            var reason = FIXED.get(key);
            if (reason != null) throw new IllegalArgumentException(name(key) + " cannot be set: " + reason);
            if (!known.contains(key))
                LOG.warn("{} is not a setting of Kafka's clients; only plug-ins can use it", name(key));
        }
        check(ProducerConfig.configDef());
        check(ConsumerConfig.configDef());
        checkLogin();
    }

    private void check(ConfigDef definition) {
        settings.client().forEach((key, value) -> {
            var known = definition.configKeys().get(key);
            // Kafka replaces variables such as ${file:...} later.
            if (known == null || value.contains("${")) return;
            try {
                var parsed = ConfigDef.parseType(key, value, known.type);
                if (known.validator != null) known.validator.ensureValid(key, parsed);
            } catch (ConfigException wrong) {
                // Its message contains the value.
                throw new IllegalArgumentException(name(key) + " must be a valid "
                        + known.type.name().toLowerCase(Locale.ROOT)
                        + (known.validator == null ? "" : ": " + known.validator));
            }
        });
    }

    private void checkLogin() {
        var login = settings.client().get(SaslConfigs.SASL_JAAS_CONFIG);
        if (login == null || login.contains("${")) return;
        try {
            JaasContext.loadClientContext(Map.of(SaslConfigs.SASL_JAAS_CONFIG, new Password(login)));
        } catch (IllegalArgumentException unreadable) {
            // Its message may contain a part of the password.
            throw new IllegalArgumentException(name(SaslConfigs.SASL_JAAS_CONFIG)
                    + " must have the form: CLASS required username=\"NAME\" password=\"PASSWORD\";");
        }
    }

    private static String name(String key) {
        return KafkaSettings.AT + "client." + key;
    }

    Map<String, Object> ofProducer() {
        var all = new HashMap<String, Object>();
        // An event that cannot be written is delivered again, after the other waiting events.
        all.put(ProducerConfig.DELIVERY_TIMEOUT_MS_CONFIG, 30_000);
        all.put(ProducerConfig.REQUEST_TIMEOUT_MS_CONFIG, 10_000);
        all.put(ProducerConfig.MAX_BLOCK_MS_CONFIG, 30_000);
        // Each entity waits for its record, so records accumulate while others are in flight.
        all.put(ProducerConfig.LINGER_MS_CONFIG, 0);
        addOwn(all, ProducerConfig.configNames());
        all.put(ProducerConfig.ACKS_CONFIG, "all");
        all.put(ProducerConfig.ENABLE_IDEMPOTENCE_CONFIG, true);
        return all;
    }

    Map<String, Object> ofConsumer(String group) {
        var all = new HashMap<String, Object>();
        all.put(ConsumerConfig.AUTO_OFFSET_RESET_CONFIG, "earliest");
        all.put(ConsumerConfig.PARTITION_ASSIGNMENT_STRATEGY_CONFIG, CooperativeStickyAssignor.class.getName());
        addOwn(all, ConsumerConfig.configNames());
        all.put(ConsumerConfig.GROUP_ID_CONFIG, group);
        all.put(ConsumerConfig.SESSION_TIMEOUT_MS_CONFIG, (int) SESSION.toMillis());
        all.put(ConsumerConfig.ENABLE_AUTO_COMMIT_CONFIG, false);
        all.put(ConsumerConfig.ISOLATION_LEVEL_CONFIG, "read_committed");
        all.put(ConsumerConfig.ALLOW_AUTO_CREATE_TOPICS_CONFIG, false);
        return all;
    }

    /**
     * Returns the properties of a consumer that reads topics without a group.
     *
     * @param use distinguishes it from the other clients of this node
     */
    Map<String, Object> ofReader(String use) {
        var all = ofConsumer(use);
        all.merge(ConsumerConfig.CLIENT_ID_CONFIG, use, (node, added) -> node + "-" + added);
        return all;
    }

    Map<String, Object> ofAdmin() {
        var all = new HashMap<String, Object>();
        addOwn(all, AdminClientConfig.configNames());
        // Kafka refuses a shorter time for a call than for a request.
        all.put(AdminClientConfig.REQUEST_TIMEOUT_MS_CONFIG, 5_000);
        all.put(AdminClientConfig.DEFAULT_API_TIMEOUT_MS_CONFIG, 10_000);
        return all;
    }

    /**
     * Returns the properties of a producer for transactions.
     *
     * @param use distinguishes it from the other clients of this node
     * @param id the transactional id
     */
    Map<String, Object> ofTransactions(String use, String id) {
        var all = ofProducer();
        all.merge(ProducerConfig.CLIENT_ID_CONFIG, use, (node, added) -> node + "-" + added);
        all.put(ProducerConfig.TRANSACTIONAL_ID_CONFIG, id);
        all.put(ProducerConfig.TRANSACTION_TIMEOUT_CONFIG, 10_000);
        // Kafka refuses a shorter time for a delivery than for a request and this pause.
        all.put(ProducerConfig.LINGER_MS_CONFIG, 0);
        all.put(ProducerConfig.DELIVERY_TIMEOUT_MS_CONFIG, 8_000);
        all.put(ProducerConfig.REQUEST_TIMEOUT_MS_CONFIG, 5_000);
        all.put(ProducerConfig.MAX_BLOCK_MS_CONFIG, 10_000);
        return all;
    }

    /** Adds the settings of the user that this client knows, and those that none knows. */
    private void addOwn(Map<String, Object> all, Set<String> known) {
        var others = new HashSet<>(ProducerConfig.configNames());
        others.addAll(ConsumerConfig.configNames());
        others.removeAll(known);
        all.put(CommonClientConfigs.CLIENT_ID_CONFIG, "parvi-" + settings.node());
        settings.client().forEach((key, value) -> {
            if (!others.contains(key)) all.put(key, value);
        });
        all.put(CommonClientConfigs.BOOTSTRAP_SERVERS_CONFIG, settings.servers());
    }
}
