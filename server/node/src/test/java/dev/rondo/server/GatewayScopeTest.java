package dev.rondo.server;

import static dev.rondo.server.GatewayCluster.ask;
import static dev.rondo.server.GatewayCluster.eventually;
import static dev.rondo.server.GatewayCluster.expectError;
import static dev.rondo.server.GatewayCluster.keyOf;
import static dev.rondo.server.GatewayCluster.pipeline;
import static dev.rondo.server.GatewayCluster.words;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.server.command.CommandSpec;
import dev.rondo.server.command.Flag;
import dev.rondo.server.command.Routing;
import dev.rondo.server.command.Routing.RequestPolicy;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Each of two gateways answers for the whole cluster, or refuses. */
@Tag("slow")
class GatewayScopeTest {
    private static final String CALL = "return redis.call(unpack(ARGV))";
    private static final String ONE_NODE = "ERR This command would reach only one node";
    /** The arguments of those commands with the scope ANY_NODE that need some. */
    private static final Map<String, String> SAMPLES = Map.of(
            "echo",
            " x",
            "command|getkeys",
            " get x",
            "command|getkeysandflags",
            " get x",
            "module|load",
            " x",
            "module|loadex",
            " x",
            "module|unload",
            " x");

    private static GatewayCluster cluster;

    private final WireClient client = cluster.connect();
    private final WireClient other = cluster.connectFar();
    private final String near = keyOf(cluster.near, "key");
    private final String far = keyOf(cluster.far, "key");

