package dev.rondo.compat.differential;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.rondo.compat.testkit.ServerProcess;
import dev.rondo.compat.testkit.resp.RespConnection;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/** Sends random commands of all types to one server, in order to compare its replica with it. */
final class RandomWrites {
    static final int ROUNDS = Integer.getInteger("rondo.replication.rounds", 1);

    private static final int STEPS = 150;
    private static final Set<String> ERASING = Set.of("FLUSHALL", "FLUSHDB");

    private final RandomGenerator random = new Random(Long.getLong("rondo.replication.seed", 1));
    private final List<CommandFamily> families;
    private final Predicate<Command> leftOut;

    RandomWrites(Predicate<Command> leftOut) {
        this(Families.all(), leftOut);
    }

    RandomWrites(List<CommandFamily> families, Predicate<Command> leftOut) {
        this.families = families;
        this.leftOut = leftOut;
    }

    /** Plays an episode of each family, with transactions and commands on any key in between. */
    void play(ServerProcess server) {
        for (CommandFamily family : families) {
            if (Set.of("acl", "connection").contains(family.name())) {
                continue;
            }
            List<CommandFamily> mix = new ArrayList<>(Collections.nCopies(8, family));
            mix.addAll(Families.companyOf(family, Families.named(List.of("keys", "transactions"))));
            EpisodeGenerator generator = new EpisodeGenerator(mix, KeyNames.ANY_SLOT);
            try (RespConnection connection = server.connect()) {
                connection.command("SELECT", Integer.toString(random.nextInt(2)));
                Stream.generate(() -> generator.step(random).command())
                        .filter(command ->
                                !ERASING.contains(command.name()) && !isLostByRedis(command) && !leftOut.test(command))
                        .limit(STEPS)
                        .filter(command -> !sizesStreamNodes(command))
                        .forEach(command -> connection.command(command.args().toArray(String[]::new)));
            }
        }
    }

    /** CONFIG SET does not reach a replica, so its streams would get other nodes, which XINFO counts. */
    private static boolean sizesStreamNodes(Command command) {
        return command.args().stream().anyMatch(word -> word.startsWith("stream-node-max-"));
    }

    /** BITFIELD can extend a string although OVERFLOW FAIL refuses every change. Redis does not replicate that. */
    private static boolean isLostByRedis(Command command) {
        return command.name().equals("BITFIELD") && command.args().stream().anyMatch("fail"::equalsIgnoreCase);
    }

    static void assertEqual(ServerProcess redis, ServerProcess rondo) {
        try (Side model = Side.asItIs(redis.port());
                Side candidate = Side.asItIs(rondo.port())) {
            assertEquals(
                    Optional.empty(),
                    KeyspaceComparison.ofFile(model, candidate).values(0));
            assertEquals(DiskTester.libraries(model), DiskTester.libraries(candidate));
        }
    }
}
