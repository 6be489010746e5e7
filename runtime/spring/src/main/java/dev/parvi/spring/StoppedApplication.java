package dev.parvi.spring;

import dev.parvi.entity.Entity;
import dev.parvi.entity.EventConsumer;
import dev.parvi.process.DurableProcess;
import dev.parvi.runtime.code.Application;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.springframework.aot.hint.RuntimeHints;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.SpringApplication.AbandonedRunException;
import org.springframework.boot.SpringApplicationRunListener;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.support.GenericApplicationContext;
import org.springframework.core.PriorityOrdered;
import org.springframework.core.annotation.AnnotationAwareOrderComparator;
import org.springframework.core.env.MapPropertySource;
import org.springframework.objenesis.SpringObjenesis;
import org.springframework.util.ReflectionUtils;

/**
 * The beans of an application that is not started, for commands such as {@code parvi verify}. Not for applications.
 *
 * <p>Like Boot's processing ahead of time, it runs {@code main} until the context is prepared, and reads the definitions of the beans. A bean is
 * created only when it is needed. No node, server, listener, runner or scheduled method starts.
 */
public final class StoppedApplication implements Application {
    /** The database belongs to the release in use, so nothing may migrate it. They are not arguments, because a main may drop those. */
    private static final Map<String, Object> NO_MIGRATIONS = Map.of(
            "spring.flyway.enabled", "false",
            "spring.liquibase.enabled", "false",
            "spring.sql.init.mode", "never",
            "spring.jpa.hibernate.ddl-auto", "none");

    private final GenericApplicationContext context;

    /** The class loader of the application must be that of the thread. */
    public StoppedApplication(Class<?> mainClass) throws ReflectiveOperationException {
        // The log is that of the command.
        System.setProperty("org.springframework.boot.logging.LoggingSystem", "none");
        System.setProperty("spring.main.banner-mode", "off");
        context = prepare(mainClass);
        context.getEnvironment().getPropertySources().addFirst(new MapPropertySource("parvi", NO_MIGRATIONS));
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
        try {
            SpringApplication.withHook(
                    application -> stop, () -> ReflectionUtils.invokeMethod(main, null, (Object) new String[0]));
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
