package dev.rondo.server;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.rondo.server.WireClient.Err;
import dev.rondo.server.cli.admin.Admin;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;

/** What clients and operators see when a cluster with default settings gets a second node. */
@Tag("slow")
class GrowingClusterTest {
    @Test
    void clientsSeeOnlyMovedWhileSlotsMove() throws Exception {
        try (LocalCluster cluster = LocalCluster.start(1);
                WireClient client = WireClient.to(cluster.nodes().get(0).port())) {
            FutureTask<RondoServer> join = new FutureTask<>(cluster::add);
            new Thread(join).start();
            Set<String> replies = new HashSet<>();
            for (int i = 0; !join.isDone() || replies.size() < 2 && i < 100_000; i++) {
                String tag = "{" + i % 1000 + "}"; // a key that exists and a new one: Redis would answer TRYAGAIN
                Object reply = client.call("MSET", tag, "old", tag + i, "new");
                replies.add(reply instanceof Err error ? error.text().split(" ")[0] : (String) reply);
            }
            join.get();

            assertEquals(Set.of("OK", "MOVED"), replies);
        }
    }

    @Test
    void adminShowsACopyOfEverySlotOnTheOtherNode() throws Exception {
        try (LocalCluster cluster = LocalCluster.start(2, "enable-admin-command local")) {
            List<String> nodes = cluster.nodes().stream()
                    .map(node -> "127.0.0.1:" + node.port())
                    .toList();
            ByteArrayOutputStream output = new ByteArrayOutputStream();
            PrintStream out = new PrintStream(output, true, UTF_8);

            assertEquals(
                    0, Admin.run(new CommandLine(Admin.spec()).parseArgs("--node", nodes.get(0), "slots"), out, out));

            int slots = 0;
            for (String row : output.toString(UTF_8).lines().skip(1).toList()) {
                String[] cells = row.strip().split("[- ]+");
                slots += Integer.parseInt(cells[1]) - Integer.parseInt(cells[0]) + 1;
                assertEquals(Set.copyOf(nodes), Set.of(cells[2], cells[3]), row);
            }
            assertEquals(16384, slots);
        }
    }
}
