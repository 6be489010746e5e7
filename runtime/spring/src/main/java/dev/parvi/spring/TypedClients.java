package dev.parvi.spring;

import dev.parvi.entity.Entity;
import dev.parvi.entity.EntityClient;
import dev.parvi.process.DurableProcess;
import java.util.Optional;
import java.util.stream.Stream;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.config.RuntimeBeanReference;
import org.springframework.beans.factory.support.BeanDefinitionRegistry;
import org.springframework.beans.factory.support.BeanDefinitionRegistryPostProcessor;
import org.springframework.beans.factory.support.RootBeanDefinition;
import org.springframework.util.ClassUtils;

/** Defines a bean of the generated client, such as {@code ItemClient}, for each bean of an entity or a process, unless the application has one. */
final class TypedClients implements BeanDefinitionRegistryPostProcessor {

    @Override
    public void postProcessBeanDefinitionRegistry(BeanDefinitionRegistry registry) {
        var beans = (ConfigurableListableBeanFactory) registry;
        var entities = Stream.of(Entity.class, DurableProcess.class)
                .flatMap(type -> Stream.of(beans.getBeanNamesForType(type, true, false)))
                .toList();
        if (entities.isEmpty())
            throw new SetupFailure(
                    "The application has Parvi's starter, but no bean of an entity.",
                    "Annotate the class of each entity with @Component.");
        for (var name : entities)
            Optional.ofNullable(beans.getType(name, false))
                    .flatMap(TypedClients::clientOf)
                    .filter(client -> beans.getBeanNamesForType(client, true, false).length == 0)
                    .ifPresent(client -> registry.registerBeanDefinition(client.getName(), definition(client)));
    }

    /** The generator writes {@code ItemClient} beside {@code ItemEntity}, which directly extends {@link Entity}, and likewise for a process. */
    private static Optional<Class<?>> clientOf(Class<?> entity) {
        var base = entity;
        var isProcess = DurableProcess.class.isAssignableFrom(entity);
        var suffix = isProcess ? "Process" : "Entity";
        while (base != null && base.getSuperclass() != (isProcess ? DurableProcess.class : Entity.class))
            base = base.getSuperclass();
        if (base == null || !base.getName().endsWith(suffix)) return Optional.empty();
        var name = base.getName().substring(0, base.getName().length() - suffix.length()) + "Client";
        return ClassUtils.isPresent(name, base.getClassLoader())
                ? Optional.of(ClassUtils.resolveClassName(name, base.getClassLoader()))
                : Optional.empty();
    }

    private static RootBeanDefinition definition(Class<?> client) {
        var definition = new RootBeanDefinition(client);
        definition.setTargetType(client);
        definition.setFactoryMethodName("of");
        definition.getConstructorArgumentValues().addGenericArgumentValue(new RuntimeBeanReference(EntityClient.class));
        return definition;
    }
}
