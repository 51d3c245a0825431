package dev.rondo.compat.differential;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.rondo.compat.testkit.RedisServers;
import dev.rondo.compat.testkit.RondoNodes;
import dev.rondo.compat.testkit.ServerProcess;
import dev.rondo.compat.testkit.resp.Reply;
import dev.rondo.compat.testkit.resp.RespConnection;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import net.jqwik.api.Arbitraries;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.Example;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Provide;
import net.jqwik.api.ShrinkingMode;
import net.jqwik.api.lifecycle.AfterContainer;
import net.jqwik.api.lifecycle.BeforeContainer;
import net.jqwik.api.lifecycle.BeforeProperty;

/**
 * Rondo answers random commands as redis-server does and ends with the same keyspace. Failing episodes are made small
 * by the tester itself, which replays them on both servers; jqwik's own shrinking is off.
 *
 * <p>Each run has different episodes, and only a few. {@code ./rondo fuzz} is the long form.
 */
class DifferentialIT {
    private static final int EPISODES = 25;
    private static final int EPISODES_WITH_RAFT = 5;
    private static final int EPISODES_WITH_EVENTS = 10;
    private static final int EPISODES_OF_ONE_FAMILY = 5;
    private static final int EPISODE_LENGTH = 1000;

    private static ServerProcess plainRedis;
    private static ServerProcess plainRondo;
    private static ServerProcess clusterOfOneRedis;
    private static ServerProcess clusterOfOneRondo;
    private static ServerProcess raftRondo;

    @BeforeContainer
    static void startServers() {
        plainRedis = RedisServers.plain(RedisServers.prompt());
        plainRondo = RondoNodes.plain();
        clusterOfOneRedis = RedisServers.clusterOfOne(RedisServers.prompt());
        clusterOfOneRondo = RondoNodes.clusterOfOne();
        raftRondo = RondoNodes.clusterOfOne("--commit-mode", "raft");
    }

    /** Episodes change these directives, and the properties pair the servers in different ways. */
    @BeforeProperty
    void resetLimitsOfStreams() {
        List.of(plainRedis, plainRondo, clusterOfOneRedis, clusterOfOneRondo, raftRondo)
                .forEach(server -> server.ask(ClusterTester.STREAM_LIMITS));
    }

    @AfterContainer
    static void stopServers() {
        try {
            LeakCheck.flushAndCheck(List.of(plainRondo, clusterOfOneRondo, raftRondo));
        } finally {
            List.of(plainRedis, plainRondo, clusterOfOneRedis, clusterOfOneRondo, raftRondo)
                    .forEach(ServerProcess::close);
        }
    }

    @Property(tries = EPISODES, shrinking = ShrinkingMode.OFF)
    void aPlainServerAnswersAsRedis(@ForAll("onAnySlot") List<Step> episode) {
        new EpisodeRunner(plainRedis.port(), plainRondo.port(), Differences.ofRondo()).assertSame(episode);
    }

    @Property(tries = EPISODES, shrinking = ShrinkingMode.OFF)
    void aClusterOfOneAnswersAsARedisCluster(@ForAll("onOneHashTag") List<Step> episode) {
        new EpisodeRunner(clusterOfOneRedis.port(), clusterOfOneRondo.port(), Differences.ofRondo())
                .assertSame(episode);
    }

    @Property(tries = EPISODES_OF_ONE_FAMILY, shrinking = ShrinkingMode.OFF)
    void theDatabasesOfAClusterAreThoseOfAPlainRedis(@ForAll("inAnyDatabase") List<Step> episode) {
        List<Step> steps = new ArrayList<>(List.of(step(0, "SELECT", "1")));
        try (RespConnection model = plainRedis.connect()) {
            episode.stream()
                    .filter(step -> isTheSameInACluster(step.command(), model))
                    .forEach(steps::add);
        }
        new EpisodeRunner(plainRedis.port(), clusterOfOneRondo.port(), Differences.ofRondo())
                .comparingEvents()
                .assertSame(steps);
    }

    private static boolean isTheSameInACluster(Command command, RespConnection model) {
        if (command.name().matches("MULTI|EXEC|DISCARD|FLUSHDB|FLUSHALL|DBSIZE|KEYS|SCAN|RANDOMKEY")) {
            return true;
        }
        List<String> question = new ArrayList<>(List.of("COMMAND", "GETKEYS"));
        question.addAll(command.args());
        Reply keys = model.command(question.toArray(String[]::new));
        return !command.name().matches("(SORT|EVAL|FCALL).*")
                && !keys.isError()
                && keys.asList().stream().allMatch(key -> key.asText().startsWith("{tag}"));
    }

    @Property(tries = EPISODES_WITH_RAFT, shrinking = ShrinkingMode.OFF)
    void anAnswerThatWaitsForTheLogIsThatOfARedisCluster(@ForAll("onOneHashTag") List<Step> episode) {
        new EpisodeRunner(clusterOfOneRedis.port(), raftRondo.port(), Differences.ofRondo())
                .assertSame(withoutWatchedScripts(episode));
    }

