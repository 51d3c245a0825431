package dev.rondo.server;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.server.cli.admin.Admin;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;

/** Runs {@code rondo admin} against nodes in this process. */
@Tag("slow")
class AdminCommandTest {
    @Test
    void aNamedUserLearnsThatNoNodeRestartsWhileOneIsAway() throws Exception {
        try (LocalCluster cluster = LocalCluster.start(2, "enable-admin-command local", "away-timeout 300");
                WireClient client = WireClient.to(cluster.nodes().get(0).port())) {
            int port = cluster.nodes().get(0).port();
            RondoServer away = cluster.nodes().get(1);
            String reason = "no node was restarted, because 127.0.0.1:" + away.port() + " does not answer";
            assertEquals("OK", client.call("ACL", "SETUSER", "ops", "on", ">secret", "+@all"));
            assertEquals("OK", client.call("CONFIG", "SET", "requirepass", "other"));
            cluster.kill(away);
            ByteArrayOutputStream output = new ByteArrayOutputStream();
            PrintStream out = new PrintStream(output, true, UTF_8);
            String words = "--node 127.0.0.1:" + port + " --user ops --password secret restart --force";

            assertEquals(1, Admin.run(new CommandLine(Admin.spec()).parseArgs(words.split(" ")), out, out));

            assertTrue(output.toString(UTF_8).contains(reason), output.toString(UTF_8));
        }
    }
}
