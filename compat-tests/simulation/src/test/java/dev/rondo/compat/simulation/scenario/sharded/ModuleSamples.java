package dev.rondo.compat.simulation.scenario.sharded;

import static dev.rondo.compat.simulation.scenario.Cluster.words;
import static dev.rondo.compat.testkit.resp.Reply.status;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import dev.rondo.compat.testkit.resp.Reply;
import dev.rondo.compat.testkit.resp.RespConnection;
import dev.rondo.server.command.TypeDefinition;
import dev.rondo.server.modules.Modules;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/** A value of each type of the modules. Its key is the type's name. One is so large that it travels in pieces. */
final class ModuleSamples {
    /** Three commands. {@code %s} is the key, and {@code %d} differs each time. */
    private record Sample(String create, String change, String read) {}

    private static final Map<String, Sample> SAMPLES = Map.of(
            "array",
                    new Sample(
                            "ARSET %s 5000000000" + " element".repeat(20_000),
                            "ARINSERT %s %d",
                            "ARSCAN %s 0 5000000002"),
            "ReJSON-RL",
                    new Sample(
                            "JSON.SET %s $ [" + "\"element\",".repeat(20_000) + "0]",
                            "JSON.ARRAPPEND %s $ %d",
                            "JSON.GET %s $[-3:]"),
            "MBbloom--", new Sample("BF.RESERVE %s 0.01 1000000", "BF.ADD %s %d", "BF.MEXISTS %s 1 2 3"),
            "bloomfltr",
                    new Sample(
                            "BF.INSERT %s CAPACITY 300000 TIGHTENING 0.5 ITEMS a",
                            "BF.ADD %s %d", "BF.MEXISTS %s 1 2 3"),
            "MBbloomCF", new Sample("CF.RESERVE %s 400000", "CF.ADD %s %d", "CF.MEXISTS %s 1 2 3"),
            "CMSk-TYPE", new Sample("CMS.INITBYDIM %s 50000 2", "CMS.INCRBY %s %d 5", "CMS.QUERY %s 1 2 3"),
            "TopK-TYPE", new Sample("TOPK.RESERVE %s 3 10000 4 0.9", "TOPK.ADD %s %d", "TOPK.QUERY %s 1 2 3"),
            "TDIS-TYPE", new Sample("TDIGEST.CREATE %s", "TDIGEST.ADD %s %d", "TDIGEST.MAX %s"));

    static final List<String> KEYS =
            Modules.DEFINITIONS.stream().map(TypeDefinition::redisName).toList();

    private final Map<String, Reply> expected = new HashMap<>();
    private int writes;

    /** Changes all values. The first call creates them. */
    void write(RespConnection client) {
        writes++;
        for (String key : KEYS) {
            Sample sample = Objects.requireNonNull(SAMPLES.get(key), "a new type needs a sample");
            if (writes == 1) {
                succeed(client, sample.create, key);
            }
            succeed(client, sample.change, key);
            Reply content = succeed(client, sample.read, key);
            assertNotEquals(content, expected.put(key, content), key);
        }
    }

    /** Checks that all values have their last change. */
    void check(RespConnection client) {
        for (String key : KEYS) {
            assertEquals(status(key), client.command("TYPE", key));
            assertEquals(expected.get(key), succeed(client, SAMPLES.get(key).read, key), key);
        }
    }

    /** The command that creates the value of a key. */
    static String[] creation(String key) {
        return words(SAMPLES.get(key).create.formatted(key));
    }

    private Reply succeed(RespConnection client, String command, String key) {
        Reply reply = client.command(words(command.formatted(key, writes)));
        assertFalse(reply.isError(), () -> key + ": " + reply);
        return reply;
    }
}
