package dev.parvi.kafka;

import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.clients.CommonClientConfigs;
import org.apache.kafka.clients.admin.AdminClientConfig;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.consumer.ConsumerConfig;
import org.apache.kafka.clients.consumer.CooperativeStickyAssignor;
import org.apache.kafka.clients.producer.ProducerConfig;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.common.config.SaslConfigs;
import org.apache.kafka.common.config.types.Password;
import org.apache.kafka.common.security.JaasContext;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The properties of Kafka's clients: those on which the guarantees depend, those of the user, and defaults. Values are never logged here,
 * because they may be secret.
 */
final class ClientProperties {
    /** The shortest time after which another node gets the partitions of one that is lost. */
    static final Duration SESSION = Duration.ofSeconds(10);

    private static final Logger LOG = LoggerFactory.getLogger(ClientProperties.class);

    private static final String WRITER = ByteArraySerializer.class.getName();
    private static final String READER = ByteArrayDeserializer.class.getName();
    private static final String FORMAT = "see the format of a topic";
    private static final int REQUEST_MILLIS_MIN = 5_000;
    private static final int REQUEST_MILLIS_MAX = 20_000;

    private static final Map<String, Fixed> FIXED = Map.ofEntries(
            fixed(CommonClientConfigs.BOOTSTRAP_SERVERS_CONFIG, "set parvi.kafka.servers instead"),
            fixed(CommonClientConfigs.GROUP_ID_CONFIG, "set parvi.kafka.group instead"),
            fixed(ProducerConfig.ACKS_CONFIG, "records could be lost", "all", "-1"),
            fixed(ProducerConfig.ENABLE_IDEMPOTENCE_CONFIG, "records could be out of order", "true"),
            fixed(ProducerConfig.TRANSACTIONAL_ID_CONFIG, "Parvi needs its own"),
            fixed(ProducerConfig.KEY_SERIALIZER_CLASS_CONFIG, FORMAT, WRITER),
            fixed(ProducerConfig.VALUE_SERIALIZER_CLASS_CONFIG, FORMAT, WRITER),
            fixed(ConsumerConfig.KEY_DESERIALIZER_CLASS_CONFIG, FORMAT, READER),
            fixed(ConsumerConfig.VALUE_DESERIALIZER_CLASS_CONFIG, FORMAT, READER),
            fixed(ConsumerConfig.GROUP_PROTOCOL_CONFIG, "Parvi needs the classic protocol", "classic"),
            fixed(ConsumerConfig.ENABLE_AUTO_COMMIT_CONFIG, "records could be lost", "false"),
            fixed(
                    ConsumerConfig.ISOLATION_LEVEL_CONFIG,
                    "records of aborted transactions would be read",
                    "read_committed"));

    private final KafkaSettings settings;

    /**
     * A setting that Parvi sets itself.
     *
     * @param reason why it cannot be changed, or the setting to use instead
     * @param same the values that change nothing
     */
    private record Fixed(String reason, List<String> same) {
        void check(String key, String value) {
            if (same.stream().anyMatch(value.strip()::equalsIgnoreCase)) return;
            var other = same.isEmpty() ? "" : " to another value than " + same.get(0);
            throw new IllegalArgumentException(name(key) + " cannot be set" + other + ": " + reason);
        }
    }

    private static Map.Entry<String, Fixed> fixed(String key, String reason, String... same) {
        return Map.entry(key, new Fixed(reason, List.of(same)));
    }

    ClientProperties(KafkaSettings settings) {
        this.settings = settings;
    }

    /** Throws an {@link IllegalArgumentException} that names the setting which Kafka or Parvi cannot accept. */
    void check() {
        var known = new HashSet<>(ProducerConfig.configNames());
        known.addAll(ConsumerConfig.configNames());
        settings.client().forEach((key, value) -> {
            var fixed = FIXED.get(key);
            if (fixed != null) fixed.check(key, value);
            if (!known.contains(key) && !key.startsWith(KafkaSettings.PROVIDERS))
                LOG.warn("{} is not a setting of Kafka's clients; only plug-ins can use it", name(key));
        });
        check(ProducerConfig.configDef());
        check(ConsumerConfig.configDef());
        checkLogin();
        checkSession();
        checkProducers();
    }

