package dev.parvi.spring;

import java.util.List;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.test.context.ContextConfigurationAttributes;
import org.springframework.test.context.ContextCustomizer;
import org.springframework.test.context.ContextCustomizerFactory;
import org.springframework.test.context.MergedContextConfiguration;

/**
 * Marks the contexts of Spring's test framework, which alone loads this class. {@link TestIsolation} decides the rest when a node starts: beans
 * may still add properties, and a slice has no node.
 */
final class TestContexts implements ContextCustomizerFactory {
    @Override
    public ContextCustomizer createContextCustomizer(Class<?> test, List<ContextConfigurationAttributes> attributes) {
        return new TestMarker();
    }

    /** All instances are equal, so that tests still share cached contexts. */
    private record TestMarker() implements ContextCustomizer {
        @Override
        public void customizeContext(ConfigurableApplicationContext context, MergedContextConfiguration test) {
            context.getBeanFactory().registerSingleton(TestIsolation.MARKER, this);
        }
    }
}
