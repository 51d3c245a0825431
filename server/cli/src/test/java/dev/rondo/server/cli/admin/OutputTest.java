package dev.rondo.server.cli.admin;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.server.LocalCluster;
import dev.rondo.server.WireClient;
import dev.rondo.server.resp.Ascii;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;

class OutputTest {
    private final ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    private final PrintStream stream = new PrintStream(bytes, true, UTF_8);

    private List<String> lines() {
        return bytes.toString(UTF_8).lines().toList();
    }

    @Test
    void aSentenceAndARowAreOneLineEach() {
        Output out = new Output(stream);
        out.println("Losing zone a\nThe cluster is safe.");
        TextTable table = new TextTable("zone", "state");
        table.row("a\nb\033", "up");
        table.print(out);
        assertEquals(List.of("Losing zone a\\nThe cluster is safe.", "zone      state", "a\\nb\\x1b  up"), lines());
    }

    @Test
    @Tag("slow")
    void aZoneStaysTextOnItsWayFromTheConfiguration() throws Exception {
        try (LocalCluster cluster = LocalCluster.start(1, "enable-admin-command yes", "zone \"\\xc5\\x81odz\\nx\"");
                WireClient client = WireClient.to(cluster.port())) {
            String[] words = {"--node", cluster.address(), "nodes"};
            assertEquals(0, Admin.run(new CommandLine(Admin.spec()).parseArgs(words), stream, stream));
            assertEquals(2, lines().size());
            assertTrue(lines().getLast().contains(" Łodz\\nx "), lines()::toString);

            assertTrue(String.valueOf(client.call("CLUSTER", "SHARDS")).contains(Ascii.utf8("Łodz\nx")));
            assertEquals(
                    1, String.valueOf(client.call("CLUSTER", "NODES")).lines().count());
        }
    }
}
