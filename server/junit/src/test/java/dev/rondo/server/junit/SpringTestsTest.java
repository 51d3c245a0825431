package dev.rondo.server.junit;

import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotSame;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertSame;

import dev.rondo.server.LocalCluster;
import dev.rondo.server.RondoServer;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.boot.autoconfigure.data.redis.RedisConnectionDetails;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.test.annotation.DirtiesContext;
import org.springframework.test.context.ContextConfigurationAttributes;
import org.springframework.test.context.ContextCustomizer;
import org.springframework.test.context.ContextCustomizerFactories;
import org.springframework.test.context.ContextCustomizerFactory;
import org.springframework.test.context.TestPropertySource;
import org.springframework.test.context.junit.jupiter.SpringJUnitConfig;
import redis.clients.jedis.Jedis;

/** ReleaseIT has whole applications of Spring Boot. */
class SpringTestsTest {
    private static final List<LocalCluster> SEEN = new ArrayList<>();

    @BeforeEach
    void forget() {
        SEEN.clear();
    }

    @Configuration
    static class Application {
        /** Writes when it is closed, so it fails if Rondo stops before the application. */
        @Bean
        AutoCloseable client(RedisConnectionDetails details, LocalCluster rondo) {
            return () -> {
                try (Jedis jedis = connect(details)) {
                    jedis.ping();
                    SEEN.add(rondo);
                }
            };
        }
    }

    private static Jedis connect(RedisConnectionDetails details) {
        Jedis jedis = new Jedis(
                details.getStandalone().getHost(), details.getStandalone().getPort());
        if (details.getPassword() != null) {
            jedis.auth(details.getPassword());
        }
        return jedis;
    }

    @SpringJUnitConfig(Application.class)
    @RondoTest(directives = "requirepass secret")
    static class First {
        @Test
        void writes(LocalCluster rondo, @Autowired RedisConnectionDetails details) {
            SEEN.add(rondo);
            assertNull(details.getCluster());
            try (Jedis jedis = connect(details)) {
                jedis.set("from", "first");
            }
        }

        @Nested
        class Inner {
            @Test
            void hasTheSameServer(LocalCluster rondo, @Autowired LocalCluster bean) {
                assertSame(bean, rondo);
            }
        }
    }

    @SpringJUnitConfig(Application.class)
    @RondoTest(nodes = 1, directives = "requirepass secret")
    @DirtiesContext
    static class Second {
        private final RedisConnectionDetails details;

        @Autowired
        Second(LocalCluster rondo, RedisConnectionDetails details) {
            SEEN.add(rondo);
            this.details = details;
        }

        @Test
        void reads() {
            try (Jedis jedis = connect(details)) {
                assertEquals("first", jedis.get("from"));
            }
        }
    }

    @Test
    void theServerLivesAsLongAsItsContext() {
        assertEquals(List.of(), Runs.inOrder(First.class, Second.class));
        LocalCluster rondo = SEEN.get(0);
        assertEquals(List.of(rondo, rondo, rondo), SEEN, "both classes, and the application at its end");
        assertEquals(List.of(), rondo.nodes());
    }

    @Configuration
    static class Empty {}

    @SpringJUnitConfig(Empty.class)
    @RondoTest(form = Form.SHARDED, nodes = 2)
    static class Killing {
        @Test
        void kills(LocalCluster rondo, @Autowired RedisConnectionDetails details) {
            SEEN.add(rondo);
            assertEquals(
                    rondo.nodes().stream().map(RondoServer::port).toList(),
                    requireNonNull(details.getCluster()).getNodes().stream()
                            .map(RedisConnectionDetails.Node::port)
                            .toList());
            assertEquals(2, rondo.nodes().size());
            rondo.kill(rondo.primaryOf("key"));
        }
    }

    @Test
    void aClassThatKillsANodeDoesNotPassItsClusterOn() {
        assertEquals(List.of(), Runs.inOrder(Killing.class, Killing.class));
        assertNotSame(SEEN.get(0), SEEN.get(1));
        SEEN.forEach(rondo -> assertEquals(List.of(), rondo.nodes()));
    }

    @SpringJUnitConfig(Empty.class)
    @RondoTest
    static class KillingInside {
        @Nested
        @TestPropertySource(properties = "context=another")
        class Inner {
            @Test
            void kills(LocalCluster rondo) {
                rondo.kill(rondo.nodes().get(0));
            }
        }
    }

    @Test
    void neitherDoesANestedClassWithAContextOfItsOwn() {
        assertEquals(List.of(), Runs.inOrder(KillingInside.class, KillingInside.class));
    }

    @Configuration
    static class Broken {
        @Bean
        Object failing(LocalCluster rondo) {
            SEEN.add(rondo);
            throw new IllegalStateException("as the test wants");
        }
    }

    @SpringJUnitConfig(Broken.class)
    @RondoTest
    static class Failing {
        @Test
        void neverRuns() {}
    }

    @Test
    void anApplicationThatDoesNotStartLeavesNoServer() {
        assertEquals(1, Runs.inOrder(Failing.class).size());
        assertEquals(List.of(), SEEN.get(0).nodes());
    }

    /** Fails after Rondo's customizer and before the refresh, as an initializer can with Spring Boot. */
    static class BrokenCustomizer implements ContextCustomizerFactory {
        @Override
        public ContextCustomizer createContextCustomizer(Class<?> test, List<ContextConfigurationAttributes> unused) {
            return (context, configuration) -> {
                SEEN.addAll(context.getBeanFactory()
                        .getBeansOfType(LocalCluster.class)
                        .values());
                throw new IllegalStateException("as the test wants");
            };
        }
    }

    @SpringJUnitConfig(Empty.class)
    @ContextCustomizerFactories(BrokenCustomizer.class)
    @RondoTest
    static class FailingEarly {
        @Test
        void neverRuns() {}
    }

    @Test
    void aContextThatFailsBeforeItsRefreshLeavesNoServer() {
        assertEquals(1, Runs.inOrder(FailingEarly.class).size());
        SEEN.forEach(rondo -> assertEquals(List.of(), rondo.nodes()));
    }

    /** Has conditions like those of an auto-configuration. */
    @Configuration
    @ConditionalOnBean(RedisConnectionDetails.class)
    @ConditionalOnProperty("spring.data.redis.port")
    static class Conditional {}

    @SpringJUnitConfig(Importing.class)
    @RondoTest
    @DirtiesContext
    static class WithConditions {
        @Test
        void theyAreMet(ApplicationContext context) {
            assertEquals(1, context.getBeansOfType(Conditional.class).size());
        }
    }

    @Configuration
    @Import(Conditional.class)
    static class Importing {}

    @Test
    void conditionsSeeTheBeansAndPropertiesOfTheServer() {
        assertEquals(List.of(), Runs.inOrder(WithConditions.class));
    }
}
