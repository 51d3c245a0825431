package dev.rondo.server.bootstrap;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.server.config.Config;
import dev.rondo.server.config.ConfigException;
import dev.rondo.server.jvm.Sizing;
import java.util.Map;
import org.junit.jupiter.api.Test;

class StartChecksTest {
    private final Config config = new Config();

    @Test
    void aRefusalOfConfigSetNamesTheMaxmemoryThatFits() throws Exception {
        StartChecks.run(config);
        String fitting = (Sizing.dataIn(Runtime.getRuntime().maxMemory()) >> 20) + "mb";
        String refusal = assertThrows(ConfigException.class, () -> config.setAll(Map.of("maxmemory", "9000gb")))
                .getMessage();
        assertTrue(refusal.contains("has room for " + fitting), refusal);
        assertEquals(0, config.get(Config.MAX_MEMORY));
        config.setAll(Map.of("maxmemory", fitting));
    }

    @Test
    void aClusterNodeWithoutALogCannotPromiseToSaveOnASignal() throws Exception {
        StartChecks.run(config.set("save", ""));
        Map<String, String> saving = Map.of("shutdown-on-sigterm", "failover save");

        String refusal =
                assertThrows(ConfigException.class, () -> config.setAll(saving)).getMessage();

        assertTrue(refusal.contains("appendonly yes"), refusal);
        config.setAll(Map.of("appendonly", "yes"));
        config.setAll(saving);
    }

    @Test
    void theMaxmemoryOfALargerPrimaryBlocksNoOtherChange() throws Exception {
        StartChecks.run(config);
        config.follow(Map.of("maxmemory", "9000gb"));
        config.setAll(Map.of("hz", "20"));
        assertEquals(9000L << 30, config.get(Config.MAX_MEMORY));
    }
}
