package dev.parvi.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import dev.parvi.entity.EventContext;
import dev.parvi.samples.bank.Account;
import dev.parvi.samples.bank.AccountClient;
import dev.parvi.samples.bank.AccountConsumer;
import dev.parvi.samples.bank.Balance;
import dev.parvi.samples.bank.DepositRequest;
import dev.parvi.samples.bank.Deposited;
import dev.parvi.samples.bank.GetRequest;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Scope;
import org.springframework.context.annotation.ScopedProxyMode;
import org.springframework.core.env.SystemEnvironmentPropertySource;
import org.springframework.scheduling.annotation.Async;
import org.springframework.scheduling.annotation.EnableAsync;

/** Tests beans that Spring creates late, wraps or destroys in other ways than those of {@link Bank}. */
final class BeansIT {
    private static final Duration LIMIT = Duration.ofSeconds(60);

    @TempDir
    Path folder;

    /** One test, because each start of a node takes seconds. */
    @Test
    void all_consumers_run_with_a_working_client_and_the_node_ends_with_the_beans() {
        var log = new ListAppender<ILoggingEvent>();
        var application = of(Reports.class, Refreshed.class, Early.class)
                .properties("spring.main.lazy-initialization=true")
                .initializers(context -> mistypeVariable(context, log));
        try (var context = application.run()) {
            assertThat(context.getBean(Early.class).answer).succeedsWithin(LIMIT);
            assertThat(log.list).singleElement().asString().contains("did you mean PARVI_PERSISTENCE_STORE?");

            var deposit = DepositRequest.newBuilder().setAmount(1).build();
            context.getBean(AccountClient.class).deposit("ann", deposit).join();
            var calls = context.getBean(Calls.class).consumers;
            await().atMost(LIMIT).untilAsserted(() -> assertThat(calls).containsOnly("reports", "refreshed"));

            var node = context.getBean(NodeLifecycle.class).node().orElseThrow();
            context.getBeanFactory().destroySingletons();
            assertThat(node.ended()).isCompleted();
        }
    }

    @Test
    void a_consumer_that_would_return_before_its_work_is_done_stops_the_start() {
        assertThatThrownBy(() -> of(Hasty.class).run().close())
                .rootCause()
                .hasMessageContaining(Hasty.class.getName() + ".deposited is @Async");
    }

    @Test
    void a_step_shares_no_thread_local_and_is_interrupted_when_the_node_stops() {
        Forgetful consumer;
        try (var context = of(Forgetful.class).run()) {
            consumer = context.getBean(Forgetful.class);
            var deposit = DepositRequest.newBuilder().setAmount(1).build();
            context.getBean(AccountClient.class).deposit("ann", deposit).join();

            assertThat(consumer.isInLastStep).succeedsWithin(LIMIT);
            assertThat(consumer.seen).containsOnly("null");
        }
        assertThat(consumer.isInterrupted).succeedsWithin(LIMIT);
    }

    private SpringApplicationBuilder of(Class<?>... consumers) {
        return new SpringApplicationBuilder(Calls.class, Account.class)
                .sources(consumers)
                .sources(ParviAutoConfiguration.class)
                .properties(Map.of("parvi.node.data", folder.toString()))
                .web(WebApplicationType.NONE);
    }

    private static void mistypeVariable(ConfigurableApplicationContext context, ListAppender<ILoggingEvent> log) {
        var variables = new SystemEnvironmentPropertySource("variables", Map.of("PARVI_PERSISTENCE_STOR", "memory:"));
        context.getEnvironment().getPropertySources().addLast(variables);
        log.start();
        ((Logger) LoggerFactory.getLogger("dev.parvi.runtime.code.UserCode")).addAppender(log);
    }

    @EnableAsync
    static class Calls {
        final List<String> consumers = new CopyOnWriteArrayList<>();
    }

    interface Mails {
        void send();
    }

    /** By default, its proxy would implement only the interface. */
    static class Reports extends AccountConsumer implements Mails {
        private final Calls calls;

        Reports(Calls calls) {
            this.calls = calls;
        }

        @Async
        @Override
        public void send() {}

        @Override
        protected void deposited(Deposited event, EventContext context) {
            calls.consumers.add(name());
        }
    }

    /** Exists as a proxy and as its target, as with {@code @RefreshScope}. */
    @Scope(proxyMode = ScopedProxyMode.TARGET_CLASS)
    static class Refreshed extends AccountConsumer {
        private final Calls calls;

        Refreshed(Calls calls) {
            this.calls = calls;
        }

        @Override
        protected void deposited(Deposited event, EventContext context) {
            calls.consumers.add(name());
        }
    }

    /** Uses its client while the node starts, as the first deliveries after a restart may. */
    static class Early extends AccountConsumer {
        private final AccountClient accounts;
        volatile CompletableFuture<Balance> answer = new CompletableFuture<>();
        private boolean hasAsked;

        Early(AccountClient accounts) {
            this.accounts = accounts;
        }

        @Override
        public synchronized String name() {
            if (!hasAsked) answer = accounts.get("ann", GetRequest.getDefaultInstance());
            hasAsked = true;
            return "early";
        }
    }

    /** Leaves a user on its threads, as code does that sets a {@code SecurityContext}. */
    static class Forgetful extends AccountConsumer {
        private static final ThreadLocal<String> USER = new InheritableThreadLocal<>();

        final List<String> seen = new CopyOnWriteArrayList<>();
        final CompletableFuture<Boolean> isInLastStep = new CompletableFuture<>();
        final CompletableFuture<Boolean> isInterrupted = new CompletableFuture<>();

        @Override
        protected void deposited(Deposited event, EventContext context) {
            for (var n = 0; n < 20; n++)
                context.once("step-" + n, Boolean.class, () -> {
                    seen.add(String.valueOf(USER.get()));
                    USER.set("admin");
                    return true;
                });
            context.once("last", Boolean.class, () -> {
                isInLastStep.complete(true);
                try {
                    return new CompletableFuture<Boolean>().get();
                } finally {
                    isInterrupted.complete(true);
                }
            });
        }
    }

    static class Hasty extends AccountConsumer {
        @Async
        @Override
        protected void deposited(Deposited event, EventContext context) {}
    }
}
