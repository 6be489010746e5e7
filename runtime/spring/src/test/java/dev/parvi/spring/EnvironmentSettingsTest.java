package dev.parvi.spring;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.boot.env.YamlPropertySourceLoader;
import org.springframework.core.env.AbstractEnvironment;
import org.springframework.core.env.MapPropertySource;
import org.springframework.core.env.SystemEnvironmentPropertySource;
import org.springframework.core.io.ByteArrayResource;

final class EnvironmentSettingsTest {
    private final AbstractEnvironment environment = new AbstractEnvironment() {};

    @Test
    void names_are_relaxed_and_placeholders_are_resolved() {
        yaml("""
                shop.folder: stock
                parvi:
                  node.data: ${shop.folder}/data
                  node.formation.giveUpAfter: 5s
                  persistence.auto_migrate: true
                  security.audit: off
                  http:
                """);
        assertThat(settings())
                .isEqualTo(Map.of(
                        "parvi.node.data", "stock/data",
                        "parvi.node.formation.give-up-after", "5s",
                        "parvi.persistence.auto-migrate", "on",
                        "parvi.security.audit", "off"));
    }

    @Test
    void a_placeholder_without_a_value_is_named_and_the_text_around_it_is_not() {
        yaml("parvi.node.name: ${NAME:shop}");
        assertThat(settings()).containsEntry("parvi.node.name", "shop");

        yaml("parvi.node.data: hunter2/${VOLUME}");
        assertThatThrownBy(this::settings)
                .hasMessageContainingAll("parvi.node.data", "VOLUME")
                .hasMessageNotContaining("hunter2");
        assertThat(EnvironmentSettings.preliminary(environment).values()).containsKey("parvi.node.data");
    }

    @Test
    void a_list_comes_from_the_first_source_that_has_it() {
        yaml("parvi.node.formation.contact-points: ['a:1']");
        yaml("""
                parvi.node.formation.contact-points: ['b:1', 'c:1']
                parvi.security.audience: shop, stock
                parvi.security.role-claims: []
                """);
        assertThat(settings())
                .isEqualTo(Map.of(
                        "parvi.node.formation.contact-points", List.of("a:1"),
                        "parvi.security.audience", List.of("shop", "stock"),
                        "parvi.security.role-claims", List.of()));
    }

    @Test
    void kafka_has_lists_of_objects_and_keys_of_its_own() {
        yaml("""
                parvi.kafka:
                  out:
                    - {entity: account, topic: accounts, oldEvents: false}
                  client:
                    security.protocol: SSL
                    enable.idempotence: true
                """);
        assertThat(settings())
                .isEqualTo(Map.of(
                        "parvi.kafka.out",
                        List.of(Map.of("entity", "account", "topic", "accounts", "old-events", "false")),
                        "parvi.kafka.client",
                        Map.of("security.protocol", "SSL", "enable.idempotence", "true")));
    }

    @Test
    void variables_override_files_in_both_spellings_and_other_variables_are_ignored() {
        var variables = Map.<String, Object>of(
                "PARVI_JAVA_OPTS", "-Xmx1g",
                "PARVI_SERVICE_HOST", "parvi",
                "PARVI_NODE_FORMATION_GIVE_UP_AFTER", "7s",
                "PARVI_PERSISTENCE_AUTOMIGRATE", "on",
                "PARVI_NODE_FORMATION_CONTACT_POINTS", "[\"a:1\", \"b:1\"]",
                "PARVI_SECURITY_AUDIENCE", "shop,stock");
        environment.getPropertySources().addLast(new SystemEnvironmentPropertySource("systemEnvironment", variables));
        environment
                .getPropertySources()
                .addLast(new MapPropertySource("systemProperties", Map.of("parvi.version", "1")));
        yaml("parvi.node.formation.give-up-after: 5s");
        assertThat(settings())
                .isEqualTo(Map.of(
                        "parvi.node.formation.give-up-after", "7s",
                        "parvi.persistence.auto-migrate", "on",
                        "parvi.node.formation.contact-points", "[\"a:1\",\"b:1\"]",
                        "parvi.security.audience", List.of("shop", "stock")));
        assertThat(EnvironmentSettings.of(environment).unknownVariables())
                .containsOnlyKeys("PARVI_JAVA_OPTS", "PARVI_SERVICE_HOST");
    }

    @Test
    void unknown_keys_and_those_of_pekko_are_passed_on_as_they_were_written() {
        yaml("""
                parvi.persistence.stoer: x
                parvi.node.name: [a]
                parvi.security.audience.first: shop
                pekko.cluster.gossip-interval: 1s
                """);
        assertThat(settings())
                .containsOnlyKeys(
                        "parvi.persistence.stoer",
                        "parvi.node.name.0",
                        "parvi.security.audience.first",
                        "pekko.cluster.gossip-interval");
    }

    @Test
    void a_port_with_sign_in_takes_the_issuer_of_spring_security_unless_it_has_a_way_of_its_own() {
        yaml("""
                spring.security.oauth2.resourceserver.jwt:
                  issuer-uri: https://id.example.org
                  audiences: shop
                """);
        assertThat(settings()).isEmpty();

        yaml("parvi.security: {clients: signed-in, role-claims: [groups]}");
        assertThat(settings())
                .containsEntry("parvi.security.issuer", "https://id.example.org")
                .containsEntry("parvi.security.audience", List.of("shop"))
                .containsEntry("parvi.security.role-claims", List.of("groups"));

        yaml("parvi.security.tokens: file");
        assertThat(settings()).doesNotContainKey("parvi.security.issuer");
    }

    @Test
    void roles_are_split_as_in_spring_security_unless_parvi_has_its_own_claims() {
        var jwt = "spring.security.oauth2.resourceserver.jwt";
        yaml(jwt + ": {issuer-uri: 'https://id.example.org', authorities-claim-name: groups}");
        yaml("parvi.security.clients: signed-in");
        assertThat(settings()).containsEntry("parvi.security.role-delimiter", " ");

        yaml(jwt + ".authorities-claim-delimiter: ','");
        assertThat(settings()).containsEntry("parvi.security.role-delimiter", ",");

        yaml("parvi.security.role-claims: [groups]");
        assertThat(settings()).doesNotContainKey("parvi.security.role-delimiter");
    }

    private void yaml(String text) {
        try {
            new YamlPropertySourceLoader()
                    .load(text, new ByteArrayResource(text.getBytes(UTF_8)))
                    .forEach(environment.getPropertySources()::addLast);
        } catch (IOException impossible) {
            throw new UncheckedIOException(impossible);
        }
    }

    private Map<String, Object> settings() {
        ConfigurationPropertySources.attach(environment);
        return EnvironmentSettings.of(environment).values();
    }
}