    private void checkSession() {
        var session = sessionMillis();
        if (session < SESSION.toMillis())
            throw new IllegalArgumentException(
                    name(ConsumerConfig.SESSION_TIMEOUT_MS_CONFIG) + " must be a number of at least "
                            + SESSION.toMillis() + ": two nodes could handle the same record");
        var reads = !settings.in().isEmpty() || settings.out().stream().anyMatch(KafkaSettings.Out::isExactlyOnce);
        if (reads && millis(ConsumerConfig.HEARTBEAT_INTERVAL_MS_CONFIG) >= session)
            throw new IllegalArgumentException(name(ConsumerConfig.HEARTBEAT_INTERVAL_MS_CONFIG)
                    + " must be less than session.timeout.ms, which is " + session);
    }

    /** Kafka checks combinations of settings only when the first record needs a producer. */
    private void checkProducers() {
        var isPlain = settings.out().stream().anyMatch(out -> !out.isExactlyOnce());
        var all = isPlain ? ofProducer() : ofTransactions("check", "check");
        all.entrySet()
                .removeIf(each -> each.getKey().startsWith(KafkaSettings.PROVIDERS)
                        || String.valueOf(each.getValue()).contains("${"));
        try {
            var config = new ProducerConfig(all);
            var needed = config.getInt(ProducerConfig.REQUEST_TIMEOUT_MS_CONFIG)
                    + config.getLong(ProducerConfig.LINGER_MS_CONFIG);
            if (all.containsKey(ProducerConfig.DELIVERY_TIMEOUT_MS_CONFIG)
                    && config.getInt(ProducerConfig.DELIVERY_TIMEOUT_MS_CONFIG) < needed)
                throw new IllegalArgumentException(name(ProducerConfig.DELIVERY_TIMEOUT_MS_CONFIG)
                        + " must be at least request.timeout.ms and linger.ms together, which is " + needed);
        } catch (ConfigException wrong) {
            throw new IllegalArgumentException(KafkaSettings.AT + "client: " + wrong.getMessage(), wrong);
        }
    }

    /** Returns a time that the user has set, or 0 if there is none or if it is a variable. */
    private int millis(String key) {
        var value = settings.client().get(key);
        return value == null || value.contains("${") ? 0 : Integer.parseInt(value.strip());
    }

    private int sessionMillis() {
        return settings.client().containsKey(ConsumerConfig.SESSION_TIMEOUT_MS_CONFIG)
                ? millis(ConsumerConfig.SESSION_TIMEOUT_MS_CONFIG)
                : (int) SESSION.toMillis();
    }

    /** Returns the time for a request of clients that should fail soon. Some services need a longer one, which the user then sets. */
    private int shortRequestMillis() {
        var asked = Math.min(millis(CommonClientConfigs.REQUEST_TIMEOUT_MS_CONFIG), REQUEST_MILLIS_MAX);
        return Math.max(REQUEST_MILLIS_MIN, asked);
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
        // Without this setting, Kafka chooses a time that fits the other two.
        if (!settings.client().containsKey(ProducerConfig.REQUEST_TIMEOUT_MS_CONFIG)
                && !settings.client().containsKey(ProducerConfig.LINGER_MS_CONFIG))
            all.put(ProducerConfig.DELIVERY_TIMEOUT_MS_CONFIG, 30_000);
        all.put(ProducerConfig.REQUEST_TIMEOUT_MS_CONFIG, 10_000);
        all.put(ProducerConfig.MAX_BLOCK_MS_CONFIG, 30_000);
        // Each entity waits for its record, so records accumulate while others are in flight.
        all.put(ProducerConfig.LINGER_MS_CONFIG, 0);
        addOwn(all, ProducerConfig.configNames());
        all.put(ProducerConfig.ACKS_CONFIG, "all");
        all.put(ProducerConfig.ENABLE_IDEMPOTENCE_CONFIG, true);
        all.put(ProducerConfig.KEY_SERIALIZER_CLASS_CONFIG, ByteArraySerializer.class);
        all.put(ProducerConfig.VALUE_SERIALIZER_CLASS_CONFIG, ByteArraySerializer.class);
        return all;
    }

