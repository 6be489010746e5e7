package dev.parvi.spring;

import dev.parvi.entity.Entity;
import dev.parvi.entity.EntityType;
import dev.parvi.process.DurableProcess;
import java.util.stream.Stream;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnWebApplication;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.web.servlet.handler.MappedInterceptor;

/**
 * Lets controllers take and return protobuf messages as JSON, gives their commands keys, and turns the failures of commands into problem details.
 *
 * <p><b>Keys.</b> After a rejection or {@code NotServing}, a controller may send the same command again, and after {@code revision-mismatch} a new
 * one. That command keeps the key. Any other command that the controller sends instead gets its own key, so a repeated request can execute both.
 *
 * <p><b>Problems</b> differ from the HTTP API in these cases:
 *
 * <ul>
 *   <li>A response is not {@code retryable} if a repeated request could apply a command twice. That is so after a command without a key, or after the
 *       start of a process whose id does not seem to come from the caller. A command without a key from a thread outside any request counts for all
 *       requests in progress.
 *   <li>{@code OutcomeUnknown} is {@code retryable} only for a {@code PUT} or a request with an {@code Idempotency-Key}.
 *   <li>If a process is still running when the injected client times out, the response is 202 with the code {@code still-running}.
 * </ul>
 *
 * <p>To answer differently, write an {@code @ExceptionHandler} in the controller, or in an advice with an {@code @Order} below -1. With WebFlux,
 * exceptions are not converted.
 *
 * <p><b>OpenAPI.</b> springdoc generates wrong schemas for protobuf messages, because it describes their Java getters. Use the schemas that
 * {@code parvi openapi} prints instead.
 */
@AutoConfiguration
public final class ParviWebAutoConfiguration {
    @Bean
    MessageCodec parviMessageCodec(
            ObjectProvider<Entity<?, ?>> entities, ObjectProvider<DurableProcess<?, ?>> processes) {
        return new MessageCodec(() -> Stream.<EntityType<?, ?>>concat(
                        entities.stream().map(Entity::type), processes.stream().map(DurableProcess::type))
                .toList());
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(name = "com.fasterxml.jackson.databind.ObjectMapper")
    static class Jackson2 {
        @Bean
        Jackson2Messages parviJackson2Messages(MessageCodec codec) {
            return new Jackson2Messages(codec);
        }
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(name = "tools.jackson.databind.ObjectMapper")
    static class Jackson3 {
        @Bean
        Jackson3Messages parviJackson3Messages(MessageCodec codec) {
            return new Jackson3Messages(codec);
        }
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnWebApplication(type = ConditionalOnWebApplication.Type.SERVLET)
    static class Mvc {
        @Bean
        ProblemAdvice parviProblemAdvice() {
            return new ProblemAdvice();
        }
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnWebApplication(type = ConditionalOnWebApplication.Type.SERVLET)
    @ConditionalOnClass(name = "org.springframework.web.servlet.DispatcherServlet")
    static class Keys {
        /** Every handler mapping finds a bean of this type. */
        @Bean
        MappedInterceptor parviRequestBinding() {
            return new MappedInterceptor(null, new RequestBinding());
        }
    }
}
