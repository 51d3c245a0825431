package dev.rondo.compat.chaos.stories;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.compat.testkit.RondoCluster;
import dev.rondo.compat.testkit.ServerProcess;
import dev.rondo.compat.testkit.resp.Reply;
import dev.rondo.compat.testkit.resp.RespConnection;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/** Commit mode {@code raft} with a script that computes while its node goes on. A simulation can't interrupt one. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class RaftModeIT {
    private static final Duration SERVICE_RESUMES = Duration.ofSeconds(10);

    private final RondoCluster cluster = RondoCluster.start(3, "--commit-mode", "raft");

    @AfterAll
    void close() {
        cluster.close();
    }

    /** The client must not be sent to the primary: it has asked for the state of a copy. */
    @Test
    void aScriptThatReadsACopyFailsWhenTheCopyChanges() {
        String awaitsChange =
                "local first = redis.call('GET', KEYS[1]); while redis.call('GET', KEYS[1]) == first do end";
        try (RespConnection replica = cluster.replicaOf("copied").connect()) {
            replica.command("READONLY");
            CompletableFuture<Reply> end =
                    CompletableFuture.supplyAsync(() -> replica.command("EVAL_RO", awaitsChange, "1", "copied"));
            for (int i = 0; !end.isDone(); i++) {
                assertEquals(Reply.status("OK"), insist("SET", "copied", "value" + i));
            }
            assertTrue(end.join().toString().contains("TRYAGAIN"), end.join()::toString);
        }
    }

    private Reply insist(String... command) {
        long deadlineNs = System.nanoTime() + SERVICE_RESUMES.toNanos();
        Reply reply = askAny(command);
        while (reply.isError() && System.nanoTime() - deadlineNs < 0) {
            LockSupport.parkNanos(Duration.ofMillis(20).toNanos()); // the elections need the processor
            reply = askAny(command);
        }
        return reply;
    }

    /** Asks each running node until one serves the key. */
    private Reply askAny(String... command) {
        Reply last = Reply.error("nobody answers");
        for (ServerProcess node : cluster.nodes()) {
            if (node.isAlive()) {
                try {
                    last = node.ask(command);
                } catch (UncheckedIOException notNow) {
                    continue;
                }
                if (!last.isError()) {
                    return last;
                }
            }
        }
        return last;
    }
}
