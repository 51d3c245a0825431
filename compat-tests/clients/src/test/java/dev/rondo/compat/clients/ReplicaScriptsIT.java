package dev.rondo.compat.clients;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.compat.testkit.RondoCluster;
import dev.rondo.compat.testkit.resp.Reply;
import dev.rondo.compat.testkit.resp.RespConnection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;

/** What scripts on a replica see while the primary writes. */
class ReplicaScriptsIT {
    /** Reads a counter, takes a while, and reads it again. */
    private static final String READS_TWICE = "local first = redis.call('GET', KEYS[1]);"
            + " for i = 1, 200000 do local x = i * i end; return {first, redis.call('GET', KEYS[1])}";

    /** Reads a key until it changes, or only once if there is an argument. */
    private static final String AWAITS_CHANGE = "local first = redis.call('GET', KEYS[1]);"
            + " while #ARGV == 0 and redis.call('GET', KEYS[1]) == first do end; return 'changed'";

    private static final String TRY_AGAIN = "TRYAGAIN the primary has changed";

    @Test
    void aScriptSeesOneStateWhileThePrimaryWrites() {
        try (RondoCluster cluster = RondoCluster.start(2);
                RespConnection primary = cluster.primaryOf("n").connect();
                RespConnection replica = cluster.replicaOf("n").connect()) {
            replica.command("READONLY");
            Set<String> seen = new HashSet<>();
            for (int round = 0; round < 50; round++) {
                send(replica, "EVAL_RO", READS_TWICE, "1", "n");
                for (int i = 0; i < 100; i++) {
                    primary.command("INCR", "n");
                }
                Reply reply = replica.read();
                if (reply.toString().contains(TRY_AGAIN)) {
                    continue; // with Raft, or if the script took more than half a second on a busy machine
                }
                List<Reply> both = reply.asList();
                assertEquals(both.get(0), both.get(1));
                seen.add(both.get(1).toString());
            }
            if (cluster.isRaft()) { // changes don't wait for scripts, and WAIT does not wait until they are applied
                Reply last = Reply.bulk("5000");
                Awaitility.await()
                        .until(() -> replica.command("EVAL_RO", READS_TWICE, "1", "n")
                                .asList()
                                .equals(List.of(last, last)));
                return;
            }
            assertTrue(seen.size() > 10, () -> "the replica does not follow between the scripts: " + seen);
            assertEquals(Reply.integer(1), primary.command("WAIT", "1", "5000"));
            assertEquals(Reply.bulk("5000"), replica.command("GET", "n"));
        }
    }

    @Test
    void aWriteOfThePrimaryWinsAgainstAScriptThatTakesLong() {
        try (RondoCluster cluster = RondoCluster.start(2, "--busy-reply-threshold", "100");
                RespConnection primary = cluster.primaryOf("n").connect();
                RespConnection replica = cluster.replicaOf("n").connect();
                RespConnection other = cluster.replicaOf("n").connect()) {
            replica.command("READONLY");
            other.command("READONLY");
            // A new script frees its slot once before it begins, to go to another script thread. The write must not
            // come then.
            assertEquals(Reply.bulk("changed"), replica.command("EVAL_RO", AWAITS_CHANGE, "1", "n", "once"));
            send(replica, "EVAL_RO", AWAITS_CHANGE, "1", "n");
            Awaitility.await().until(() -> other.command("GET", "n").isError()); // BUSY
            primary.command("SET", "n", "1");
            assertEquals(Reply.integer(1), primary.command("WAIT", "1", "4000"));
            String end = replica.read().toString();
            assertTrue(end.contains(TRY_AGAIN), end);
            assertEquals(Reply.bulk("1"), other.command("GET", "n"));
        }
    }

    private static void send(RespConnection to, String... command) {
        to.queue(List.of(command));
        to.flush();
    }
}
