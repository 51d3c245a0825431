package dev.rondo.server.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.server.config.Directive.Kind;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The table of directives. */
class DirectiveTest {
    static Stream<String> names() {
        return Config.directives().stream().flatMap(directive -> directive.names().stream());
    }

    @Test
    void everyNameMeansOneDirective() {
        Set<String> seen = new HashSet<>();
        names().forEach(name -> assertTrue(seen.add(name), name));
        assertSame(Config.MIN_REPLICAS_TO_WRITE, Config.find("min-SLAVES-to-write"));
    }

    /** So a stock file can be read, and what CONFIG GET says can be set. */
    @ParameterizedTest
    @MethodSource("names")
    void theDefaultCanBeSet(String name) throws ConfigException {
        Config config = new Config();
        Directive<?> directive = Config.find(name);
        String shown = config.text(directive);
        config.set(name, shown);
        assertEquals(shown, config.text(directive));
        config.setAll(Map.of(name, shown));
        assertEquals(shown, config.text(directive));
    }

    @Test
    void whatWouldPromiseTooMuchIsRefusedWithTheReason() throws ConfigException {
        Config config = new Config().set("socket-mark-id", "0");
        for (List<String> wrong : List.of(
                List.of("socket-mark-id", "1"),
                List.of("cluster-replica-no-failover", "yes"),
                List.of("bind-source-addr", "10.0.0.1"))) {
            String reason = assertThrows(ConfigException.class, () -> config.set(wrong.get(0), wrong.get(1)))
                    .getMessage();
            assertTrue(reason.contains("leave it out"), reason);
        }
        assertEquals(
                "Invalid save parameters",
                assertThrows(ConfigException.class, () -> config.set("save", "900"))
                        .getMessage(),
                "what is no value at all is told apart");
    }

    @Test
    void anAmountOfMemoryMayBeAPercentage() throws ConfigException {
        Config config = new Config().set("maxmemory-clients", "5%");
        assertEquals("5%", config.text(Config.MAX_MEMORY_CLIENTS));
        assertEquals(1L << 20, config.set("maxmemory-clients", "1mb").get(Config.MAX_MEMORY_CLIENTS));
        for (String wrong : List.of("-5%", "101%", "-1", "many")) {
            assertThrows(ConfigException.class, () -> config.set("maxmemory-clients", wrong));
        }
    }

    @Test
    void whatHasNoEffectIsRemembered() throws ConfigException {
        Config config = new Config().set("slave-priority", "1").set("hz", "20").set("rdbchecksum", "no");
        assertEquals(List.of("replica-priority", "rdbchecksum"), List.copyOf(config.effectless()));
        assertEquals("1", config.text(Config.find("replica-priority")));
    }

    @Test
    void allNewValuesAreSetOrNone() throws ConfigException {
        Config config = new Config();
        config.checkChanges(Config.MAX_CLIENTS, most -> {
            if (most > 100) {
                throw new ConfigException("too many");
            }
        });
        assertEquals(
                "(possibly related to argument 'maxclients') - too many",
                assertThrows(ConfigException.class, () -> config.setAll(Map.of("maxclients", "101", "timeout", "5")))
                        .getMessage());
        assertEquals(0, config.get(Config.TIMEOUT));
        config.setAll(Map.of("maxclients", "100", "timeout", "5"));
        assertEquals(100, config.get(Config.MAX_CLIENTS));
    }

    @Test
    void onlyLiveDirectivesChangeWhileTheNodeRuns() {
        for (Directive<?> directive : Config.directives()) {
            assertFalse(directive.kind() == Kind.AT_START && directive.isMutable(), directive.name());
            assertTrue(directive.kind() != Kind.LIVE || directive.isMutable(), directive.name());
        }
    }
}
