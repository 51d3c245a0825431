package dev.rondo.server;

import static dev.rondo.server.RestartingNodes.eventually;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Whole nodes in commit mode {@code raft} restart, and one of them has a wrong clock. */
@Tag("slow")
class WrongClockTest {
    private static final List<String> KEYS =
            IntStream.range(0, 64).mapToObj(i -> "{" + i + "}").toList();

    private static final List<String> NEED_THE_TIME = List.of(
            "SET {0} w EX 60",
            "SET {0} w GET PX 60",
            "SETEX {0} 60 w",
            "GETEX {0} EX 60",
            "EXPIRE {0} 60",
            "TTL {0}",
            "HEXPIRE {0}h 60 FIELDS 1 f",
            "HTTL {0}h FIELDS 1 f",
            "TIME");

    @Test
    void nothingExpiresUntilMostClocksAgree(@TempDir Path folder) {
        try (RestartingNodes nodes = new RestartingNodes(folder, "commit-mode raft", "enable-admin-command yes")) {
            nodes.clockErrorMs = 3_600_000;
            nodes.start(0, 1, 2);
            nodes.awaitWhole(0, 1, 2);
            String deadline = Long.toString(System.currentTimeMillis() + 1_800_000);
            for (String key : KEYS) { // a leader can change at any time, so each write may be repeated
                eventually(() -> "OK".equals(nodes.route(1, "SET", key, "v", "PXAT", deadline)));
                eventually(() -> nodes.route(1, "HSET", key + "h", "f", "v") instanceof Long);
                eventually(() -> nodes.route(1, "HPEXPIREAT", key + "h", deadline, "FIELDS", "1", "f") instanceof List);
            }

            nodes.killAll();
            nodes.start(0, 1);
            eventually(() -> !nodes.ask(0, "INFO", "raft").toString().contains("raft_groups_led:0"));
            assertAllAreThere(nodes);
            eventually(() -> nodes.ask(0, "RONDO", "CHECK").toString().contains("clocks"));
            for (String command : NEED_THE_TIME) {
                Object reply = nodes.route(0, command.split(" "));
                assertTrue(String.valueOf(reply).contains("agree on the time"), command + ": " + reply);
            }
            eventually(() -> "OK".equals(nodes.route(0, "SET", "{0}", "v", "PXAT", deadline)));

            nodes.start(2);
            for (String key : KEYS) {
                eventually(() -> nodes.route(0, "TTL", key) instanceof Long left && left > 0 && left <= 1800);
            }
            assertAllAreThere(nodes);
        }
    }

    private static void assertAllAreThere(RestartingNodes nodes) {
        for (String key : KEYS) {
            assertEquals("v", nodes.route(0, "GET", key), key);
            assertEquals("v", nodes.route(0, "HGET", key + "h", "f"), key);
        }
    }
}
