package dev.rondo.compat.clients.operator;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.rondo.compat.testkit.RondoCluster;
import dev.rondo.compat.testkit.RondoGroup;
import dev.rondo.compat.testkit.RondoNodes;
import dev.rondo.compat.testkit.ServerProcess;
import dev.rondo.server.datatype.QuarantinedValue;
import dev.rondo.server.rdb.DumpPayload;
import dev.rondo.server.resp.Ascii;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The console shows what each form has, and nothing else. See {@link ConsoleIT} for the browser. */
@Tag("browser")
class ConsoleFormsIT {
    private static final String HEALTH = "//*[@id='health']";
    private static final String SAYS_SLOT = "/slot/i.test(document.body.innerText)";

    private static Browser browser;

    @BeforeAll
    static void startBrowser() {
        browser = new Browser();
    }

    @AfterAll
    static void closeBrowser() {
        browser.close();
    }

    private static RondoGroup startGroup(int size) {
        return RondoGroup.start(size, port -> List.of("--console-port", "" + RondoNodes.gatewayPort(port)));
    }

    /** Waits until the first view has exactly these cards. */
    private static void awaitCards(String... titles) {
        browser.awaitValue(Stream.of(titles).collect(Collectors.joining("\",\"", "[\"", "\"]")), """
                [...document.querySelectorAll('#view-cluster .card')].filter((card) => card.offsetParent)
                  .map((card) => card.querySelector('h3').innerText.match(/Hot \\w+|\\w+/)[0])""");
    }

    /** The row of a node in a table or a list. */
    private static String rowOf(ServerProcess node, String id) {
        return "//*[@id='" + id + "']/*[@data-key='127.0.0.1:" + node.port() + "']";
    }

    private static void quarantine(ServerProcess node, String key) {
        byte[] payload = DumpPayload.of(new QuarantinedValue("a bug", QuarantinedValue.LastState.LOST));
        assertEquals("OK", node.ask("RESTORE", key, "0", Ascii.string(payload)).asText());
    }

    private static String termOf(ServerProcess node) {
        return node.ask("INFO", "raft").asText().replaceAll("(?s).*raft_term:(\\d+).*", "$1");
    }

    @Test
    void aReplicatedServerShowsItsPrimaryTheLagAndTheDisksAndNoSlots() {
        try (RondoGroup group = startGroup(3)) {
            ServerProcess primary = group.primary();
            ServerProcess own = group.replicas().get(0);
            ServerProcess other = group.replicas().get(1);
            browser.open(RondoCluster.consoleOf(own));
            browser.await(HEALTH, "3 nodes, the primary is " + primary.port());
            browser.await(rowOf(primary, "primary"), "primary", "term " + termOf(primary));
            browser.await(rowOf(other, "replicas"), "replica, in sync", "lag < 1 s");
            browser.await(rowOf(own, "nodes"), "replica, this page");
            browser.await(rowOf(other, "disks"), "B has room");
            browser.await("//*[@id='safety']", "Safe.");
            awaitCards("Replication", "Nodes", "Quarantined", "Disks", "Throughput", "Latency", "Links", "Hot keys");
            assertEquals("false", browser.value(SAYS_SLOT));

            assertEquals("[\"primary, no answer\",\"replica, lag unknown\"]", rolesIfThePrimaryWereSilent());

            other.kill();
            primary.ask("SET", "missed", "1");
            browser.await(HEALTH, other.port() + " can't be reached");
            browser.await(rowOf(other, "replicas"), "replica, down", "lacks ");
            browser.awaitValue("true", "/lag [1-9]\\d* s/.test(document.querySelector('#replicas').innerText)");

            primary.kill();
            browser.await(HEALTH, "There is no primary");
            browser.await("//*[@id='replication']", "No primary", "waits for a primary");
            browser.await("//*[@id='safety']", "no primary");
            assertEquals("false", browser.value(SAYS_SLOT));

            group.restart(other);
            ServerProcess next = group.primary();
            browser.await("//*[@id='news']", next.port() + " is the primary, in term " + termOf(next));
            browser.await(rowOf(next, "primary"), "term " + termOf(next));
        }
    }

