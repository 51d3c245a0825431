package dev.rondo.server;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.server.config.StartException;
import dev.rondo.server.resp.Ascii;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.Writer;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Browsers, other sites and strangers at the port of the console. */
@Timeout(120)
class ConsoleTest {
    private static final Pattern FILE = Pattern.compile("(?:src|href)=\"(/[^\"]+)\"");

    private final int port = PlainNode.freePort();
    private final List<Socket> sockets = new ArrayList<>();

    private PlainNode start(String... directives) {
        List<String> all = new ArrayList<>(List.of("console-port", Integer.toString(port)));
        all.addAll(List.of(directives));
        return new PlainNode(all.toArray(String[]::new));
    }

    @AfterEach
    void closeSockets() throws IOException {
        for (Socket socket : sockets) {
            socket.close();
        }
    }

    private Socket send(String text) throws IOException {
        Socket socket = new Socket(InetAddress.getLoopbackAddress(), port);
        sockets.add(socket);
        socket.getOutputStream().write(text.getBytes(StandardCharsets.ISO_8859_1));
        return socket;
    }

    private String answer(String text) throws IOException {
        return new String(send(text).getInputStream().readAllBytes(), StandardCharsets.ISO_8859_1);
    }

    private String get(String path, String... headers) throws IOException {
        return answer("GET " + path + " HTTP/1.1\r\nHost: localhost:" + port + "\r\n" + lines(headers) + "\r\n");
    }

    /** Posts as the page does. */
    private String post(String path, String body, String... headers) throws IOException {
        return answer("POST " + path + " HTTP/1.1\r\nHost: 127.0.0.1:" + port + "\r\nOrigin: http://127.0.0.1:" + port
                + "\r\nContent-Length: " + body.length() + "\r\n" + lines(headers) + "\r\n" + body);
    }

    private static String lines(String... headers) {
        return String.join(
                "", List.of(headers).stream().map(each -> each + "\r\n").toList());
    }

    private static void awaitLine(BufferedReader lines, String expected) throws IOException {
        String line = lines.readLine();
        while (!expected.equals(line)) {
            assertNotNull(line);
            line = lines.readLine();
        }
    }

    private static void assertStatus(int expected, String answer) {
        assertTrue(answer.startsWith("HTTP/1.1 " + expected + " "), answer);
    }

    private String commands(PlainNode node, String body, String... headers) throws IOException {
        return post("/commands?node=127.0.0.1:" + node.port(), body, headers);
    }

    /** Returns the header with which the page names its session. */
    private String logIn(String userAndPassword) throws IOException {
        String answer = post("/login", userAndPassword + "\r\n");
        assertStatus(200, answer);
        return "Authorization: Bearer " + answer.substring(answer.indexOf("\r\n\r\n") + 4);
    }

    private BufferedReader follow(String... headers) throws IOException {
        Socket page = send("GET /events HTTP/1.1\r\nHost: localhost\r\n" + lines(headers) + "\r\n");
        return new BufferedReader(new InputStreamReader(page.getInputStream(), StandardCharsets.UTF_8));
    }

    /** Waits for an event and returns its data. */
    private static String next(BufferedReader events, String topic) throws IOException {
        awaitLine(events, "event: " + topic);
        return events.readLine().substring("data: ".length());
    }

    /** Browsers send cookies to all ports of a host. */
    @Test
    void aLoginSetsNoCookieThatAnotherLocalServiceCouldReplay() throws IOException {
        try (PlainNode node = start("requirepass", "secret")) {
            String answer = post("/login", "default secret\r\n");
            assertStatus(200, answer);
            assertFalse(answer.contains("set-cookie"), answer);

            String session = logIn("default secret");
            assertTrue(commands(node, "PING\r\n", session).endsWith("+PONG\r\n"));
            assertTrue(commands(node, "PING\r\n").contains("-NOAUTH "));
            assertTrue(commands(node, "PING\r\n", session + "0").contains("-NOAUTH "));
            assertEquals("ZGVmYXVsdA==", next(follow(session), "user")); // "default"
            assertEquals("", next(follow(), "user"));
        }
    }

    @Test
    void thePageHasAllItsFilesAndAStrictPolicyAndReachesTheNode() throws IOException {
        try (PlainNode node = start()) {
            String page = get("/");
            assertTrue(page.contains("content-security-policy: default-src 'none'; script-src 'self'"), page);
            Matcher files = FILE.matcher(page);
            int found = 0;
            while (files.find()) {
                assertStatus(200, get(files.group(1)));
                found++;
            }
            assertEquals(6, found);
            assertStatus(404, get("/../console.js"));
            assertTrue(commands(node, "PING\r\n").endsWith("\r\n\r\n+PONG\r\n"));
        }
    }

