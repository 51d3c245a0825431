package dev.rondo.compat.checks;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.compat.checks.cluster.ClusterUnderTest;
import dev.rondo.compat.checks.cluster.Form;
import dev.rondo.compat.checks.cluster.Mode;
import dev.rondo.compat.checks.cluster.Port;
import dev.rondo.compat.checks.scenario.ScenarioKind;
import dev.rondo.compat.testkit.resp.RespConnection;
import dev.rondo.runtime.NodeRuntime;
import dev.rondo.server.RondoServer;
import dev.rondo.server.RondoServerBuilder;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The whole load, on a single server in this JVM. */
@Tag("slow")
class ClusterChecksTest {
    private record OneServer(int port) implements ClusterUnderTest {
        @Override
        public List<Integer> members() {
            return List.of(0);
        }

        @Override
        public int placeOf(String address) {
            return 0;
        }

        @Override
        public RespConnection connect(int place, Port kind, int timeoutMs) {
            return RespConnection.to(port, timeoutMs);
        }

        @Override
        public Page get(int place, String path, int timeoutMs) {
            return new Page(200, "Yes.");
        }
    }

    private static Settings.Builder settings() {
        return Settings.builder(1, Form.SINGLE, Mode.ASYNC);
    }

    private static RondoServer start(Settings settings) throws Exception {
        RondoServerBuilder builder = RondoServer.builder();
        List<String> directives = settings.directives();
        for (int i = 0; i < directives.size(); i += 2) {
            builder.set(directives.get(i).substring("--".length()), directives.get(i + 1));
        }
        return builder.start();
    }

    private static ClusterChecks load(RondoServer server, Settings settings) {
        return ClusterChecks.start(new OneServer(server.port()), NodeRuntime.system(), settings);
    }

    @Test
    void aGoodServerPassesAllScenarios() throws Exception {
        Settings settings = settings().evicting().build();
        try (RondoServer server = start(settings);
                ClusterChecks checks = load(server, settings)) {
            checks.check();
            checks.finish();
            checks.startFlushes();
            checks.finish();

            assertEquals(List.of(), checks.violations(), checks.report()::toString);
            assertEquals(
                    EnumSet.allOf(ScenarioKind.class).size(),
                    checks.verdict().scenarios().size());
        }
    }

    @Test
    void aServerThatEvictsKeysWithoutADeadlineIsFoundOut() throws Exception {
        Settings settings = settings().scenarios(Set.of()).evicting().build();
        try (RondoServer server = start(settings);
                RespConnection connection = RespConnection.to(server.port());
                ClusterChecks checks = load(server, settings)) {
            connection.command("CONFIG", "SET", "maxmemory-policy", "allkeys-random", "maxmemory", "100kb");
            Awaitility.await().until(() -> connection.command("DBSIZE").asLong() < 100);
            checks.finish();

            assertTrue(String.join("\n", checks.violations()).contains("VIOLATION LOST"), checks.report()::toString);
        }
    }
}
