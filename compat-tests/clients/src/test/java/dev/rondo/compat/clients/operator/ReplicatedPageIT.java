package dev.rondo.compat.clients.operator;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.compat.testkit.ManualPage;
import dev.rondo.compat.testkit.RepositoryRoot;
import dev.rondo.compat.testkit.RondoGroup;
import dev.rondo.compat.testkit.RondoNodes;
import dev.rondo.compat.testkit.ServerProcess;
import dev.rondo.compat.testkit.resp.RespConnection;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** An operator follows the page on replicated servers. */
class ReplicatedPageIT {
    private static final String PAGE = "operating/replicated.md";

    private final List<Integer> ports = RondoNodes.freePorts(3);

    @TempDir
    private Path folder;

    @Test
    void theCommandsOfThePageWork() throws IOException {
        followThePage(command -> !command.endsWith(" restart"));
    }

    @Test
    @Tag("soak")
    void theRollingRestartWorksToo() throws IOException {
        followThePage(command -> true);
    }

    private void followThePage(Predicate<String> isWanted) throws IOException {
        ManualPage page = openPage();
        List<String> starts = page.commands("Start three nodes");
        try (RondoGroup group = RondoGroup.of(IntStream.range(0, 3)
                .mapToObj(i -> page.startNode(starts.get(i), ports.get(i)))
                .toList())) {
            group.awaitWhole();
            String used = page.run("Use it");
            assertTrue(used.contains("hello") && used.contains(" primary ") && used.contains(" replica "), used);

            List<String> backup = page.commands("Back up");
            page.runCommand(backup.get(0));
            assertEquals("OK", group.primary().ask("FLUSHALL").asText());
            page.runCommand(backup.get(1));
            // The log keeps these commands, so the recovery must know them.
            assertEquals(
                    "OK", group.primary().ask("REPLICAOF", "127.0.0.1", "1").asText());
            assertTrue(group.primary().ask("INFO", "replication").asText().contains("connected_slaves:2"));
            assertEquals("OK", group.primary().ask("REPLICAOF", "NO", "ONE").asText());

            String stopped = page.commands("Restart, add or remove a node").stream()
                    .filter(isWanted)
                    .map(page::runCommand)
                    .collect(Collectors.joining());
            assertTrue(stopped.contains("has left"), stopped);
            assertEquals(0, group.nodes().get(2).awaitExit(Duration.ofMinutes(1)));
            String info = group.awaitWhole().primary().ask("INFO", "raft").asText();
            assertTrue(info.contains("A group of two nodes stops if either fails."), info);
        }
        String recovered = page.run("Recover from a lost majority");
        assertTrue(recovered.contains("2 keys are in"), recovered);
        try (ServerProcess node = page.startNode(starts.get(0).replace("data/", "new/"), ports.get(0))
                        .awaitPong();
                RespConnection client = node.connect()) {
            client.command("SELECT", "1");
            assertEquals("hello", client.command("GET", "greeting").asText());
        }
    }

    private ManualPage openPage() throws IOException {
        ManualPage page = new ManualPage(PAGE, folder);
        String text =
                Files.readString(RepositoryRoot.find().resolve("server/docs").resolve(PAGE));
        String config = text.replaceFirst("(?s).*```conf\n(.*?)```.*", "$1");
        for (int i = 0; i < ports.size(); i++) {
            config = config.replace(":" + (17_001 + i), ":" + RondoNodes.busPort(ports.get(i)));
            page.replacing(" " + (7001 + i), " " + ports.get(i)).replacing(":" + (7001 + i), ":" + ports.get(i));
        }
        Files.writeString(folder.resolve("group.conf"), config);
        return page;
    }
}
