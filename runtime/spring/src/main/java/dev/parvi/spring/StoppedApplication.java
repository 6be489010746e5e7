package dev.parvi.spring;

import dev.parvi.entity.Entity;
import dev.parvi.entity.EventConsumer;
import dev.parvi.entity.application.ApplicationBeans;
import dev.parvi.process.DurableProcess;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicBoolean;
import org.springframework.aot.hint.RuntimeHints;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.SpringApplication.AbandonedRunException;
import org.springframework.boot.SpringApplicationHook;
import org.springframework.boot.SpringApplicationRunListener;
import org.springframework.boot.context.ApplicationPidFileWriter;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.support.GenericApplicationContext;
import org.springframework.core.PriorityOrdered;
import org.springframework.core.annotation.AnnotationAwareOrderComparator;
import org.springframework.objenesis.SpringObjenesis;
import org.springframework.util.ReflectionUtils;

/**
 * The beans of an application that is not started, for commands such as {@code parvi verify}.
 *
 * <p>Like Boot's processing ahead of time, it runs {@code main} until the context is prepared, and reads the definitions of the beans. A bean is
 * created only when it is needed. No node, server, message listener, runner or scheduled method starts.
 *
 * @hidden Not for applications. The command {@code parvi}, also that of an earlier release, loads it by this name.
 */
public final class StoppedApplication implements ApplicationBeans {
    /** The log is that of the command. The database belongs to the release in use, so nothing may migrate it. */
    private static final Map<String, String> PROPERTIES = Map.ofEntries(
            Map.entry("org.springframework.boot.logging.LoggingSystem", "none"),
            Map.entry("spring.main.banner-mode", "off"),
            Map.entry("spring.docker.compose.enabled", "false"),
            Map.entry("spring.flyway.enabled", "false"),
            Map.entry("spring.liquibase.enabled", "false"),
            Map.entry("spring.sql.init.mode", "never"),
            Map.entry("spring.jpa.generate-ddl", "false"),
            Map.entry("spring.jpa.properties.hibernate.hbm2ddl.auto", "none"),
            Map.entry("spring.jpa.properties.jakarta.persistence.schema-generation.database.action", "none"),
            Map.entry("spring.batch.jdbc.initialize-schema", "never"),
            Map.entry("spring.integration.jdbc.initialize-schema", "never"),
            Map.entry("spring.quartz.jdbc.initialize-schema", "never"),
            Map.entry("spring.session.jdbc.initialize-schema", "never"));

    private final GenericApplicationContext context;

    /** The class loader of the application must be that of the thread. */
    public StoppedApplication(Class<?> mainClass) throws ReflectiveOperationException {
        PROPERTIES.forEach(System::setProperty);
        context = prepare(mainClass);
        context.refreshForAotProcessing(new RuntimeHints());
        var beans = context.getDefaultListableBeanFactory();
        var names = List.of(beans.getBeanNamesForType(BeanPostProcessor.class, true, false));
        // Those with a priority, such as the one for @Autowired, also apply to the others.
        for (var first : List.of(true, false))
            beans.addBeanPostProcessors(names.stream()
                    .filter(name -> beans.isTypeMatch(name, PriorityOrdered.class) == first)
                    .map(name -> beans.getBean(name, BeanPostProcessor.class))
                    .sorted(AnnotationAwareOrderComparator.INSTANCE)
                    .toList());
    }

    private static GenericApplicationContext prepare(Class<?> mainClass) throws ReflectiveOperationException {
        var main = mainClass.getDeclaredMethod("main", String[].class);
        ReflectionUtils.makeAccessible(main);
        var stop = new SpringApplicationRunListener() {
            @Override
            public void contextLoaded(ConfigurableApplicationContext loaded) {
                throw new AbandonedRunException(loaded);
            }
        };
        var isFirst = new AtomicBoolean(true);
        SpringApplicationHook hook = application -> {
            // Spring Cloud runs a further application while it prepares the first.
            if (!isFirst.getAndSet(false)) return null;
            application.setListeners(application.getListeners().stream()
                    .filter(listener -> !(listener instanceof ApplicationPidFileWriter))
                    .toList());
            return stop;
        };
        try {
            SpringApplication.withHook(hook, () -> ReflectionUtils.invokeMethod(main, null, (Object) new String[0]));
        } catch (AbandonedRunException abandoned) {
            return (GenericApplicationContext) Objects.requireNonNull(abandoned.getApplicationContext());
        }
        throw new IllegalStateException("main of " + mainClass.getName() + " has not run a SpringApplication");
    }

    @Override
    public List<Entity<?, ?>> entities() {
        var entities = new ArrayList<>(ProxiedBeans.entities(context));
        for (var name : context.getBeanNamesForType(DurableProcess.class, true, false)) {
            var type = Objects.requireNonNull(context.getType(name));
            var process = Modifier.isAbstract(type.getModifiers())
                    ? context.getBean(name)
                    : new SpringObjenesis().newInstance(type);
            entities.add(((DurableProcess<?, ?>) process).entity());
        }
        return entities;
    }

    @Override
    public List<EventConsumer<?>> consumers() {
        return ProxiedBeans.consumers(context);
    }

    @Override
    public void close() {
        context.getBeanFactory().destroySingletons();
    }
}