    @Test
    void otherSitesInTheSameBrowserAreRefused() throws IOException {
        try (PlainNode node = start()) {
            String path = "/commands?node=127.0.0.1:" + node.port();
            String request = "Content-Length: 6\r\n\r\nPING\r\n";
            assertStatus(421, answer("GET / HTTP/1.1\r\nHost: rebound.example:" + port + "\r\n\r\n"));
            assertStatus(421, answer("GET / HTTP/1.1\r\nHost: 127.0.0.1.example\r\n\r\n"));
            assertStatus(421, answer("GET / HTTP/1.1\r\n\r\n"));
            assertStatus(403, answer("POST " + path + " HTTP/1.1\r\nHost: localhost\r\n" + request));
            assertStatus(
                    403,
                    answer("POST " + path + " HTTP/1.1\r\nHost: localhost\r\nOrigin: http://localhost:81\r\n"
                            + request));
            assertStatus(403, get("/events", "Sec-Fetch-Site: same-site"));
        }
    }

    @Test
    void everyCommandRunsWithTheRightsOfTheUser() throws IOException {
        try (PlainNode node = start("requirepass", "secret")) {
            WireClient admin = node.connect();
            admin.call("AUTH", "secret");
            admin.call("ACL", "SETUSER", "reader", "on", ">word", "~app:*", "+get");
            assertTrue(commands(node, "GET app:1\r\n").contains("\r\n\r\n-NOAUTH "));
            String refusal = post("/login", "reader wrong\r\n");
            assertStatus(401, refusal);
            assertTrue(refusal.contains("WRONGPASS"), refusal);

            String session = logIn("reader word");
            String answer = commands(node, "GET app:1\r\nGET other\r\nSET app:1 x\r\n", session);
            assertTrue(answer.contains("\r\n\r\n$-1\r\n-NOPERM "), answer);
            assertFalse(answer.contains("+OK"), answer);

            assertStatus(200, post("/logout", "", session));
            assertTrue(commands(node, "GET app:1\r\n", session).contains("\r\n\r\n-NOAUTH "));
        }
    }

    @Test
    @Tag("slow")
    void otherNodesLetTheUserInWithoutSeeingThePassword() throws IOException {
        String[] directives = PlainNode.clusterOfOne("requirepass", "secret");
        try (PlainNode node = start(directives);
                PlainNode other = new PlainNode(
                        PlainNode.clusterOfOne("join", "127.0.0.1:" + directives[3], "requirepass", "secret"))) {
            WireClient here = node.connect();
            WireClient there = other.connect();
            for (WireClient admin : List.of(here, there)) {
                admin.call("AUTH", "secret");
                admin.call("ACL", "SETUSER", "reader", "on", ">word", "+acl|whoami", "+info");
            }
            there.call("CONFIG", "RESETSTAT");
            String session = logIn("reader word");
            await().until(() -> commands(other, "ACL WHOAMI\r\n", session).endsWith("\r\nreader\r\n"));
            BufferedReader events = follow(session);
            await().until(() -> next(events, "info").startsWith("127.0.0.1:" + other.port() + " JD")); // "$"
            String received = String.valueOf(there.call("INFO", "commandstats"));
            assertFalse(received.contains("cmdstat_auth"), received);

            // The link gives the user no further rights.
            assertTrue(commands(other, "DBSIZE\r\n", session).contains("-NOPERM "));
            assertStatus(422, commands(other, "RONDO-FROM 1 10.0.0.1:1 name L\r\nDBSIZE\r\n", session));
            assertStatus(422, commands(other, "rondo Act default 2\r\nDBSIZE\r\n", session));

            // A user without a password proves nothing, so the other node decides itself.
            here.call("ACL", "SETUSER", "guest", "on", "nopass", "+acl|whoami");
            assertTrue(commands(other, "ACL WHOAMI\r\n", logIn("guest word")).endsWith("\r\nguest\r\n"));
            assertTrue(String.valueOf(there.call("INFO", "commandstats")).contains("cmdstat_auth"));

            // A new password on this node ends the session on all nodes.
            here.call("ACL", "SETUSER", "reader", "resetpass", ">new");
            assertTrue(commands(other, "ACL WHOAMI\r\n", session).contains("-NOAUTH "));
            await().until(() -> events.transferTo(Writer.nullWriter()) >= 0); // the events end
        }
    }

