package dev.rondo.server.junit;

import dev.rondo.server.LocalCluster;
import dev.rondo.server.RondoServer;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ParameterContext;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.support.BeanDefinitionRegistry;
import org.springframework.beans.factory.support.BeanDefinitionRegistryPostProcessor;
import org.springframework.beans.factory.support.DefaultListableBeanFactory;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.env.MapPropertySource;
import org.springframework.test.annotation.DirtiesContext;
import org.springframework.test.context.ContextConfigurationAttributes;
import org.springframework.test.context.ContextCustomizer;
import org.springframework.test.context.ContextCustomizerFactory;
import org.springframework.test.context.MergedContextConfiguration;
import org.springframework.test.context.TestContext;
import org.springframework.test.context.TestContextAnnotationUtils;
import org.springframework.test.context.TestContextManager;
import org.springframework.test.context.junit.jupiter.SpringExtension;

/**
 * Gives the application context of a {@link RondoTest} a cluster that lives as long as the context. Spring keeps a
 * context for later test classes, so a cluster that ended with its first class would leave them without a server.
 * Spring finds this class in {@code META-INF/spring.factories}.
 */
final class SpringTests implements ContextCustomizerFactory {
    private static final String BEAN = "rondo";

    /** A cluster, and the nodes with which it has begun. */
    private record Started(LocalCluster cluster, List<RondoServer> nodes) {}

    /** Part of the key in Spring's cache of contexts. */
    private record Customizer(ClusterSpec spec) implements ContextCustomizer {
        /**
         * Starts the cluster only in the refresh, because Spring destroys no beans of a context that fails earlier. The
         * post-processor runs before Spring evaluates the conditions of auto-configurations.
         */
        @Override
        public void customizeContext(ConfigurableApplicationContext context, MergedContextConfiguration unused) {
            context.addBeanFactoryPostProcessor(new BeanDefinitionRegistryPostProcessor() {
                @Override
                public void postProcessBeanDefinitionRegistry(BeanDefinitionRegistry registry) {
                    startIn(context);
                }

                @Override
                public void postProcessBeanFactory(ConfigurableListableBeanFactory beans) {} // abstract before 6.1
            });
        }

        private void startIn(ConfigurableApplicationContext context) {
            LocalCluster cluster = spec.start();
            DefaultListableBeanFactory beans = (DefaultListableBeanFactory) context.getBeanFactory();
            beans.registerDisposableBean(BEAN, cluster::close); // the first to be registered is destroyed last
            beans.registerSingleton(BEAN, cluster);
            beans.registerSingleton(Started.class.getName(), new Started(cluster, cluster.nodes()));
            BootConnectionDetails.of(cluster, spec.form(), beans.getBeanClassLoader())
                    .ifPresent(details -> beans.registerSingleton(BEAN + "ConnectionDetails", details));
            // Boot takes the choice of TLS from the URL and its switch, even if there are connection details.
            Map<String, Object> properties = Map.ofEntries(
                    Map.entry("spring.data.redis.host", "127.0.0.1"),
                    Map.entry("spring.data.redis.port", cluster.port()),
                    Map.entry("spring.data.redis.url", "redis://127.0.0.1:" + cluster.port()),
                    Map.entry("spring.data.redis.ssl.enabled", false));
            context.getEnvironment().getPropertySources().addFirst(new MapPropertySource(BEAN, properties));
        }
    }

    @Override
    public @Nullable ContextCustomizer createContextCustomizer(
            Class<?> testClass, List<ContextConfigurationAttributes> unused) {
        RondoTest wanted = TestContextAnnotationUtils.findMergedAnnotation(testClass, RondoTest.class);
        return wanted == null ? null : new Customizer(ClusterSpec.of(wanted));
    }

    /** Whether Spring's extension gives a parameter its value. JUnit allows only one extension to do that. */
    static boolean resolves(ParameterContext parameter, ExtensionContext context) {
        return new SpringExtension().supportsParameter(parameter, context);
    }

    static LocalCluster cluster(ExtensionContext context) {
        return SpringExtension.getApplicationContext(context).getBean(BEAN, LocalCluster.class);
    }

    /** Closes the context of a test class that has stopped or added a node. The next class gets a whole cluster. */
    static void discardIfChanged(Class<?> testClass) {
        TestContext test = new TestContextManager(testClass).getTestContext();
        if (test.hasApplicationContext()) {
            Started started =
                    test.getApplicationContext().getBeanProvider(Started.class).getIfAvailable();
            if (started != null && !started.cluster.nodes().equals(started.nodes)) {
                test.markApplicationContextDirty(DirtiesContext.HierarchyMode.EXHAUSTIVE);
            }
        }
    }
}
