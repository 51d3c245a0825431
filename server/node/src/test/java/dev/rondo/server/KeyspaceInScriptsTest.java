package dev.rondo.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.server.net.FreePorts;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A script that reads the whole keyspace sees one state of it. */
@Tag("slow")
class KeyspaceInScriptsTest {
    @ParameterizedTest
    @ValueSource(strings = {"single", "replicated", "async", "raft"})
    void noKeyAppearsUntilTheScriptEnds(String form) {
        try (PlainNode node = start(form)) {
            WireClient other = node.connect();
            other.call("CONFIG", "SET", "busy-reply-threshold", "20");
            other.call("SET", "a", "1");
            for (String read : List.of("'KEYS', '*'", "'SCAN', 0", "'DBSIZE'", "'RANDOMKEY'")) {
                assertTrue(writeAfter(node, read, 1).startsWith("Err[text=BUSY"), read);
            }
            assertEquals("OK", writeAfter(node, "'KEYS', '{a}*'", 2), "the pattern has the script's hash tag");
        }
    }

    @Test
    void keysSeesExactlyOneKeyWhileItIsRenamed() {
        try (PlainNode node = start("replicated")) {
            WireClient renamer = node.connect();
            WireClient script = node.connect();
            renamer.call("SET", "a", "1");
            for (int round = 0; round < 30; round++) {
                for (int i = 0; i < 50; i++) {
                    renamer.send("RENAME", i % 2 == 0 ? "a" : "b", i % 2 == 0 ? "b" : "a");
                }
                assertEquals(1L, script.call("EVAL", "return #redis.call('KEYS', '*')", "0"));
                for (int i = 0; i < 50; i++) {
                    assertEquals("OK", renamer.read());
                }
            }
        }
    }

    private static PlainNode start(String form) {
        return switch (form) {
            case "single" -> new PlainNode();
            case "replicated" -> {
                int port = PlainNode.freePort();
                String self = "127.0.0.1:" + (port + FreePorts.BUS_OFFSET);
                yield new PlainNode("port", Integer.toString(port), "join", self, "commit-mode", "raft");
            }
            default -> new PlainNode(PlainNode.clusterOfOne("commit-mode", form));
        };
    }

    /** Returns the reply to a write into an empty slot, while a script runs that has made this call. */
    private static String writeAfter(PlainNode node, String call, long keysAtEnd) {
        WireClient subscriber = node.connect();
        WireClient script = node.connect();
        subscriber.call("SUBSCRIBE", "read");
        String source = """
            redis.call(%s)
            redis.call('PUBLISH', 'read', '')
            while redis.call('PUBSUB', 'NUMSUB', 'end')[2] == 0 do end
            return redis.call('DBSIZE')""".formatted(call);
        script.send("EVAL", source, "1", "a");
        subscriber.read();
        Object reply = node.connect().call("SET", "b", "1");
        subscriber.call("SUBSCRIBE", "end");
        assertEquals(keysAtEnd, script.read(), call);
        subscriber.call("RESET");
        return String.valueOf(reply);
    }
}
