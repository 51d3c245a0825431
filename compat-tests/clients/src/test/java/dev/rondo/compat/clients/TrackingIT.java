package dev.rondo.compat.clients;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.rondo.compat.testkit.RondoCluster;
import dev.rondo.compat.testkit.ServerProcess;
import dev.rondo.compat.testkit.resp.Reply;
import dev.rondo.compat.testkit.resp.RespConnection;
import java.util.List;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;

/** Client-side caching where slots have replicas, and move. */
class TrackingIT {
    private static final Reply HELLO_CHANGED = Reply.of(
            Reply.Type.PUSH,
            List.of(Reply.bulk("invalidate"), Reply.of(Reply.Type.ARRAY, List.of(Reply.bulk("hello")))));

    @Test
    void readersOfReplicasHearOfWritesAndReadersOfSlotsThatLeaveHearOfThat() {
        try (RondoCluster cluster = RondoCluster.start(3)) {
            ServerProcess primary = cluster.primaryOf("hello");
            primary.ask("SET", "hello", "world");
            // This reader does not track. Otherwise, it could get an invalidation for the first write.
            try (RespConnection reader = cluster.replicaOf("hello").connect()) {
                reader.command("READONLY");
                Awaitility.await().until(() -> reader.command("GET", "hello").equals(Reply.bulk("world")));
            }
            try (RespConnection onPrimary = tracking(primary);
                    RespConnection onReplica = tracking(cluster.replicaOf("hello"))) {
                assertEquals(Reply.bulk("world"), onReplica.command("GET", "hello"));

                primary.ask("SET", "hello", "again");

                assertEquals(HELLO_CHANGED, onReplica.read());
                assertEquals(Reply.bulk("again"), onPrimary.command("GET", "hello"));
                primary.ask("CLUSTER", "LEAVE");
                assertEquals(HELLO_CHANGED, onPrimary.read());
            }
        }
    }

    private static RespConnection tracking(ServerProcess node) {
        RespConnection connection = node.connect();
        connection.command("HELLO", "3");
        connection.command("READONLY");
        connection.command("CLIENT", "TRACKING", "ON");
        return connection;
    }
}
