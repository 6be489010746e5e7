package dev.parvi.spring;

import dev.parvi.entity.Entity;
import dev.parvi.entity.EventConsumer;
import dev.parvi.entity.EventContext;
import java.lang.reflect.Method;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.springframework.aop.framework.Advised;
import org.springframework.aop.framework.AopProxyUtils;
import org.springframework.aop.framework.autoproxy.AutoProxyUtils;
import org.springframework.aop.scope.ScopedProxyUtils;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.support.MergedBeanDefinitionPostProcessor;
import org.springframework.beans.factory.support.RootBeanDefinition;
import org.springframework.context.ApplicationContext;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.scheduling.annotation.Async;
import org.springframework.util.ReflectionUtils;

/** Prepares beans that Spring has replaced with proxies for the node. */
final class ProxiedBeans implements MergedBeanDefinitionPostProcessor {
    private final ConfigurableListableBeanFactory beans;

    ProxiedBeans(ConfigurableListableBeanFactory beans) {
        this.beans = beans;
    }

    /** A proxy that implements only the interfaces of a bean would hide it from the node. */
    @Override
    public void postProcessMergedBeanDefinition(RootBeanDefinition merged, Class<?> type, String name) {
        var isForNode = Entity.class.isAssignableFrom(type) || EventConsumer.class.isAssignableFrom(type);
        if (isForNode && beans.containsBeanDefinition(name))
            beans.getBeanDefinition(name).setAttribute(AutoProxyUtils.PRESERVE_TARGET_CLASS_ATTRIBUTE, true);
    }

    /** A bean with a scope, such as {@code @RefreshScope}, exists as a proxy and as its target. */
    static <T> Map<String, T> of(ApplicationContext context, Class<T> type) {
        var beans = new LinkedHashMap<>(context.getBeansOfType(type));
        beans.keySet().removeIf(ScopedProxyUtils::isScopedTarget);
        return beans;
    }

    static List<Entity<?, ?>> entities(ApplicationContext context) {
        return of(context, Entity.class).values().stream()
                .<Entity<?, ?>>map(ProxiedBeans::withoutAspects)
                .toList();
    }

    static List<EventConsumer<?>> consumers(ApplicationContext context) {
        return of(context, EventConsumer.class).values().stream()
                .<EventConsumer<?>>map(ProxiedBeans::withAspects)
                .toList();
    }

    /** Returns the entity itself. Snapshots have a fingerprint of its class, which a proxy would hide. */
    private static Entity<?, ?> withoutAspects(Entity<?, ?> entity) {
        return AopProxyUtils.getSingletonTarget(entity) instanceof Entity<?, ?> target ? target : entity;
    }

    private static EventConsumer<?> withAspects(EventConsumer<?> consumer) {
        if (consumer instanceof Advised)
            ReflectionUtils.doWithMethods(AopProxyUtils.ultimateTargetClass(consumer), ProxiedBeans::refuseAsync);
        return (EventConsumer<?>) GuardedProxy.of(consumer);
    }

    private static void refuseAsync(Method method) {
        if (List.of(method.getParameterTypes()).contains(EventContext.class)
                && AnnotatedElementUtils.hasAnnotation(method, Async.class))
            throw new SetupFailure(
                    method.getDeclaringClass().getName() + "." + method.getName()
                            + " is @Async, so an event would count as handled before it is.",
                    "Remove the annotation. The node already delivers the events of many entities at once.");
    }
}
