package dev.parvi.spring;

import dev.parvi.entity.EntityClient;
import org.springframework.beans.factory.config.BeanFactoryPostProcessor;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.availability.ApplicationAvailabilityAutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.availability.ApplicationAvailability;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.env.Environment;

/**
 * Runs a node with the entities, consumers and Kafka handlers that are beans, and with the properties under {@code parvi}. Provides an
 * {@link EntityClient}, the generated client of each entity, health and metrics.
 *
 * <p><b>Settings.</b> A misspelled {@code PARVI_} variable is only logged, and a misspelled system property is ignored. Keys under {@code pekko}
 * cannot be set by environment variables or system properties.
 *
 * <p><b>Sign-in.</b> If {@code parvi.security.clients} or {@code operators} is {@code signed-in}, and no sign-in method is configured under
 * {@code parvi}, the properties under {@code spring.security.oauth2.resourceserver.jwt} are the defaults of {@code parvi.security}:
 *
 * <ul>
 *   <li>{@code issuer-uri} and {@code audiences}, which are both required, set {@code issuer} and {@code audience}.
 *   <li>{@code jwk-set-uri}, {@code jws-algorithms} and {@code principal-claim-name} set {@code keys}, {@code algorithms} and {@code id-claim}.
 *   <li>{@code authorities-claim-name} sets {@code role-claims}. Without it, the scopes are the roles. Roles have no prefix.
 *   <li>{@code authorities-claim-delimiter} sets {@code role-delimiter}, unless the application sets {@code role-claims}. With
 *       {@code authorities-claim-name}, its default is a space.
 * </ul>
 *
 * <p>Parvi reads only these properties, and ignores the application's own {@code JwtDecoder} or converter. If {@code parvi.security.operators} is
 * {@code signed-in}, the management port accepts the same tokens. The scope {@code viewer} or {@code operator} grants that role.
 *
 * <p><b>Health.</b> The component {@code parvi} is {@code UP} while the node is ready. It is {@code OUT_OF_SERVICE} while the node drains or entities
 * do not answer, and {@code DOWN} if the node is drained, removed from the cluster, or stuck. The readiness probe fails in both of these states, and
 * the liveness probe only for {@code DOWN}.
 *
 * <p><b>Metrics.</b> Micrometer gets all metrics except the JVM and process metrics. In {@code /actuator/prometheus}, buckets are called
 * {@code NAME_buckets_total}. The count and the sum also end in {@code _total}, unless the histogram measures a duration.
 */
@AutoConfiguration(before = ApplicationAvailabilityAutoConfiguration.class)
public final class ParviAutoConfiguration {
    /** Runs before the first bean loads a generated message, which would fail obscurely with an older protobuf. */
    @Bean
    static BeanFactoryPostProcessor parviLibraryCheck(Environment environment) {
        return beans -> LibraryVersions.require(
                EnvironmentSettings.preliminary(environment).values(), ParviAutoConfiguration.class.getClassLoader());
    }

    @Bean
    static TypedClients parviTypedClients() {
        return new TypedClients();
    }

    @Bean
    static ProxiedBeans parviProxies(ConfigurableListableBeanFactory beans) {
        return new ProxiedBeans(beans);
    }

    @Bean
    NodeLifecycle parviNode(ApplicationContext context) {
        return new NodeLifecycle(context);
    }

    @Bean
    EntityClient parviEntityClient(NodeLifecycle node) {
        return new InjectedClient(node.client());
    }

    @Bean
    @ConditionalOnMissingBean(ApplicationAvailability.class)
    NodeAvailability applicationAvailability(NodeLifecycle node) {
        return new NodeAvailability(node);
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(name = "io.micrometer.core.instrument.MeterRegistry")
    static class Metrics {
        @Bean
        NodeMeters parviMeters(NodeLifecycle node) {
            return new NodeMeters(node);
        }
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(name = "org.springframework.boot.health.contributor.HealthIndicator")
    static class Boot4Health {
        @Bean
        org.springframework.boot.health.contributor.HealthIndicator parviHealthIndicator(NodeLifecycle node) {
            return () -> {
                var report = HealthReport.of(node);
                return org.springframework.boot.health.contributor.Health.status(report.status())
                        .withDetails(report.details())
                        .build();
            };
        }
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(name = "org.springframework.boot.actuate.health.HealthIndicator")
    static class Boot3Health {
        @Bean
        org.springframework.boot.actuate.health.HealthIndicator parviHealthIndicator(NodeLifecycle node) {
            return () -> {
                var report = HealthReport.of(node);
                return org.springframework.boot.actuate.health.Health.status(report.status())
                        .withDetails(report.details())
                        .build();
            };
        }
    }
}
