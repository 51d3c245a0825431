package dev.rondo.server.bootstrap.directives;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.membership.bus.BusConfig;
import dev.rondo.membership.security.ClusterSecurity;
import dev.rondo.server.config.Config;
import dev.rondo.server.config.ConfigException;
import dev.rondo.server.config.StartException;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What a node makes of the directives for its bus's secret. 192.0.2.1 is reserved for documentation. */
class BusSecretTest {
    private static final String NEW = "the secret of this year";
    private static final String OLD = "the secret of last year";

    private BusConfig bus(String host, String... settings) throws StartException, ConfigException {
        Config config = new Config();
        for (int i = 0; i < settings.length; i += 2) {
            config.set(settings[i], settings[i + 1]);
        }
        return BusSecret.of(config, BusConfig.of(host, 17_001, List.of()), open -> open);
    }

    private String refusal(String host, String... settings) {
        return String.valueOf(
                assertThrows(StartException.class, () -> bus(host, settings)).getMessage());
    }

    @Test
    void aBusBeyondLoopbackNeedsASecret() throws Exception {
        String refusal = "whoever reaches the cluster bus on 192.0.2.1 could read and change all data without a"
                + " password; give all nodes the same --cluster-secret, or say --cluster-allow-open-bus yes if you"
                + " trust everybody in that network";
        assertEquals(refusal, refusal("192.0.2.1"));
        assertEquals(refusal, refusal("192.0.2.1", "cluster-secret", NEW, "cluster-secret-optional", "yes"));
        assertTrue(bus("192.0.2.1", "cluster-secret", NEW).security().hello().getRequiresTls());
        assertFalse(bus("192.0.2.1", "cluster-allow-open-bus", "yes")
                .security()
                .hello()
                .getRequiresTls());
        assertFalse(bus("127.0.0.1").security().hello().getRequiresTls());
    }

    /** A node without protection for clients can get a password later, but not a secret. */
    @Test
    void noSettingForClientsOpensTheBus() {
        String refusal = refusal("192.0.2.1");
        assertEquals(refusal, refusal("192.0.2.1", "protected-mode", "no"));
        assertEquals(refusal, refusal("192.0.2.1", "requirepass", "secret"));
        assertEquals(refusal, refusal("192.0.2.1", "port", "0", "tls-port", "6380"));
        assertEquals(refusal, refusal("192.0.2.1", "tls-cluster", "yes"));
    }

    @Test
    @Tag("slow")
    void anOldSecretIsOneThatAnotherReplaces() throws Exception {
        assertEquals(
                ClusterSecurity.of("rondo", NEW, OLD).hello(),
                bus("127.0.0.1", "cluster-secret", NEW, "cluster-old-secret", OLD)
                        .security()
                        .hello());
        assertEquals(
                ClusterSecurity.withOptionalSecret("rondo", NEW).hello(),
                bus("127.0.0.1", "cluster-secret", NEW, "cluster-secret-optional", "yes")
                        .security()
                        .hello());
        String alone = refusal("127.0.0.1", "cluster-old-secret", OLD);
        assertEquals(alone, refusal("127.0.0.1", "cluster-secret-optional", "yes"));
        refusal("127.0.0.1", "cluster-secret", NEW, "cluster-old-secret", OLD, "cluster-secret-optional", "yes");
    }

    @Test
    void aShortSecretIsRefused() {
        assertTrue(refusal("127.0.0.1", "cluster-secret", "short").contains("at least 16 characters"));
    }
}
