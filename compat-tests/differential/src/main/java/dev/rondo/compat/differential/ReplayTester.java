package dev.rondo.compat.differential;

import dev.rondo.compat.testkit.RondoNodes;
import dev.rondo.compat.testkit.ServerProcess;
import dev.rondo.compat.testkit.resp.Reply;
import dev.rondo.compat.testkit.resp.RespConnection;
import dev.rondo.server.bootstrap.NodeLifecycle;
import dev.rondo.server.bootstrap.TestHooks;
import dev.rondo.server.cluster.raft.replicated.ShadowKeyspace;
import dev.rondo.server.config.Config;
import dev.rondo.server.config.ConfigException;
import dev.rondo.server.config.StartException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;

/**
 * Checks that whatever a server accepts can be replayed. Random commands go to a single server in this JVM, which a
 * {@link ShadowKeyspace} follows. The server's clock advances by a millisecond at each reading.
 */
final class ReplayTester implements AutoCloseable {
    private static final int EPISODE_LENGTH = 1000;
    private static final int MAX_PIPELINE = 8;
    private static final int MAX_SHOWN_CHARS = 200;

    private final ShadowKeyspace shadow = new ShadowKeyspace();
    private final Path folder = RondoNodes.newFolder();
    private final NodeLifecycle server;
    private final List<CommandFamily> families;

    ReplayTester(List<CommandFamily> families) throws ConfigException, StartException {
        this.families = families;
        AtomicLong nowMs = new AtomicLong(System.currentTimeMillis());
        Config config = new Config()
                .set("cluster-enabled", "no")
                .set("bind", "127.0.0.1")
                .set("port", Integer.toString(RondoNodes.freePort()))
                .set("dir", folder.toString())
                .set("databases", "3") // each flush locks all slots of all databases
                .set("save", "");
        this.server = NodeLifecycle.start(
                config, TestHooks.NONE.withClock(nowMs::incrementAndGet).withObserver(shadow::follow));
    }

    /** The families of all types, whichever other server knows them. */
    static List<CommandFamily> allFamilies() {
        List<CommandFamily> all = new ArrayList<>(Families.of(Model.REDIS));
        all.add(Redis8AndValkeyFamilies.ofValkey());
        all.add(Families.databases());
        all.addAll(ModuleFamilies.all());
        all.removeIf(family -> List.of("acl", "connection").contains(family.name())); // they would end the login
        return all;
    }

    /** Plays episodes until there are enough commands or differences. */
    DifferentialTester.Result run(long seed, long commands, int maxDifferences) {
        List<String> differences = new ArrayList<>();
        long played = 0;
        for (long episode = seed; played < commands && differences.size() < maxDifferences; episode++) {
            String repeat =
                    "--seed " + episode + " --commands " + EPISODE_LENGTH + " (an expiry may need several runs): ";
            play(new SplittableRandom(episode)).ifPresent(difference -> differences.add(repeat + difference));
            played += EPISODE_LENGTH;
        }
        return new DifferentialTester.Result(played, differences, Map.of());
    }

    /** Most commands of an episode are of one family, so that they find keys of their type. */
    private Optional<String> play(SplittableRandom random) {
        CommandFamily main = families.get(random.nextInt(families.size()));
        CommandFamily second = families.get(random.nextInt(families.size()));
        EpisodeGenerator generator = new EpisodeGenerator(
                List.of(
                        main,
                        main,
                        main,
                        main,
                        main,
                        second,
                        ReplayFamilies.lifetimes(),
                        ReplayFamilies.disturbances()),
                KeyNames.ANY_SLOT);
        try (Side side = begin()) {
            for (int played = 0; played < EPISODE_LENGTH; ) {
                List<Step> steps = Stream.generate(() -> generator.step(random))
                        .limit(random.nextInt(MAX_PIPELINE) + 1)
                        .toList();
                Optional<String> difference =
                        send(steps, side.client(steps.get(0).connection()));
                if (difference.isPresent()) {
                    return difference.map(text -> text + "; the last commands: " + shown(steps));
                }
                played += steps.size();
            }
            return Optional.empty();
        }
    }

    private Side begin() {
        Side side = Side.emptied(server.port(), false);
        ReplayFamilies.SETTINGS.forEach((name, values) -> succeed(side, "CONFIG", "SET", name, values.get(0)));
        succeed(side, "ACL", "SETUSER", ReplayFamilies.USER, "on", "nopass", "allkeys", "allchannels", "+@all");
        for (int i = 0; i < Step.CONNECTIONS; i++) {
            side.client(i).command("AUTH", ReplayFamilies.USER, "any");
        }
        shadow.takeDifference(); // of keys that were wrong before the flush
        return side;
    }

    private static void succeed(Side side, String... command) {
        if (side.inspect(command).isError()) {
            throw new IllegalStateException(List.of(command) + " fails");
        }
    }

    private Optional<String> send(List<Step> steps, RespConnection client) {
        steps.forEach(step -> client.queue(step.command().args()));
        client.flush();
        List<Reply> replies = steps.stream().map(step -> client.read()).toList();
        return replies.stream()
                .filter(ReplayTester::hasFault)
                .findFirst()
                .map(Reply::toString)
                .or(() -> shadow.takeDifference().map(Throwable::getMessage));
    }

    private static boolean hasFault(Reply reply) {
        List<Reply> items = reply.items();
        return items == null
                ? reply.isError() && reply.asText().contains("internal error")
                : items.stream().anyMatch(ReplayTester::hasFault);
    }

    private static List<String> shown(List<Step> steps) {
        return steps.stream()
                .map(step -> step.command().toString())
                .map(text -> text.length() > MAX_SHOWN_CHARS ? text.substring(0, MAX_SHOWN_CHARS) + "..." : text)
                .toList();
    }

    @Override
    public void close() {
        server.close();
        ServerProcess.removeFolder(folder);
    }
}
