package dev.rondo.compat.clients;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.compat.testkit.RedisCli;
import dev.rondo.compat.testkit.RondoCluster;
import dev.rondo.compat.testkit.ServerProcess;
import dev.rondo.compat.testkit.resp.RespConnection;
import java.time.Duration;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Spring Boot, BullMQ and redis-cli work through gateways at the same time, while a node is killed and another joins.
 * The commit mode is {@code replica}, because {@code async} may lose the last acknowledged writes of the killed node.
 */
@Tag("node")
@Tag("spring")
class GatewayProgramsIT {
    /** The prefix of all keys of bullmq.mjs. */
    private static final String QUEUE = "{bull}";

    private static final int BULLMQ_CHECKS = 5;
    /** The number of prices, carts and keys of redis-cli: enough that every node has some. */
    private static final int KEYS = 16;

    private static final Pattern BROKEN_CONNECTION =
            Pattern.compile("Error: (Server closed the connection|Connection reset by peer)");

    @Test
    void programsGoOnWhileTheNodeOfTheQueueIsKilledAndAnotherJoins() {
        try (RondoCluster cluster = RondoCluster.startWithGateways(3, "--commit-mode", "replica")) {
            int gateway = RondoCluster.gatewayOf(cluster.replicaOf(QUEUE));
            try (SpringShop shop = new SpringShop(gateway)) {
                shop.awaitLogged("Started Shop");
                Customers customers = new Customers(shop, gateway);
                try (ClientScript bullmq = ClientScript.inNodeAtGateway("bullmq.mjs", cluster.strangerTo(QUEUE));
                        Routine shopping = new Routine(customers::shop);
                        Routine cli = new Routine(round -> countWithRedisCli(gateway, round))) {
                    Runnable goOn = () -> {
                        shopping.awaitRounds(KEYS);
                        cli.awaitRounds(KEYS);
                        customers.abandonCarts();
                    };
                    killAndJoin(cluster, bullmq, goOn);
                }
                customers.assertNothingWasForgotten();
            } catch (RuntimeException | AssertionError e) {
                cluster.nodes().forEach(node -> System.out.println(node + node.tail()));
                throw e;
            }
        }
    }

    private static void killAndJoin(RondoCluster cluster, ClientScript bullmq, Runnable othersGoOn) {
        ServerProcess victim = cluster.primaryOf(QUEUE);
        othersGoOn.run();
        bullmq.awaitPoint("working");

        cluster.kill(victim);
        bullmq.tell("killed");
        othersGoOn.run();
        bullmq.awaitPoint("going on");

        cluster.awaitOkWithoutAwayNodes();
        cluster.addNode();
        cluster.awaitOk();
        bullmq.tell("joined");
        othersGoOn.run();
        bullmq.awaitChecks(BULLMQ_CHECKS);
    }

    /** Overwrites one of the keys, which must have the value of its last turn. */
    private static void countWithRedisCli(int gateway, int round) {
        String key = "cli:" + round % KEYS;
        String value = Integer.toString(round);
        String last = round < KEYS ? "" : Integer.toString(round - KEYS);
        String found = RedisCli.run(gateway, "SET", key, value, "GET").output();
        if (BROKEN_CONNECTION.matcher(found).matches()) {
            found = RedisCli.run(gateway, "SET", key, value, "GET").output();
            assertTrue(found.equals(last) || found.equals(value), key + " was " + found + " in round " + round);
        } else {
            assertEquals(last, found, key);
        }
    }

    /** Uses the counter, the cache and the sessions of the shop, and remembers its answers. */
    private static final class Customers {
        private final SpringShop shop;
        private final int gateway;
        private final List<String> carts;
        private final int[] fruits = new int[KEYS]; // confined to the thread that shops, like visits
        private long visits;
        private int abandoned;

        /** Fills the cache, and a cart for each customer. */
        Customers(SpringShop shop, int gateway) {
            this.shop = shop;
            this.gateway = gateway;
            this.carts = Stream.generate(shop::newCart).limit(KEYS).toList();
            assertEquals("120", shop.get("prices/apple"));
            IntStream.range(0, KEYS).forEach(i -> shop.get("prices/fruit" + i));
            Awaitility.await() // Spring writes to the cache in the background
                    .atMost(Duration.ofSeconds(60))
                    .until(() -> RedisCli.run(gateway, "KEYS", "prices::*")
                                    .output()
                                    .lines()
                                    .count()
                            == KEYS + 1);
        }

        /** A request that is repeated can count twice. But no count may stand still or start again. */
        void shop(int round) {
            long visit = Long.parseLong(shop.get("visits"));
            assertTrue(visit > visits, "visit " + visit + " after " + visits);
            visits = visit;
            int customer = round % KEYS;
            assertEquals("not for sale", shop.get("prices/fruit" + customer));
            int added = shop.addToCart(carts.get(customer)) - 1;
            assertTrue(added > fruits[customer], added + " fruits after " + fruits[customer]);
            fruits[customer] = added;
        }

        /**
         * Lets new sessions expire, and waits until the shop has heard of each. A short timeout of all sessions would
         * also end the carts that wait for a failover. So this shortens the life of their keys instead.
         */
        void abandonCarts() {
            List<String> sessions = Stream.generate(shop::newCart).limit(KEYS).toList();
            try (RespConnection redis = RespConnection.to(gateway)) {
                for (String session : sessions) {
                    assertEquals(
                            1,
                            redis.command("PEXPIRE", "spring:session:sessions:expires:" + session, "50")
                                    .asLong());
                }
            }
            sessions.forEach(session -> shop.awaitLogged("The cart of session " + session + " is abandoned"));
            abandoned += KEYS;
            Awaitility.await()
                    .atMost(Duration.ofSeconds(60))
                    .untilAsserted(() -> assertEquals(Integer.toString(abandoned), shop.get("abandoned")));
        }

        void assertNothingWasForgotten() {
            assertEquals(KEYS + 1, shop.timesLogged("The database is asked"), "misses of the cache");
        }
    }
}