    /**
     * Leaves out the scripts of transactions that follow a WATCH. Mode raft refuses some of their commands on purpose,
     * and a script can hide that error. {@code WatchedSlotsTest} covers them.
     */
    private static List<Step> withoutWatchedScripts(List<Step> episode) {
        Set<Integer> watching = new HashSet<>();
        Set<Integer> queueing = new HashSet<>();
        List<Step> kept = new ArrayList<>();
        for (Step step : episode) {
            int client = step.connection();
            String name = step.command().name();
            boolean isBare = step.command().args().size() == 1;
            if (name.equals("WATCH")) {
                watching.add(client);
            } else if (name.equals("MULTI") && isBare) {
                queueing.add(client);
            } else if ((name.equals("EXEC") || name.matches("DISCARD|RESET") && isBare) && queueing.remove(client)) {
                watching.remove(client);
            }
            if (!(name.matches("(EVAL|FCALL).*") && watching.contains(client) && queueing.contains(client))) {
                kept.add(step);
            }
        }
        return kept;
    }

    @Property(tries = EPISODES_OF_ONE_FAMILY, shrinking = ShrinkingMode.OFF)
    void aPlainServerSortsAsRedis(@ForAll("sorts") List<Step> episode) {
        new EpisodeRunner(plainRedis.port(), plainRondo.port(), Differences.ofRondo()).assertSame(episode);
    }

    @Property(tries = EPISODES_OF_ONE_FAMILY, shrinking = ShrinkingMode.OFF)
    void usersMayDoWhatRedisLetsThemDo(@ForAll("users") List<Step> episode) {
        new EpisodeRunner(plainRedis.port(), plainRondo.port(), Differences.ofRondo()).assertSame(episode);
    }

    @Property(tries = EPISODES_WITH_EVENTS, shrinking = ShrinkingMode.OFF)
    void whatHappensToKeysIsToldAsByRedis(@ForAll("onAnySlot") List<Step> episode) {
        new EpisodeRunner(plainRedis.port(), plainRondo.port(), Differences.ofRondo())
                .comparingEvents()
                .assertSame(episode);
    }

    /** Redis-server does not notice the damage, so only it changes the key and reports an event. */
    @Example
    void aDamagedHyperLogLogEndsAnEpisode() {
        EpisodeRunner runner =
                new EpisodeRunner(plainRedis.port(), plainRondo.port(), Differences.ofRondo()).comparingEvents();
        String damaged = "HYLL\1" + "\0".repeat(10) + "\u0080\7\u008e\30\u0096\u00eenan";
        runner.assertSame(List.of(step(0, "SET", "key", damaged), step(0, "PFADD", "key", "a")));
        assertEquals(1, runner.explained().size());
    }

    @Example
    void aKnownDifferenceOfEventsIsAcceptedInATransactionOverSeveralPipelines() {
        new EpisodeRunner(plainRedis.port(), plainRondo.port(), Differences.ofRondo())
                .comparingEvents()
                .assertSame(List.of(
                        step(0, "MULTI"),
                        step(0, "LPOS", "key", "a", "RANK", Long.toString(Long.MIN_VALUE)),
                        step(1, "PING"),
                        step(0, "EXEC")));
    }

    private static Step step(int connection, String... args) {
        return new Step(connection, new Command(List.of(args), ReplyRule.EXACT));
    }

    @Provide
    Arbitrary<List<Step>> onAnySlot() {
        return episodes(KeyNames.ANY_SLOT);
    }

    @Provide
    Arbitrary<List<Step>> sorts() {
        return episodes(KeyNames.ANY_SLOT, Families.named(List.of("sort")));
    }

    @Provide
    Arbitrary<List<Step>> users() {
        return episodes(KeyNames.ANY_SLOT, Families.named(List.of("acl")));
    }

    @Provide
    Arbitrary<List<Step>> onOneHashTag() {
        return episodes(KeyNames.ONE_HASH_TAG)
                .map(steps -> steps.stream()
                        .filter(step -> !step.command().namesOtherDatabase())
                        .toList());
    }

    @Provide
    Arbitrary<List<Step>> inAnyDatabase() {
        return episodes(KeyNames.ONE_HASH_TAG);
    }

    private static Arbitrary<List<Step>> episodes(KeyNames keyNames) {
        return Arbitraries.oneOf(
                episodes(keyNames, Families.companyOf(Families.strings(), Families.all())),
                episodes(keyNames, Families.companyOf(SortedSetFamilies.sortedSets(), Families.all())));
    }

    private static Arbitrary<List<Step>> episodes(KeyNames keyNames, List<CommandFamily> families) {
        EpisodeGenerator generator = new EpisodeGenerator(families, keyNames);
        return Arbitraries.randomValue(generator::step).list().ofSize(EPISODE_LENGTH);
    }
}
