package dev.rondo.server.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A value that asks for safety takes effect or is refused, at the start and by CONFIG SET. */
class SafetyDirectivesTest {
    private static final String SINGLE = "cluster-enabled no";
    private static final String REPLICATED = SINGLE + ";join localhost:1";
    private static final String SHARDED = "cluster-enabled yes";

    private static Config start(String lines) throws ConfigException {
        Config config = new ConfigReader(new Config())
                .lines("test", List.of(lines.split(";", -1)))
                .finish();
        SafetyDirectives.enforce(config);
        return config;
    }

    @ParameterizedTest
    @CsvSource({
        SINGLE + ", replica-serve-stale-data, no, read from the primary",
        SHARDED + ", min-slaves-max-lag, 4, commit-mode replica",
        SHARDED + ", propagation-error-behavior, panic, leave it out",
        SINGLE + ", aof-timestamp-enabled, yes, backup-target",
        SINGLE + ", aof-disable-auto-gc, yes, backup-target",
        SINGLE + ", tls-dh-params-file, redis.dh, tls-ciphers",
        SHARDED + ", shutdown-on-sigterm, safe, rondo admin check",
        SHARDED + ", cluster-require-full-coverage, yes, leave it out",
        SHARDED + ", cluster-allow-pubsubshard-when-down, no, leave it out",
        SHARDED + ";cluster-allow-open-bus yes, tls-replication, yes, cluster-secret",
        REPLICATED + ", slave-priority, 0, single server",
        REPLICATED + ";replica-port 7102, replica-announced, no, replica-port",
        SINGLE + ", replicas, 2, join"
    })
    void whatWouldBeIgnoredIsRefusedWithAdvice(String form, String name, String value, String advice) throws Exception {
        String atStart = assertThrows(ConfigException.class, () -> start(form + ";" + name + " " + value))
                .getMessage();
        assertTrue(atStart.contains(advice), atStart);

        Config config = start(form);
        String later = assertThrows(ConfigException.class, () -> config.setAll(Map.of(name, value)))
                .getMessage();
        assertTrue(later.contains(advice), later);
        assertEquals(Config.find(name).defaultValue(), config.get(Config.find(name)));
    }

    @Test
    void aScheduleOfBackupsNeedsItsTarget() throws Exception {
        assertThrows(ConfigException.class, () -> start("backup-interval 3600"));
        assertEquals(3600, start("backup-interval 3600;backup-target b").get(Config.BACKUP_INTERVAL));
    }

    @ParameterizedTest
    @CsvSource({
        SINGLE + ", cluster-require-full-coverage, yes",
        SINGLE + ", replica-priority, 0",
        SINGLE + ", replicas, 0",
        SINGLE + ", tls-replication, yes",
        SHARDED + ";cluster-allow-open-bus yes;cluster-secret 0123456789abcdef, tls-replication, yes",
        SHARDED + ", min-replicas-max-lag, 5",
        SHARDED + ", sanitize-dump-payload, yes",
        REPLICATED + ", replica-priority, 100",
        REPLICATED + ", replica-serve-stale-data, yes",
        REPLICATED + ", aof-timestamp-enabled, no"
    })
    void whatHoldsAnywayIsAccepted(String form, String name, String value) throws Exception {
        assertEquals(value, start(form + ";" + name + " " + value).text(Config.find(name)));
    }

    @Test
    void aValueOfTheClusterBlocksNoOtherChange() throws Exception {
        Config config = start(REPLICATED + ";cluster-allow-open-bus yes");
        config.follow(Map.of("tls-replication", "yes"));
        config.setAll(Map.of("hz", "20"));
        assertEquals(20, config.get(Config.HZ));
    }
}
