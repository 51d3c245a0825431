package dev.rondo.compat.simulation.scenario.stories;

import static dev.rondo.compat.simulation.scenario.Cluster.assertError;
import static java.time.Duration.ofMillis;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import dev.rondo.compat.checks.cluster.Mode;
import dev.rondo.compat.simulation.cluster.Machine;
import dev.rondo.compat.simulation.scenario.Cluster;
import dev.rondo.compat.simulation.scenario.Scenario;
import dev.rondo.compat.testkit.resp.Reply;
import dev.rondo.compat.testkit.resp.RespConnection;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Clients that wait for keys whose slots move are sent after them, and every element reaches one of them once. */
class BlockedClientsTest {

    private static final int KEYS = 12;

    @RegisterExtension
    final Scenario scenario = new Scenario();

    @Test
    void clientsBlockedOnAMovingSlotAreRedirectedAndLoseNothing() {
        Cluster cluster = scenario.sharded(Mode.ASYNC, 3);
        Machine leaver = cluster.node(0);
        Map<String, List<String>> taken = new LinkedHashMap<>();
        for (int i = 0; i < KEYS; i++) {
            String key = cluster.keyOf("list" + i + ":", leaver);
            taken.put(key, new ArrayList<>());
            cluster.simulation().runtime().spawn("consumer", () -> consume(cluster, leaver, key, taken.get(key)));
        }
        cluster.eventually(() -> cluster.figure(leaver, "blocked_clients") == KEYS);

        leaver.stop();
        List<String> pushed = new ArrayList<>();
        cluster.eventually(() -> {
            boolean isLast = !leaver.isAlive();
            String element = Integer.toString(pushed.size());
            pushed.add(element);
            taken.keySet()
                    .forEach(key -> assertFalse(cluster.route(cluster.node(1), "RPUSH", key, element)
                            .isError()));
            return isLast;
        });

        cluster.sleep(ofMillis(100));
        taken.forEach((key, elements) -> assertEquals(pushed, elements, key));
        assertEquals(0, leaver.exit().code());
    }

    /** Takes one element after the other, wherever the key is served. A lost connection fails the scenario. */
    private static void consume(Cluster cluster, Machine first, String key, List<String> taken) {
        RespConnection connection = cluster.connect(first);
        while (true) {
            Reply reply = connection.command("BLPOP", key, "0");
            if (reply.isError()) {
                String address = assertError("MOVED ", reply).replaceAll(".* ", "");
                connection = cluster.connect(cluster.node(cluster.machines().placeOf(address)));
            } else {
                taken.add(reply.asTexts().get(1));
            }
        }
    }
}
