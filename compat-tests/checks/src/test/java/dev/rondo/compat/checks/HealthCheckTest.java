package dev.rondo.compat.checks;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.compat.checks.cluster.ClusterUnderTest;
import dev.rondo.compat.checks.cluster.ClusterView;
import dev.rondo.compat.checks.cluster.Form;
import dev.rondo.compat.checks.cluster.Mode;
import dev.rondo.compat.checks.cluster.Port;
import dev.rondo.compat.checks.fault.FaultKind;
import dev.rondo.compat.checks.fault.Faults;
import dev.rondo.compat.testkit.resp.RespConnection;
import dev.rondo.compat.testkit.resp.Streams;
import dev.rondo.runtime.NodeRuntime;
import java.io.ByteArrayInputStream;
import java.io.InputStream;
import java.io.OutputStream;
import java.lang.reflect.Proxy;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

/** A replicated server whose pages say what the test wants, in virtual time. */
class HealthCheckTest {
    private final Map<String, String> objections = new HashMap<>();
    private List<Integer> members = List.of(0, 1, 2);
    private String reply = ":0";
    private long nowNs;

    private final NodeRuntime runtime = (NodeRuntime) Proxy.newProxyInstance(
            getClass().getClassLoader(), new Class<?>[] {NodeRuntime.class}, (proxy, method, arguments) -> {
                nowNs += method.getName().equals("pause") ? (long) arguments[0] : 0;
                return nowNs;
            });
    private final Faults faults = new Faults(runtime, () -> members, place -> null);
    private final HealthCheck health = new HealthCheck(
            Settings.builder(1, Form.REPLICATED, Mode.ASYNC).build(),
            new ClusterView(new Nodes(), runtime, Form.REPLICATED, Mode.ASYNC),
            faults,
            1,
            new SplittableRandom(1));

    private final class Nodes implements ClusterUnderTest {
        @Override
        public List<Integer> members() {
            return members;
        }

        @Override
        public int placeOf(String address) {
            return -1;
        }

        @Override
        public RespConnection connect(int place, Port port, int timeoutMs) {
            return RespConnection.over(new OneReply(reply), timeoutMs);
        }

        @Override
        public Page get(int place, String path, int timeoutMs) {
            return objections.containsKey(path) ? new Page(503, objections.get(path)) : new Page(200, "Yes.");
        }
    }

    private record OneReply(String line) implements Streams {
        @Override
        public InputStream input() {
            return new ByteArrayInputStream((line + "\r\n").getBytes(ISO_8859_1));
        }

        @Override
        public OutputStream output() {
            return OutputStream.nullOutputStream();
        }

        @Override
        public void readTimeoutMs(int timeoutMs) {}

        @Override
        public void close() {}
    }

    private void watch(int seconds) {
        for (int i = 0; i < 2 * seconds; i++) {
            health.step();
            runtime.pause(HealthCheck.INTERVAL.toNanos());
        }
    }

    private void assertFinds(String words) {
        List<String> lies = health.check();
        assertTrue(lies.size() == 1 && lies.get(0).contains(words), lies::toString);
    }

    @Test
    void aNodeMayBeReadyWithoutServingOnlyForAShortTime() {
        reply = "-CLUSTERDOWN There is no primary";
        watch(5);
        assertEquals(List.of(), health.check());

        watch(12);
        assertFinds("serves nobody");
    }

    @Test
    void aNodeThatServesMayBeUnreadyOnlyWithAReason() {
        objections.put("/ready", "The node knows no primary.");
        watch(3);
        objections.clear();
        assertFinds("knows no primary");

        faults.begin(FaultKind.FULL_DISK, List.of(2));
        objections.put("/ready", "The disk is full.");
        watch(3);
        assertEquals(List.of(), health.check());
    }

    @Test
    void aGroupOfThreeIsNotSafeWhileANodeIsDown() {
        faults.begin(FaultKind.KILL, List.of(2));
        members = List.of(0, 1);
        objections.put("/safe", "Without node 0, the group would lose its majority.");
        watch(5);
        assertEquals(List.of(), health.check());

        objections.clear();
        watch(5);
        assertFinds("nodes [2] are down");
    }

    @Test
    void aWholeClusterIsReadyAndSafeUnlessItLacksRoom() {
        objections.put("/safe", "The replicas would not fit into the memory.");
        assertEquals(List.of(), health.check());

        objections.put("/safe", "The group has no primary that answers.");
        assertFinds("/safe of node 0");

        objections.put("/ready", "The node loads its keys.");
        assertFinds("/ready of node 0");
    }
}