    @Test
    void whatWouldTakeTooLongOrTooMuchIsRefusedWithASentence() throws IOException {
        int metricsPort = PlainNode.freePort();
        try (PlainNode node = start("metrics-port", Integer.toString(metricsPort))) {
            for (String request :
                    List.of("BLPOP a 0", "XREAD BLOCK 0 STREAMS a $", "SUBSCRIBE a", "MULTI", "MONITOR")) {
                assertStatus(422, commands(node, "SET a 1\r\n" + request + "\r\n"));
            }
            assertTrue(commands(node, "GET a\r\n").endsWith("$-1\r\n")); // the others of the group did not run either
            assertTrue(commands(node, "XREAD STREAMS a 0\r\n").endsWith("*-1\r\n"));
            assertStatus(400, commands(node, "*2\r\n$3\r\nGET\r\n"));
            assertStatus(400, commands(node, "PING\r\n".repeat(1025)));
            assertStatus(413, answer("POST / HTTP/1.1\r\nHost: localhost\r\nContent-Length: 1048577\r\n\r\n"));
            assertStatus(404, post("/commands?node=127.0.0.1:1", "PING\r\n"));
            assertStatus(405, answer("PUT / HTTP/1.1\r\nHost: localhost\r\n\r\n"));

            commands(node, "SETRANGE big 5000000 x\r\n");
            String answer = commands(node, "GET big\r\n");
            assertStatus(502, answer);
            assertTrue(answer.contains("a reply is larger than"), answer);
            try (Socket metrics = new Socket(InetAddress.getLoopbackAddress(), metricsPort)) {
                metrics.getOutputStream().write("GET /metrics HTTP/1.1\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
                String all = new String(metrics.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
                assertTrue(all.contains("\nrondo_console_refused_requests_total 11.0\n"), all);
            }
        }
    }

    @Test
    void aPageFollowsTheNodeWhileSomebodyHoldsConnectionsOpen() throws IOException {
        try (PlainNode node = start()) {
            BufferedReader events = follow();
            next(events, "info"); // until its request is read, it is just the oldest connection
            for (int i = 0; i < 100; i++) {
                send("GET / HTTP/1.1\r\nHost: ");
            }
            assertStatus(200, get("/"));
            for (int i = 0; i < 3; i++) {
                assertTrue(next(events, "info").startsWith("127.0.0.1:" + node.port() + " "));
            }
        }
    }

    /** The topics of the events, from one reply to INFO until the second one after it. */
    private static Set<String> topicsOfTwoRounds(BufferedReader events) throws IOException {
        Set<String> topics = new TreeSet<>();
        next(events, "info");
        int rounds = 0;
        while (rounds < 2) {
            String line = events.readLine();
            if (line.equals("event: info")) {
                rounds++;
            } else if (line.startsWith("event: ") && !line.equals("event: tick")) {
                topics.add(line.substring("event: ".length()));
            }
        }
        return topics;
    }

    @Test
    void aSingleServerIsAskedNothingAboutACluster() throws IOException {
        try (PlainNode node = start()) {
            BufferedReader events = follow();
            assertEquals("single", next(events, "form"));
            assertEquals(Set.of("latency"), topicsOfTwoRounds(events));
            String errors = String.valueOf(node.connect().call("INFO", "errorstats"));
            assertFalse(errors.contains("errorstat_"), errors);
        }
    }

    @Test
    @Tag("slow")
    void aShardedClusterIsAskedAboutSlotsAndOnlyOnceForWhatItRefuses() throws IOException {
        try (PlainNode node = start(PlainNode.clusterOfOne("enable-admin-command", "no"))) {
            BufferedReader events = follow();
            assertEquals("sharded", next(events, "form"));
            assertEquals(
                    Set.of("latency", "links", "slot-stats", "nodes", "slots", "cluster-slots", "check"),
                    topicsOfTwoRounds(events));
            String errors = String.valueOf(node.connect().call("INFO", "errorstats"));
            assertTrue(errors.contains("errorstat_ERR:count=4"), errors);
        }
    }

    @Test
    @Tag("slow")
    void aReplicatedServerIsAskedAboutItsLogAndNotAboutSlots() throws IOException, StartException {
        try (LocalCluster group =
                LocalCluster.start(1, "cluster-enabled no", "commit-mode async", "console-port " + port)) {
            BufferedReader events = follow();
            assertEquals("replicated", next(events, "form"));
            assertEquals(Set.of("latency", "links", "nodes", "check"), topicsOfTwoRounds(events));

            String data = next(events, "info");
            String info = Ascii.string(Base64.getDecoder().decode(data.substring(data.indexOf(' ') + 1)));
            assertTrue(info.contains("raft_primary:127.0.0.1:" + group.primary().port() + "\r\nraft_term:"), info);
            assertTrue(info.contains("raft_disk_full:0") && info.contains("quarantined_keys:0"), info);
        }
    }
}