    @BeforeAll
    static void start() {
        cluster = GatewayCluster.withTwoGateways("notify-keyspace-events", "E$");
        String library = "#!lua name=scope\nredis.register_function('call', function(keys, ARGV) " + CALL + " end)";
        assertEquals("scope", cluster.connect().call("FUNCTION", "LOAD", library));
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    @AfterEach
    void cleanUp() {
        assertEquals("OK", cluster.connect().call("FLUSHALL"));
        cluster.disconnect();
    }

    private static Object call(WireClient by, String command) {
        return by.call(words(command));
    }

    private Object inScript(String keys, String command) {
        return client.call(Stream.concat(Stream.of("EVAL", CALL), Stream.of(words(keys + " " + command)))
                .toArray(String[]::new));
    }

    private static Object transaction(WireClient by, String... commands) {
        assertEquals("OK", by.call("MULTI"));
        Stream.of(commands).forEach(command -> assertEquals("QUEUED", call(by, command)));
        return by.call("EXEC");
    }

    // ---- every command ----

    private static List<CommandSpec> commands(Predicate<CommandSpec> filter) {
        List<CommandSpec> found =
                cluster.near.commands().all().stream().filter(filter).toList();
        assertFalse(found.isEmpty());
        return found;
    }

    private static String shortestRequest(CommandSpec spec) {
        String name = spec.fullName().replace('|', ' ');
        int arguments = Math.abs(spec.arity()) - words(name).length;
        return name + " 0".repeat(spec.isOnShardChannels() ? Math.max(1, arguments) : arguments);
    }

    @Test
    void everyCommandForOneNodeIsRefused() {
        other.call("SUBSCRIBE", "refusals");
        for (CommandSpec spec : commands(each -> each.routing().request() == RequestPolicy.UNSUPPORTED)) {
            expectError(spec.routing().error(), call(client, shortestRequest(spec)));
            expectError("ERR", call(other, shortestRequest(spec)));
        }
    }

    @Test
    void noCommandThatNeedsMoreThanOneNodeRunsInATransactionScriptOrFunction() {
        for (CommandSpec spec : commands(each -> !each.needsOnlyOneNode() && !each.isNotQueued())) {
            String request = shortestRequest(spec);
            client.call("MULTI");
            expectError("ERR " + spec.fullName() + " can't be part", call(client, request));
            expectError("EXECABORT", client.call("EXEC"));
            String ofScope =
                    spec.routing().error().isEmpty() ? ONE_NODE : spec.routing().error();
            String refusal = spec.is(Flag.NOSCRIPT) ? "ERR This Redis command is not allowed" : ofScope;
            for (String keys : List.of("0", "1 " + near, "1 " + far)) {
                expectError(refusal, inScript(keys, request));
                expectError(refusal, call(client, "FCALL call " + keys + " " + request));
            }
        }
    }

    @Test
    void everyCommandForAnyNodeHasTheSameReplyOnBoth() {
        client.call("SET", near, "only here");
        Set<String> randomOrSlow = Set.of("time", "acl|genpass", "pfselftest");
        for (CommandSpec spec : commands(each -> each.routing().equals(Routing.ANY_NODE))) {
            if (!randomOrSlow.contains(spec.fullName()) && !spec.isContainer()) {
                String request = spec.fullName().replace('|', ' ') + SAMPLES.getOrDefault(spec.fullName(), "");
                assertTrue(spec.acceptsArity(words(request).length), request + " needs a sample");
                assertEquals(call(client, request), call(other, request), request);
            }
        }
    }

    // ---- scripts ----

    @Test
    void aScriptCanSearchOnlyForTheKeysOfItsHashTag() {
        String tag = "{" + far + "}";
        client.call("MSET", near, "1", far, "1", "a" + tag + "b", "1");
        String purge = "for _, key in ipairs(redis.call('keys', '*')) do redis.call('del', key) end";
        expectError(ONE_NODE, client.call("EVAL", purge, "0"));
        expectError(ONE_NODE, client.call("EVAL", purge, "1", far));
        for (String pattern :
                List.of("*" + tag, "?" + tag + "b", "{}" + tag + "*", "{" + far + "*", "{" + near + "}*")) {
            expectError(ONE_NODE, inScript("1 " + far, "KEYS " + pattern));
            expectError(ONE_NODE, inScript("1 " + far, "SCAN 0 MATCH " + tag + "* MATCH " + pattern));
        }
        assertEquals(3L, client.call("DBSIZE"));
        List<String> found = List.of("a" + tag + "b");
        assertEquals(found, inScript("1 " + far, "KEYS a" + tag + "*"));
        assertEquals(List.of("0", found), inScript("1 " + far, "SCAN 0 COUNT 1000 MATCH a" + tag + "*"));
        assertEquals(1L, ask(cluster.near, "EVAL return(redis.call('dbsize')) 0"));
    }

    /** Runs a new script that returns the digest of its argument, or 7. Returns the digest of the script. */
    private String evalNewScript(String keys) {
        String source = "return(ARGV[1])and(redis.sha1hex(ARGV[1]))or(7)--" + UUID.randomUUID();
        return (String) call(client, "EVAL " + source + " " + keys + " " + source);
    }

    @Test
    void aScriptOfEvalRunsOnAnyNodeThroughAnyGateway() {
        List<String> places = List.of("0", "1 " + near, "1 " + far);
        for (WireClient by : List.of(client, other)) {
            for (String first : places) {
                assertEquals(List.of(1L), by.call("SCRIPT", "EXISTS", evalNewScript(first)));
                for (String second : places) {
                    assertEquals(7L, call(by, "EVALSHA " + evalNewScript(first) + " " + second));
                    String again = "EVALSHA_RO " + evalNewScript(first) + " " + second;
                    assertEquals(List.of(7L, 7L), transaction(by, again, again));
                }
            }
        }
        assertEquals(
                List.of(-1L, 7L),
                transaction(client, "DECR " + far, "EVALSHA " + evalNewScript("1 " + near) + " 1 " + far));
    }

    @Test
    void aUserWithoutEvalCanQueueALoadedScript() {
        Object sha = client.call("SCRIPT", "LOAD", "return 8");
        eventually(() -> ask(cluster.far, "SCRIPT EXISTS " + sha).equals(List.of(1L)));
        assertEquals(
                List.of(8L),
                transaction(cluster.connectAs("limited", "~* +@all -eval"), "EVALSHA " + sha + " 1 " + far));
    }

    @Test
    void oneNodeLoadsAndFlushesTheScriptsOfAll() {
        ask(cluster.near, "CONFIG RESETSTAT");
        List<Object> digests =
                List.of(other.call("SCRIPT", "LOAD", "return 9"), evalNewScript("0"), evalNewScript("1 " + far));
        assertEquals("OK", other.call("SCRIPT", "FLUSH"));
        assertFalse(String.valueOf(ask(cluster.near, "INFO commandstats")).contains("script|"));
        for (Object sha : digests) {
            assertEquals(List.of(0L), call(client, "SCRIPT EXISTS " + sha));
            expectError("NOSCRIPT", call(client, "EVALSHA " + sha + " 1 " + far));
        }
    }

    // ---- subscribers and clients ----

    @Test
    void publishAndPubsubCountTheSubscribersOfAllGateways() {
        eventually(() -> call(client, "PUBSUB NUMPAT").equals(0L)
                && call(other, "PUBSUB NUMPAT").equals(0L));
        other.call("SUBSCRIBE", "news");
        assertEquals(List.of("news", 1L, "none", 0L), call(client, "PUBSUB NUMSUB news none"));
        other.call("UNSUBSCRIBE");
        assertEquals(0L, call(client, "PUBLISH news x"));
        for (WireClient listener : List.of(other, cluster.connect())) {
            listener.call("SUBSCRIBE", "news");
            listener.call("PSUBSCRIBE", "*s"); // makes its gateway fetch keyspace events, which does not count
        }
        assertEquals(List.of("news"), call(client, "PUBSUB CHANNELS n*"));
        assertEquals(1L, call(client, "PUBSUB NUMPAT"));
        assertEquals(4L, call(client, "PUBLISH news x"));
        assertEquals(2L, call(client, "PUBLISH __keyspace@0__:news x"));
        assertEquals(4L, inScript("1 " + far, "PUBLISH news x"));
        assertEquals(
                List.of(0L, 4L, List.of("news", 2L)),
                transaction(client, "EXISTS " + far, "PUBLISH news x", "PUBSUB NUMSUB news"));
        assertEquals(1L, ask(cluster.near, "PUBLISH sports x"));
    }

    @Test
    void aLibraryCanEndAllKindsOfSubscriptions() {
        for (String command : List.of("unsubscribe", "punsubscribe", "sunsubscribe")) {
            assertEquals(Arrays.asList(command, null, 0L), client.call(command));
        }
    }

    @Test
    void clientListAndKillReachAllClientsButNoLinks() {
        Object id = other.call("CLIENT", "ID");
        String list = (String) client.call("CLIENT", "LIST");
        assertTrue(list.contains("id=" + id + " addr=" + other.address()), list);
        assertEquals(
                1, list.lines().filter(line -> line.contains("cmd=client|list")).count(), list);
        expectError("ERR Several nodes", call(client, "CLIENT KILL ID 1"));
        expectError("ERR No such client", call(client, "CLIENT KILL 127.0.0.1:1"));
        assertEquals(1L, call(client, "CLIENT KILL ID " + id));
        assertTrue(other.isClosedByServer());
        WireClient third = cluster.connectFar();
        third.call("PING");
        assertInstanceOf(Long.class, call(client, "CLIENT KILL TYPE normal"));
        assertTrue(third.isClosedByServer());
        assertEquals("OK", call(client, "CLIENT KILL " + client.address()));
        assertTrue(client.isClosedByServer());
    }

    @Test
    void configGetShowsOnlyValuesThatAllNodesHave() {
        assertEquals(List.of("io-threads", "1"), call(client, "CONFIG GET io-threads gateway-p*"));
        expectError("ERR The nodes have different values", call(client, "CONFIG GET gateway-port"));
        client.call("HELLO", "3");
        assertEquals(Map.of("io-threads", "1"), call(client, "CONFIG GET io-threads"));
    }

    @Test
    void infoAddsUpTheCountersOfAllNodes() {
        client.call("CONFIG", "RESETSTAT");
        client.call("MGET", near, far);
        List<String> info = ((String) client.call("INFO", "everything")).lines().toList();
        assertTrue(
                info.containsAll(List.of("keyspace_misses:2", "gateway_nodes_summed:2", "server_scope:node")),
                info::toString);
    }

    @ParameterizedTest
    @ValueSource(strings = {"PING", "QUIT", "BLPOP nothing 0"})
    void aPipelineRunsToItsEndAlthoughItsClientClosesAtOnce(String last) {
        List<String> commands = new ArrayList<>();
        for (int i = 0; i < 20; i++) {
            commands.addAll(List.of(
                    "INCR " + far,
                    "PING",
                    "INCR " + near,
                    "FCALL call 0 PING",
                    "FCALL call 1 " + far + " INCR " + far));
        }
        commands.add(last);
        String listed = "CLIENT LIST ID " + other.call("CLIENT", "ID");
        pipeline(other, commands);
        other.close();
        eventually(() -> call(client, listed).equals(""));
        assertEquals(List.of("20", "40"), client.call("MGET", near, far));
    }

    // ---- databases ----

    @Test
    void eachClientOfASharedLinkHasItsOwnDatabase() {
        WireClient sessions = cluster.connect();
        sessions.call("MSET", near, "0", far, "0", "third", "0");
        pipeline(client, List.of("GET " + far, "SELECT 1", "MSET " + near + " 1 " + far + " 1"));
        assertEquals(List.of("0", "OK", "OK"), List.of(client.read(), client.read(), client.read()));
        assertEquals("0", sessions.call("GET", far));
        assertEquals("1", client.call("GET", far));
        assertEquals("1", inScript("1 " + far, "GET " + far));
        assertEquals(2L, client.call("DBSIZE"));
        assertEquals(List.of(), client.call("KEYS", "third"));
        assertEquals(Set.of(near, far), scan(client));
        String info = (String) other.call("INFO", "keyspace");
        assertTrue(info.contains("db0:keys=3,") && info.contains("db1:keys=2,"), info);
        assertEquals("OK", client.call("FLUSHDB"));
        assertNull(client.call("RANDOMKEY"));
        assertEquals(3L, sessions.call("DBSIZE"));
        client.call("RESET");
        assertEquals("0", client.call("GET", far));
    }

    private static Set<Object> scan(WireClient by) {
        Set<Object> keys = new HashSet<>();
        Object cursor = "0";
        do {
            List<?> step = (List<?>) call(by, "SCAN " + cursor);
            cursor = step.get(0);
            keys.addAll((List<?>) step.get(1));
        } while (!cursor.equals("0"));
        return keys;
    }

    @Test
    void selectLastsBeyondATransactionButNotBeyondAScript() {
        assertEquals(
                List.of("OK", "OK", "OK"), transaction(client, "SET " + far + " 0", "SELECT 2", "SET " + far + " 2"));
        assertEquals("0", call(cluster.connect(), "FCALL call 1 " + far + " GET " + far));
        transaction(client, "GET " + far, "SELECT 99");
        assertEquals("OK", inScript("1 " + far, "SELECT 3"));
        assertEquals("2", client.call("GET", far));
    }

    @Test
    void aPipelineFollowsTheSelectOfAWatchedTransaction() {
        List<String> commands = List.of("WATCH " + far, "MULTI", "SELECT 2", "EXEC", "SET " + near + " 2");
        pipeline(client, commands);
        commands.forEach(command -> client.read());
        assertEquals("2", client.call("GET", near));
        assertNull(other.call("GET", near));
    }

    @Test
    void aWatchStaysInItsDatabase() {
        Stream.of("SELECT 1", "WATCH " + far, "SELECT 0").forEach(command -> call(client, command));
        other.call("SET", far, "5");
        assertEquals(List.of(6L), transaction(client, "INCR " + far));
        Stream.of("WATCH " + far, "SELECT 1").forEach(command -> call(client, command));
        other.call("SET", far, "5");
        assertNull(transaction(client, "SELECT 0", "INCR " + far));
        assertNull(client.call("GET", far));
    }

    @Test
    void waitingClientsAndKeyspaceEventsKnowTheirDatabase() {
        WireClient listener = cluster.connect();
        listener.call("SUBSCRIBE", "__keyevent@1__:set");
        pipeline(client, List.of("SELECT 1", "BLPOP " + far + " 0", "SET " + far + " x"));
        other.call("RPUSH", far, "x");
        assertEquals(1L, other.call("MOVE", far, "1"));
        assertEquals(List.of("OK", List.of(far, "x")), List.of(client.read(), client.read()));
        assertEquals(List.of("message", "__keyevent@1__:set", far), listener.read());
    }

    @Test
    void rulesForDatabasesHoldOnAllNodes() {
        WireClient user = cluster.connectAs("tenant", "~* +@all db=1");
        expectError("NOPERM", user.call("GET", far));
        assertEquals(List.of("OK", "OK"), transaction(user, "SELECT 1", "SET " + far + " x"));
        assertEquals("x", user.call("GET", far));
        expectError("NOPERM", user.call("MOVE", far, "0"));
    }

    @Test
    void aClusterScanLeadsFromNodeToNode() {
        client.call("MSET", near, "1", far, "2");
        List<WireClient> nodes = List.of(cluster.near.connect(), cluster.far.connect());
        Set<Object> keys = new HashSet<>();
        String cursor = (String) ((List<?>) nodes.get(0).call("CLUSTERSCAN", "0")).get(0);
        for (int turn = 0; !cursor.equals("0"); turn++) {
            Object reply = nodes.get(turn % 2).call("CLUSTERSCAN", cursor);
            if (reply instanceof List<?> page) {
                cursor = (String) page.get(0);
                keys.addAll((List<?>) page.get(1));
            } else {
                expectError("MOVED", reply);
            }
        }
        assertEquals(Set.of(near, far), keys);
        expectError(
                "MOVED",
                nodes.get(0).call("CLUSTER", "FLUSHSLOT", "" + nodes.get(0).call("CLUSTER", "KEYSLOT", far)));
        nodes.forEach(WireClient::close);
    }
}
