package dev.rondo.compat.differential;

import dev.rondo.compat.testkit.ReplicaCheck;
import dev.rondo.compat.testkit.RondoCluster;
import dev.rondo.compat.testkit.ServerProcess;
import dev.rondo.compat.testkit.resp.Reply;
import dev.rondo.compat.testkit.resp.RespConnection;
import java.time.Duration;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.TreeMap;

/**
 * Compares a cluster with redis-server. Episodes use keys in a few slots of one primary. After each episode, the
 * primary must have the same data as redis-server, and its replicas the same data as the primary. Sometimes the primary
 * is killed, and the new primary is compared instead.
 *
 * <p>A node that has lost an election redirects commands and lists no keys, which the model never does. So the nodes
 * have a long election timeout. {@code rondo chaos} checks what clients see during elections.
 */
public final class ClusterTester {
    public static final int EPISODE_LENGTH = 100;
    private static final int PLACES = 3;
    /**
     * Resets the settings that random commands change to their defaults. A killed node forgets the changes, but the
     * model does not.
     */
    static final String[] STREAM_LIMITS = {
        "CONFIG", "SET", "stream-node-max-entries", "100", "stream-node-max-bytes", "4096"
    };

    private static final int SLOTS = 16384;

    private static final Duration PATIENCE = Duration.ofSeconds(10);

    private final int modelPort;
    private final RondoCluster cluster;
    private final Differences meant;
    private final List<CommandFamily> families;
    private final int episodesPerLife;
    private final Map<String, Integer> explained = new TreeMap<>();
    private final List<String> differences = new ArrayList<>();
    private long commands;

    /**
     * Prepares a run.
     *
     * @param modelPort port of a redis-server in cluster mode that does not require full coverage
     * @param cluster a cluster started by {@link RondoCluster#startSmallest}
     * @param episodesPerLife number of episodes after which the primary is killed
     */
    public ClusterTester(
            int modelPort, RondoCluster cluster, Differences meant, List<CommandFamily> families, int episodesPerLife) {
        this.modelPort = modelPort;
        this.cluster = cluster;
        this.meant = cluster.isRaft() ? meant.inModeRaft() : meant;
        this.families = families;
        this.episodesPerLife = episodesPerLife;
    }

    /**
     * Plays {@code episodes} episodes of 100 commands. Stops early after {@code maxDifferences} distinct differences.
     */
    public DifferentialTester.Result run(long seed, long episodes, int maxDifferences) {
        for (long done = 0; done < episodes && differences.size() < maxDifferences; done += episodesPerLife) {
            playLife(seed + done, Math.min(episodes - done, episodesPerLife), maxDifferences);
        }
        if (differences.isEmpty()) {
            LeakCheck.flushAndCheck(cluster.nodes());
        }
        return new DifferentialTester.Result(commands, differences, explained);
    }

    /** Plays episodes with one primary, kills it after the last one, and starts it again. */
    private void playLife(long seed, long episodes, int maxDifferences) {
        List<String> tags = tagsOfOnePrimary();
        ServerProcess primary = cluster.primaryOf(tagged(tags.get(0)));
        cluster.nodes().forEach(node -> node.ask("FLUSHALL"));
        cluster.nodes().forEach(node -> node.ask(STREAM_LIMITS));
        serveSlotsOf(primary);
        try (ReplicaCheck copies = new ReplicaCheck(cluster.nodes())) {
            play(seed, episodes - 1, maxDifferences, tags, primary, copies);
            playAndKill(seed + episodes - 1, tags, primary, copies);
        }
        cluster.restart(primary);
        cluster.awaitOk();
    }

    private void play(
            long seed,
            long episodes,
            int maxDifferences,
            List<String> tags,
            ServerProcess primary,
            ReplicaCheck copies) {
        EpisodeRunner runner = new EpisodeRunner(
                modelPort,
                primary.port(),
                meant,
                (steps, model, candidate) -> EpisodeRunner.Ending.KEYSPACES
                        .compare(steps, model, candidate)
                        .or(() -> compareCopies(steps, candidate, tags, copies)));
        DifferentialTester.Result result = new DifferentialTester(runner, generator(tags), EPISODE_LENGTH)
                .run(seed, episodes * EPISODE_LENGTH, maxDifferences - differences.size());
        differences.addAll(result.differences());
        result.explained().forEach((reason, count) -> explained.merge(reason, count, Integer::sum));
        commands += result.commands();
    }

    private Optional<Mismatch> compareCopies(int steps, Side candidate, List<String> tags, ReplicaCheck copies) {
        String difference = copies.difference(SLOTS * cluster.replicas(), PATIENCE);
        if (difference == null) {
            return Optional.empty();
        }
        // The next episode must begin with equal copies. Only slots with keys tell their replicas about a flush.
        tags.forEach(tag -> candidate.inspect("SET", tagged(tag), ""));
        candidate.inspect("FLUSHALL");
        return Optional.of(new Mismatch(steps, "copies", difference));
    }

