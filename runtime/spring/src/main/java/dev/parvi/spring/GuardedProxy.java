package dev.parvi.spring;

import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.Proxy;
import java.util.List;
import org.aopalliance.intercept.MethodInterceptor;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.aop.ProxyMethodInvocation;
import org.springframework.aop.framework.AdvisedSupport;
import org.springframework.aop.framework.ProxyFactory;
import org.springframework.aop.framework.ReflectiveMethodInvocation;
import org.springframework.aop.interceptor.AsyncExecutionInterceptor;
import org.springframework.aop.interceptor.ExposeInvocationInterceptor;
import org.springframework.aop.support.AopUtils;
import org.springframework.cglib.proxy.Factory;
import org.springframework.util.ReflectionUtils;

/**
 * Calls a consumer, process or Kafka handler through its aspects, with an {@link AspectGuard} around each of them.
 *
 * <p>The node gets a proxy of its own, which walks through the advice of Spring's proxies and leaves them unchanged. An advice added to those
 * proxies would not do. Spring skips the rest of the chain when an interceptor calls {@code proceed} a second time, an innermost advice does not
 * see that a commit has failed, a frozen proxy takes no advice, and a scoped proxy changes its target.
 */
final class GuardedProxy {
    private static final Logger LOG = LoggerFactory.getLogger(GuardedProxy.class);

    private GuardedProxy() {}

    /** Returns the bean itself if it is no proxy. */
    static Object of(Object bean) {
        if (!AopUtils.isAopProxy(bean)) return bean;
        if (configurationOf(bean) == null)
            LOG.warn(
                    "Parvi cannot read the aspects of {}. If one of them retries a method, its commands are applied twice.",
                    bean.getClass().getName());
        var factory = new ProxyFactory(bean);
        factory.setProxyTargetClass(true);
        // Only a proxy can set AopContext, and the calls do not enter the proxy that would.
        factory.setExposeProxy(true);
        factory.addAdvice((MethodInterceptor) call -> dispatch(bean, (ProxyMethodInvocation) call));
        return factory.getProxy(bean.getClass().getClassLoader());
    }

    private static @Nullable Object dispatch(Object bean, ProxyMethodInvocation call) throws Throwable {
        var method = call.getMethod();
        if (!AspectGuard.takesContext(method)) return call.proceed();
        // The generated accept calls the methods for events. It is final, but its bridge method is not. The target's
        // calls to itself would
        // pass no aspect, so accept runs on the proxy.
        if (method.getName().equals("accept") && Modifier.isFinal(method.getModifiers()))
            return AopUtils.invokeJoinpointUsingReflection(call.getProxy(), method, call.getArguments());
        return invoke(bean, method, call.getArguments());
    }

    private static @Nullable Object invoke(@Nullable Object bean, Method called, Object[] arguments) throws Throwable {
        var configuration = bean == null ? null : configurationOf(bean);
        if (bean == null || configuration == null)
            return AopUtils.invokeJoinpointUsingReflection(bean, called, arguments);
        var method = bean instanceof Factory ? AopUtils.getMostSpecificMethod(called, bean.getClass()) : called;
        var source = configuration.getTargetSource();
        var target = source.getTarget();
        try {
            var type = target == null ? null : target.getClass();
            // Without a future as its result, an asynchronous call would count as finished before it is.
            var chain = configuration.getInterceptorsAndDynamicInterceptionAdvice(method, type).stream()
                    .filter(advice ->
                            !(advice instanceof AsyncExecutionInterceptor && method.getReturnType() == void.class))
                    .toList();
            return new GuardedInvocation(bean, target, method, arguments, type, chain).enterNext(arguments);
        } finally {
            if (target != null && !source.isStatic()) source.releaseTarget(target);
        }
    }

    /** An opaque proxy does not implement {@code Advised}, or answers for a proxy inside it. Both kinds of Spring's proxies have this field. */
    private static @Nullable AdvisedSupport configurationOf(Object bean) {
        if (!AopUtils.isAopProxy(bean)) return null;
        Object callback = bean instanceof Factory cglib ? cglib.getCallback(0) : Proxy.getInvocationHandler(bean);
        var field =
                callback == null ? null : ReflectionUtils.findField(callback.getClass(), null, AdvisedSupport.class);
        if (field == null) return null;
        ReflectionUtils.makeAccessible(field);
        return (AdvisedSupport) ReflectionUtils.getField(field, callback);
    }

    /** The invocation that one aspect gets. It keeps its place in the chain, and the clones that the aspect makes share its guard. */
    private static final class GuardedInvocation extends ReflectiveMethodInvocation {
        /** The attribute in which Spring keeps the join point of advice such as {@code @Before}, with the arguments of its first use. */
        private static final String JOIN_POINT = "org.aspectj.lang.JoinPoint";

        private AspectGuard guard;
        private boolean hasEnteredAspect;

        GuardedInvocation(
                Object proxy,
                @Nullable Object target,
                Method method,
                Object[] arguments,
                @Nullable Class<?> type,
                List<Object> chain) {
            super(proxy, target, method, arguments, type, chain);
            this.guard = AspectGuard.of(method);
        }

        @Override
        public @Nullable Object proceed() throws Throwable {
            if (!hasEnteredAspect) {
                hasEnteredAspect = true;
                return super.proceed();
            }
            var copy = getArguments().clone();
            var last = copy.length - 1;
            return guard.proceed(copy[last], context -> {
                copy[last] = context;
                return enterNext(copy);
            });
        }

        @Nullable
        Object enterNext(Object[] given) throws Throwable {
            return ((GuardedInvocation) invocableClone(given)).advance();
        }

        /** Advice without a parameter for the invocation uses the exposed one. That must be this one, or its context would pass by the guards. */
        private @Nullable Object advance() throws Throwable {
            guard = AspectGuard.of(getMethod());
            hasEnteredAspect = false;
            setUserAttribute(JOIN_POINT, null);
            try {
                return guard.around(() -> ExposeInvocationInterceptor.INSTANCE.invoke(this));
            } finally {
                setUserAttribute(JOIN_POINT, null);
            }
        }

        @Override
        protected @Nullable Object invokeJoinpoint() throws Throwable {
            return invoke(getThis(), getMethod(), getArguments());
        }
    }
}