    Map<String, Object> ofConsumer(String group) {
        var all = new HashMap<String, Object>();

        all.put(ConsumerConfig.PARTITION_ASSIGNMENT_STRATEGY_CONFIG, CooperativeStickyAssignor.class.getName());
        // Otherwise, a topic that was created or deleted may go unnoticed for five minutes.
        all.put(ConsumerConfig.METADATA_MAX_AGE_CONFIG, 10_000);
        addOwn(all, ConsumerConfig.configNames());
        all.put(ConsumerConfig.AUTO_OFFSET_RESET_CONFIG, "none");
        all.put(ConsumerConfig.KEY_DESERIALIZER_CLASS_CONFIG, ByteArrayDeserializer.class);
        all.put(ConsumerConfig.VALUE_DESERIALIZER_CLASS_CONFIG, ByteArrayDeserializer.class);
        all.put(ConsumerConfig.GROUP_ID_CONFIG, group);
        all.put(ConsumerConfig.SESSION_TIMEOUT_MS_CONFIG, sessionMillis());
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
        all.put(ConsumerConfig.AUTO_OFFSET_RESET_CONFIG, "earliest");
        all.merge(ConsumerConfig.CLIENT_ID_CONFIG, use, (node, added) -> node + "-" + added);
        return all;
    }

    /** Returns the user's {@code auto.offset.reset}, with its variables replaced. */
    String offsetReset() {
        var all = new AbstractConfig(new ConfigDef(), settings.client(), false).originals();
        return all.getOrDefault(ConsumerConfig.AUTO_OFFSET_RESET_CONFIG, "earliest")
                .toString()
                .strip();
    }

    boolean compresses() {
        return !settings.client()
                .getOrDefault(ProducerConfig.COMPRESSION_TYPE_CONFIG, "none")
                .equals("none");
    }

    /** Returns where a new consumer group begins. */
    OffsetSpec firstOffsets() {
        var reset = offsetReset().split(":", 2);
        if (reset.length > 1)
            return OffsetSpec.forTimestamp(Math.max(
                    0, System.currentTimeMillis() - Duration.parse(reset[1]).toMillis()));
        return reset[0].equals("latest") ? OffsetSpec.latest() : OffsetSpec.earliest();
    }

    Map<String, Object> ofAdmin() {
        var all = new HashMap<String, Object>();
        addOwn(all, AdminClientConfig.configNames());
        // Kafka refuses a shorter time for a call than for a request.
        all.put(AdminClientConfig.REQUEST_TIMEOUT_MS_CONFIG, shortRequestMillis());
        all.put(AdminClientConfig.DEFAULT_API_TIMEOUT_MS_CONFIG, shortRequestMillis() + 5_000);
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
        all.put(ProducerConfig.TRANSACTION_TIMEOUT_CONFIG, shortRequestMillis() + 5_000);
        // Kafka refuses a shorter time for a delivery than for a request and this pause.
        all.put(ProducerConfig.LINGER_MS_CONFIG, 0);
        all.put(ProducerConfig.DELIVERY_TIMEOUT_MS_CONFIG, shortRequestMillis() + 3_000);
        all.put(ProducerConfig.REQUEST_TIMEOUT_MS_CONFIG, shortRequestMillis());
        all.put(ProducerConfig.MAX_BLOCK_MS_CONFIG, shortRequestMillis() + 5_000);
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