    // ---- the new primary ----

    /** Plays an episode, and kills the primary at the end, as soon as the replica has everything. */
    private void playAndKill(long seed, List<String> tags, ServerProcess primary, ReplicaCheck copies) {
        List<Step> steps = generator(tags).episode(new SplittableRandom(seed), EPISODE_LENGTH);
        EpisodeRunner runner = new EpisodeRunner(modelPort, primary.port(), meant, (length, model, candidate) -> {
            Optional<Mismatch> before = new KeyspaceComparison(model, candidate)
                    .values(length)
                    .or(() -> compareCopies(length, candidate, tags, copies));
            cluster.kill(primary);
            return before.or(() -> compareSuccessor(length, model, tags));
        });
        Optional<Mismatch> mismatch = runner.play(steps);
        if (primary.isAlive()) {
            cluster.kill(primary);
        }
        mismatch.ifPresent(found -> differences.add("seed " + seed + ", whose primary was killed at the end: "
                + new Minimiser.Minimised(steps, found, true)));
        commands += steps.size();
    }

    private Optional<Mismatch> compareSuccessor(int steps, Side model, List<String> tags) {
        cluster.awaitServed();
        ServerProcess successor = cluster.primaryOf(tagged(tags.get(0)));
        for (String key : model.inspect("KEYS", "*").asTexts()) {
            ServerProcess primary = cluster.primaryOf(key);
            Optional<Mismatch> mismatch = primary == successor ? Optional.empty() : takeOut(steps, model, key, primary);
            if (mismatch.isPresent()) {
                return mismatch;
            }
        }
        try (Side candidate = Side.asItIs(successor.port())) {
            return KeyspaceComparison.ofCopy(model, candidate).run(steps);
        }
    }

    /** Compares a key without one of the tags, which another node has taken over, and removes it from the model. */
    private static Optional<Mismatch> takeOut(int steps, Side model, String key, ServerProcess primary) {
        try (Side candidate = Side.asItIs(primary.port())) {
            return KeyspaceComparison.ofCopy(model, candidate).firstAspect(steps, List.of(key));
        } finally {
            model.inspect("DEL", key);
        }
    }

    // ---- slots and keys ----

    /**
     * Makes the model serve the same slots as this node. Slots are added first, because the model must always have
     * some.
     */
    private void serveSlotsOf(ServerProcess primary) {
        try (RespConnection model = RespConnection.to(modelPort);
                RespConnection candidate = primary.connect()) {
            BitSet present = slotsServed(model, modelPort);
            BitSet wanted = slotsServed(candidate, primary.port());
            BitSet missing = (BitSet) wanted.clone();
            missing.andNot(present);
            present.andNot(wanted);
            model.command("FLUSHALL");
            model.command(STREAM_LIMITS);
            change(model, "ADDSLOTS", missing);
            change(model, "DELSLOTS", present);
        }
    }

    private static BitSet slotsServed(RespConnection node, int port) {
        BitSet slots = new BitSet();
        for (Reply range : node.command("CLUSTER", "SLOTS").asList()) {
            List<Reply> fields = range.asList();
            if (fields.get(2).asList().get(1).asLong() == port) {
                slots.set((int) fields.get(0).asLong(), (int) fields.get(1).asLong() + 1);
            }
        }
        return slots;
    }

    private static void change(RespConnection model, String how, BitSet slots) {
        List<String> command = new ArrayList<>(List.of("CLUSTER", how));
        slots.stream().mapToObj(Integer::toString).forEach(command::add);
        Reply reply = slots.isEmpty() ? Reply.status("OK") : model.command(command.toArray(String[]::new));
        if (!reply.equals(Reply.status("OK"))) {
            throw new IllegalStateException("the model answers to " + how + ": " + reply);
        }
    }

    /**
     * Returns hash tags of different slots that have the same primary, also after it was killed. All tags have the same
     * length.
     */
    private List<String> tagsOfOnePrimary() {
        String first = "t000";
        ServerProcess primary = cluster.primaryOf(tagged(first));
        List<String> tags = new ArrayList<>(List.of(first));
        for (int i = 1; tags.size() < PLACES; i++) {
            String tag = String.format("t%03d", i);
            if (cluster.stayTogether(tagged(first), tagged(tag)) && cluster.primaryOf(tagged(tag)) == primary) {
                tags.add(tag);
            }
        }
        return tags;
    }

    private static String tagged(String tag) {
        return '{' + tag + '}';
    }

    /** Whether the command reads from replicas. The model has none. */
    private static boolean readsCopies(Command command) {
        return command.name().equals("READONLY");
    }

    private EpisodeGenerator generator(List<String> tags) {
        List<KeyNames> places = new ArrayList<>();
        for (int i = 0; i < tags.size(); i++) {
            places.add(KeyNames.tagged(tags.get(i), tags.get((i + 1) % tags.size())));
        }
        return new EpisodeGenerator(families, places, command -> readsCopies(command) || command.namesOtherDatabase());
    }
}
