package dev.rondo.compat.differential;

import dev.rondo.compat.testkit.RondoGroup;
import dev.rondo.compat.testkit.RondoNodes;
import dev.rondo.compat.testkit.ServerProcess;
import dev.rondo.compat.testkit.resp.Reply;
import dev.rondo.compat.testkit.resp.RespConnection;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.locks.LockSupport;

/**
 * Compares a replicated server with a single redis-server. Episodes use any keys in all databases, and go to a node
 * that is not the primary. After each episode, all nodes must have the same digest. Stateless.
 */
final class GroupTester {
    private static final Duration PATIENCE = Duration.ofSeconds(10);
    private static final long LOOK_NS = 10_000_000;

    private GroupTester() {}

    /** An election closes connections, which the model never does. So the nodes have a long election timeout. */
    static RondoGroup startGroup(String mode) {
        return RondoGroup.startOf(
                RondoNodes.commandLine(), 3, port -> List.of("--commit-mode", mode, "--enable-debug-command", "local"));
    }

    static EpisodeRunner runner(int modelPort, RondoGroup group, Differences meant) {
        return new EpisodeRunner(
                modelPort,
                group.replicas().get(0).port(),
                meant,
                (steps, model, candidate) -> differenceOfDigests(group.nodes(), PATIENCE)
                        .map(difference -> new Mismatch(steps, "digests", difference))
                        .or(() -> EpisodeRunner.Ending.KEYSPACES.compare(steps, model, candidate)));
    }

    static EpisodeGenerator generator(List<CommandFamily> families) {
        List<CommandFamily> all = new ArrayList<>(families);
        all.add(Families.databases());
        return new EpisodeGenerator(all, KeyNames.ANY_SLOT);
    }

    /** Waits for replicas that are behind, and returns the digests if they still differ. */
    static Optional<String> differenceOfDigests(List<ServerProcess> nodes, Duration patience) {
        long deadlineNs = System.nanoTime() + patience.toNanos();
        while (true) {
            List<String> digests = nodes.stream().map(GroupTester::digest).toList();
            if (Set.copyOf(digests).size() == 1) {
                return Optional.empty();
            }
            if (System.nanoTime() - deadlineNs >= 0) {
                return Optional.of(nodes + " have the digests " + digests);
            }
            LockSupport.parkNanos(LOOK_NS);
        }
    }

    private static String digest(ServerProcess node) {
        try (RespConnection connection = RondoGroup.local(node)) {
            Reply digest = connection.command("DEBUG", "DIGEST");
            if (digest.isError()) {
                throw new IllegalStateException(node + " has no digest: " + digest);
            }
            return digest.asText();
        }
    }
}
