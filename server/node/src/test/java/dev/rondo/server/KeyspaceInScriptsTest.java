package dev.rondo.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A script that reads the whole keyspace sees one state of it. */
class KeyspaceInScriptsTest {
    private static final String SCRIPT =
            """
            redis.call(%s)
            redis.call('PUBLISH', 'read', '')
            while redis.call('PUBSUB', 'NUMSUB', 'end')[2] == 0 do end
            return redis.call('DBSIZE')""";

    @ParameterizedTest
    @ValueSource(strings = {"single", "async", "raft"})
    void noKeyAppearsUntilTheScriptEnds(String form) {
        try (PlainNode node =
                form.equals("single") ? new PlainNode() : new PlainNode(PlainNode.clusterOfOne("commit-mode", form))) {
            WireClient other = node.connect();
            other.call("CONFIG", "SET", "busy-reply-threshold", "20");
            other.call("SET", "a", "1");
            for (String read : List.of("'KEYS', '*'", "'SCAN', 0", "'DBSIZE'", "'RANDOMKEY'")) {
                assertTrue(writeAfter(node, read, 1).startsWith("Err[text=BUSY"), read);
            }
            assertEquals("OK", writeAfter(node, "'KEYS', '{a}*'", 2), "the pattern has the script's hash tag");
        }
    }

    /** Returns the reply to a write into an empty slot, while a script runs that has made this call. */
    private static String writeAfter(PlainNode node, String call, long keysAtEnd) {
        WireClient subscriber = node.connect();
        WireClient script = node.connect();
        subscriber.call("SUBSCRIBE", "read");
        script.send("EVAL", SCRIPT.formatted(call), "1", "a");
        subscriber.read();
        Object reply = node.connect().call("SET", "b", "1");
        subscriber.call("SUBSCRIBE", "end");
        assertEquals(keysAtEnd, script.read(), call);
        subscriber.call("RESET");
        return String.valueOf(reply);
    }
}