    private static String rolesIfThePrimaryWereSilent() {
        return browser.value("""
                Promise.all([import('/cluster.js'), import('/replication.js')]).then(([cluster, { render }]) => {
                  const source = cluster.nodes.get(cluster.primary.name);
                  source.isSilent = true;
                  render();
                  source.isSilent = false;
                  return ['#primary small', '#replicas small'].map((each) => document.querySelector(each).innerText);
                })""");
    }

    @Test
    void thePageOfAReplicaSendsCommandsToThePrimaryAndLeadsToQuarantinedKeys() {
        try (RondoGroup group = startGroup(2)) {
            ServerProcess own = group.replicas().get(0);
            browser.open(RondoCluster.consoleOf(own));
            browser.await(HEALTH, "2 nodes, the primary is " + group.primary().port());
            browser.await("//*[@id='quarantine-card']", "None.");

            browser.click("//a[@href='#commands']");
            browser.type("//*[@id='command']", "SET greeting hello");
            browser.await("//*[@id='output']", "OK");
            browser.click("//a[@href='#keys']");
            browser.await("//*[@id='view-keys']", "greeting");

            quarantine(group.primary(), "jobs");
            browser.click("//nav/a[text()='Server']");
            browser.await(HEALTH, "Keys are quarantined");
            browser.await(rowOf(own, "quarantine"), own.port() + " 1");
            browser.click("//*[@id='show-quarantined']");
            browser.await("//*[@id='key-list']", "jobs quarantined");
            browser.await("//*[@id='found']", "1 key");
        }
    }

    @Test
    void aSingleServerShowsNothingOfOtherNodes() {
        int port = RondoNodes.freePort();
        try (ServerProcess server = RondoNodes.plain("--console-port", "" + port)) {
            browser.open("http://127.0.0.1:" + port + "/");
            browser.await(HEALTH, "Single server");
            awaitCards("Server", "Throughput", "Latency", "Hot keys");
            assertEquals("false", browser.value("/slot|replica|cluster|remove/i.test(document.body.innerText)"));

            quarantine(server, "jobs");
            awaitCards("Server", "Quarantined", "Throughput", "Latency", "Hot keys");
        }
    }

    @Test
    void aShardedClusterWithoutARaftLogShowsNoDisks() {
        try (RondoCluster cluster = RondoCluster.startWithConsoles(1, "--commit-mode", "async")) {
            browser.open(RondoCluster.consoleOf(cluster.anyNode()));
            browser.await(HEALTH, "1 node, all slots served");
            awaitCards("Slots", "Nodes", "Throughput", "Latency", "Links", "Hot keys", "Hot slots");
        }
    }

    @Test
    void aShardedClusterInModeRaftShowsItsSlotsAndItsDisks() {
        try (RondoCluster cluster = RondoCluster.startWithConsoles(1, "--commit-mode", "raft")) {
            browser.open(RondoCluster.consoleOf(cluster.anyNode()));
            browser.await(HEALTH, "1 node, all slots served");
            browser.await(rowOf(cluster.anyNode(), "disks"), "B has room");
            awaitCards(
                    "Slots",
                    "Nodes",
                    "Quarantined",
                    "Disks",
                    "Throughput",
                    "Latency",
                    "Links",
                    "Hot keys",
                    "Hot slots");

            assertEquals("[\"3 KB\",\"5 KB\",\"8 KB\",\"has room\",\"good\"]", diskWith(5, false));
            assertEquals("[\"3 KB\",\"4 KB\",\"8 KB\",\"too small\",\"good\"]", diskWith(4, false));
            assertEquals("[\"3 KB\",\"0 B\",\"8 KB\",\"full\",\"bad\"]", diskWith(0, true));
        }
    }

    /** The row of the disk and the level of the health, if the only node sent these figures. */
    private static String diskWith(int freeKb, boolean isFull) {
        return browser.value("""
                Promise.all([import('/cluster.js'), import('/overview.js')]).then(([{ sorted }, { render }]) => {
                  Object.assign(sorted()[0].info, { raft_disk_log_bytes: '1024', raft_disk_checkpoint_bytes: '2048',
                    raft_disk_needed_bytes: '8192', raft_disk_free_bytes: '%d', raft_disk_full: '%d' });
                  render();
                  const cells = [...document.querySelectorAll('#disks td')].map((cell) => cell.innerText);
                  return [...cells, document.querySelector('#health').className];
                })""".formatted(freeKb * 1024, isFull ? 1 : 0));
    }
}
