package dev.rondo.compat.clients.operator;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.openqa.selenium.Keys.DOWN;
import static org.openqa.selenium.Keys.ENTER;
import static org.openqa.selenium.Keys.ESCAPE;
import static org.openqa.selenium.Keys.UP;

import dev.rondo.compat.testkit.RondoCluster;
import dev.rondo.compat.testkit.ServerProcess;
import dev.rondo.compat.testkit.resp.Reply;
import dev.rondo.compat.testkit.resp.RespConnection;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;

/**
 * A user who has logged in clicks through the console of a cluster of three nodes. Maven leaves this class out unless
 * it is called with {@code -Dexcluded.tags=none}; {@code ./rondo test all} does so, and installs the browser.
 */
@Tag("browser")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class ConsoleIT {
    private static final String HEALTH = "//*[@id='health']";
    private static final String NOTICE = "//*[@id='notice']";
    private static final String OUTPUT = "//*[@id='output']";
    private static final String LINKS = "//*[@id='links']";
    private static final String BROKEN_LINES = "document.querySelectorAll('#ring line.broken').length";

    /** Whether a chart has a pixel in the colour of a node, which the page defines for light and for dark. */
    private static final String HAS_LINE = """
            ((chart, node) => {
              const canvas = document.querySelector(`#${chart} canvas`);
              const dot = document.querySelectorAll('#nodes .dot')[node];
              const colour = getComputedStyle(dot).color.match(/\\d+/g).map(Number);
              const { data } = canvas.getContext('2d').getImageData(0, 0, canvas.width, canvas.height);
              for (let at = 0; at < data.length; at += 4) {
                if (data[at + 3] > 128 && colour.every((part, i) => Math.abs(part - data[at + i]) < 8)) return true;
              }
              return false;
            })""";

    /** One connection to each node, from before the nodes needed a password. */
    private static final List<RespConnection> admins = new ArrayList<>();

    private static RondoCluster cluster;
    /**
     * The two nodes that are not the coordinator. The page comes from the first one. The second has joined last, so it
     * does not claim to be the coordinator when it loses the real one. Two claims can merge again at any time.
     */
    private static List<ServerProcess> followers;

    private static Browser browser;

    @BeforeAll
    static void logIn() {
        CompletableFuture<Browser> starting = CompletableFuture.supplyAsync(Browser::new);
        try {
            cluster = RondoCluster.startWithConsoles(2, "--enable-admin-command", "yes");
            cluster.addNode();
            cluster.awaitOk();
        } finally {
            browser = starting.join();
        }
        followers =
                cluster.nodes().stream().filter(node -> !isCoordinator(node)).toList();
        cluster.nodes().forEach(node -> admins.add(node.connect()));
        run("PING"); // each node has accepted its connection
        admins.get(0).command("CONFIG", "SET", "requirepass", "secret");
        browser.open(RondoCluster.consoleOf(followers.get(0)));
        browser.type("//dialog//input[@name='password']", "wrong");
        browser.await("//dialog//*[@role='alert']", "WRONGPASS");
        browser.type("//dialog//input[@name='password']", "secret");
        browser.await("//*[@id='user']", "default");
        browser.await(HEALTH, "3 nodes, all slots served");
    }

    private static boolean isCoordinator(ServerProcess node) {
        return node.ask("RONDO", "NODES").asList().stream()
                .map(Reply::asList)
                .anyMatch(facts ->
                        facts.get(11).asText().equals("myself") && facts.get(13).asLong() == 1);
    }

    @AfterAll
    static void stop() {
        try {
            browser.close();
        } finally {
            admins.forEach(RespConnection::close);
            if (cluster != null) {
                cluster.nodes().forEach(cluster::kill); // the sides of the last test would need seconds to merge
                cluster.close();
            }
        }
    }

    /** Sends a command to all nodes. The one that serves its key runs it. */
    private static void run(String... command) {
        admins.forEach(admin -> admin.command(command));
    }

    private static void show(String view) {
        browser.click("//nav/a[text()='" + view + "']");
    }

    private static void push(String button) {
        browser.click("//button[text()='" + button + "']");
    }

    /** Runs the commands of clients again and again, until an expression of JavaScript is true. */
    private static void useKeysUntil(String expression) {
        await().atMost(Duration.ofSeconds(30))
                .pollInterval(Duration.ofMillis(50))
                .until(() -> {
                    run("GET", "cold");
                    for (int i = 0; i < 5; i++) {
                        run("SET", "hot", "x".repeat(1000));
                        run("BITCOUNT", "hot");
                    }
                    return browser.value(expression).equals("true");
                });
    }

    @Test
    void theRingShowsThePrimariesTheReplicasAndTheLinksOfAllNodes() {
        show("Cluster");
        for (String part : List.of("path.primary", "path.replica", "g")) {
            // With Raft, every node has every slot, and one node may never be named as the first replica.
            int colours = cluster.isRaft() && part.equals("path.replica") ? 2 : 3;
            browser.awaitValue(
                    "true",
                    "new Set([...document.querySelectorAll('#ring " + part
                            + "')].map((each) => getComputedStyle(each).color)).size >= " + colours);
        }
        browser.awaitValue("3", "document.querySelectorAll('#ring line:not(.broken)').length");
        for (ServerProcess node : cluster.nodes()) {
            browser.await("//*[@id='nodes']/tr[contains(., ':" + node.port() + "')]", "reachable", "B ");
        }
    }

    @Test
    void theLoadOfClientsShowsInTheChartsTheHotKeysAndTheHotSlots() {
        show("Cluster");
        push("Measure");
        push("Find");
        useKeysUntil("document.querySelectorAll('#hot-keys tr').length === 2");
        browser.await("//*[@id='hot-keys']/tr[1]", "hot", "KB");
        browser.await("//*[@id='hot-keys']/tr[2]", "cold");
        long slot = admins.get(0).command("CLUSTER", "KEYSLOT", "hot").asLong();
        browser.await("//*[@id='hot-slots']/tr[1]", slot + " ", "KB");
        for (String chart : List.of("rate-chart", "latency-chart")) {
            useKeysUntil("[0, 1, 2].some((node) => " + HAS_LINE + "('" + chart + "', node))");
        }
        useKeysUntil("[...document.querySelectorAll('#rate-chart .u-value')].some((each) => each.textContent > 5)");
        push("Stop measuring");
        browser.await("//*[@id='hot-slots-hint']", "not measured");
    }

    /** On a new connection, the first question would be for the largest slots, and not for the busiest. */
    @Test
    void theConsoleKeepsItsConnectionToAnotherNode() {
        RespConnection other = admins.get(cluster.nodes().indexOf(followers.get(1)));
        await().atMost(Duration.ofSeconds(30))
                .until(
                        () -> other.command("CLIENT", "LIST").asText(),
                        clients -> clients.lines()
                                .anyMatch(line -> line.matches(".* age=([3-9]|\\d\\d+) .*cmd=cluster.slot-stats.*")));
    }

    @Test
    void theKeyBrowserShowsEachType() {
        run("SET", "my:string", "<b>bold</b>", "EX", "864000");
        run("HSET", "my:hash", "name", "Ada");
        run("RPUSH", "my:list", "first", "second");
        run("SADD", "my:set", "red");
        run("ZADD", "my:zset", "1.5", "Grace");
        run("XADD", "my:stream", "7-1", "level", "high");
        run("ARSET", "my:array", "18446744073709551614", "last");
        run("JSON.SET", "my:json", "$", "{\"born\":1815}");
        run("BF.RESERVE", "my:bloom", "0.01", "500");
        run("CF.ADD", "my:cuckoo", "egg");
        run("CMS.INITBYDIM", "my:counts", "20", "3");
        run("TOPK.RESERVE", "my:top", "3");
        run("TOPK.ADD", "my:top", "tea", "tea");
        run("TDIGEST.CREATE", "my:digest");
        show("Keys");
        browser.value("document.querySelector('[name=pattern]').value = ''");
        browser.type("//input[@name='pattern']", "my:*");
        browser.await("//*[@id='found']", "13 keys");
        assertValue("my:string", "string, 11 bytes, expires in 10 days", "bold</b>");
        assertValue("my:hash", "hash, 1 field,", "Field Value", "name Ada");
        assertValue("my:list", "list, 2 elements", "1 second");
        assertValue("my:set", "set, 1 member,", "red");
        assertValue("my:zset", "sorted set", "Grace 1.5");
        assertValue("my:stream", "stream, 1 entry,", "7-1 level: high");
        assertValue("my:array", "array, 1 element,", "18446744073709551614 last");
        assertValue("my:json", "JSON", "born", ": 1815");
        assertValue("my:bloom", "Bloom filter", "Capacity 500");
        assertValue("my:cuckoo", "Cuckoo filter", "Number of items inserted 1");
        assertValue("my:counts", "Count-Min sketch", "width 20");
        assertValue("my:top", "Top-K", "tea 2");
        assertValue("my:digest", "t-digest", "Compression 100");

        run("MOVE", "my:hash", "2");
        browser.value("document.querySelector('[name=database]').value = '2'");
        push("Search");
        browser.await("//*[@id='found']", "1 key");
        assertValue("my:hash", "name Ada");
    }

    private static void assertValue(String key, String... texts) {
        push(key);
        browser.await("//*[@id='value']", texts);
    }

    @Test
    void theCommandLineFindsTheNodeOfEachKeyAndNeedsNoMouse() {
        browser.tabTo("Commands");
        browser.press(ENTER);
        browser.awaitValue("\"command\"", "document.activeElement.id");
        // These keys are in different thirds of the slots.
        browser.press("INCRBY a 11", ENTER, "INCRBY b 22", ENTER, "INCRBY c 9007199254740993", ENTER);
        browser.await(OUTPUT, "(integer) 11", "(integer) 22", "(integer) 9007199254740993");
        browser.press(UP, UP, ENTER, "BLPOP queue 0", ENTER);
        browser.await(OUTPUT, "(integer) 44", "BLPOP can wait for long");
    }

    @Test
    void copiesAreComparedAndSlotsArePlannedAnew() {
        show("Cluster");
        browser.await("//*[@id='safety']", "Safe. The cluster can lose any one node");
        push("Rebalance");
        browser.await(NOTICE, "planned anew");
        assertTrue(admins.stream()
                .anyMatch(
                        admin -> admin.command("INFO", "commandstats").asText().contains("rondo|rebalance:calls=1,")));
        push("Compare replicas");
        browser.await("//*[@id='comparison']", "replicas hold what their primaries do");
        browser.awaitValue("true", "/^\\d\\d,\\d{3} /.test(document.querySelector('#comparison').textContent)");
        assertEquals("false", browser.value("document.querySelector('#comparison').classList.contains('bad')"));
        // Slots 0 and 1 are equal, 2 differs, and the copy of 3 lags behind.
        assertEquals("[2,1,[2]]", browser.value("""
                import('/replicas.js').then(({ compare }) => compare([
                  { id: 'a', digests: ['a', [0, 3, 5, 77]] },
                  { id: 'b', digests: ['a', [0, 1, 5, 77, 2, 2, 5, 78, 3, 3, 4, 79]] },
                ])).then(({ equal, undecided, differing }) => [equal, undecided, differing.map(({ slot }) => slot)])"""));
    }

    @Test
    void darkModeChangesThePageAndTheCharts() {
        show("Cluster");
        String background = "getComputedStyle(document.body).backgroundColor";
        assertEquals("\"rgb(245, 246, 248)\"", browser.value(background));
        browser.preferDarkColours();
        browser.awaitValue("\"rgb(18, 21, 27)\"", background);
        useKeysUntil("[0, 1, 2].some((node) => " + HAS_LINE + "('rate-chart', node))");
    }

    @Test
    void aLinkIsBrokenOneWayAndHealedWithTheKeyboard() {
        int own = followers.get(0).port();
        int other = followers.get(1).port();
        String link = Math.min(own, other) + " – " + Math.max(own, other);
        show("Cluster");
        browser.tabTo("Break the link " + link);
        browser.press(ENTER);
        browser.await("//dialog[@open]", link);
        browser.press(ESCAPE);
        browser.awaitValue("\"Break\"", "document.activeElement.textContent");
        browser.press(ENTER, DOWN);
        browser.tabTo("Break link");
        browser.press(ENTER);
        browser.await(LINKS, "broken " + own + " → " + other);
        browser.awaitValue("true", BROKEN_LINES + " > 0");
        browser.tabTo("Heal all");
        browser.press(ENTER);
        browser.await(NOTICE, "1 link healed");
        browser.awaitValue("0", BROKEN_LINES);
    }

    /** The browser reports the end of a dialog with its next frame. A fast user has opened the next one by then. */
    @Test
    void eachOfTwoQuestionsInQuickSuccessionGetsItsOwnAnswer() {
        show("Cluster");
        String answers = browser.value("""
                import('/dom.js').then(async ({ confirmed }) => {
                  const dialog = document.getElementById('question');
                  const reported = new Promise((resolve) => dialog.addEventListener('close', resolve, { once: true }));
                  const first = confirmed('First?', '', 'Yes');
                  dialog.close();
                  const second = confirmed('Second?', '', 'Yes');
                  await reported;
                  dialog.close('yes');
                  return Promise.all([first, second]);
                })""");
        assertEquals("[false,true]", answers);
    }

    /** This test is the last one, because slots move in it. */
    @Test
    @Order(Integer.MAX_VALUE)
    void aLinkBetweenTwoOtherNodesCanBeHealedAfterTheClusterHasExcludedOneOfThem() {
        String link = LINKS + "/tr[not(contains(., '" + followers.get(0).port() + "'))]";
        show("Cluster");
        browser.click(link + "//button");
        push("Break link");
        browser.await(link, "broken both ways");
        if (!cluster.isRaft()) { // with Raft, a member stays one
            browser.await(HEALTH, "is excluded");
        }
        push("Heal");
        browser.await(NOTICE, "The link is healed");
        browser.awaitValue("false", "document.querySelector('#links').textContent.includes('broken')");
    }
}
