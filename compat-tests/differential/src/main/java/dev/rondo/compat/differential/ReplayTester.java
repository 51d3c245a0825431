package dev.rondo.compat.differential;

import dev.rondo.compat.testkit.resp.Reply;
import dev.rondo.compat.testkit.resp.RespConnection;
import dev.rondo.server.bootstrap.TestHooks;
import dev.rondo.server.config.Config;
import dev.rondo.server.config.ConfigException;
import dev.rondo.server.config.StartException;
import dev.rondo.server.replay.ShadowKeyspace;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicLong;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Checks that whatever a server accepts can be replayed. Random commands go to a single server in this JVM, which a
 * {@link ShadowKeyspace} follows. The server's clock advances by a millisecond at each reading.
 */
final class ReplayTester implements AutoCloseable {
    private static final int EPISODE_LENGTH = 1000;
    private static final int MAX_PIPELINE = 8;
    private static final int MAX_SHOWN_CHARS = 200;
    private static final int EXTREME_PERCENT = 6;
    private static final int ONE_LONG_ARGUMENT_IN = 100;
    private static final List<String> EXTREMES = List.of(
            "0",
            "-1",
            "281474976710655",
            "9007199254740993",
            "9223372036854775806",
            "9223372036854775807",
            "-9223372036854775808",
            "18446744073709551614",
            "18446744073709551615",
            "1.7e308",
            "-1.7e308",
            "5e-324");
    private static final Pattern NUMBER = Pattern.compile("-?[0-9.]+");
    private static final Pattern COMMAND_STATS = Pattern.compile("cmdstat_(.+):calls=(\\d+),.*failed_calls=(\\d+)");

    private final ShadowedServer server;
    private final List<CommandFamily> families;

    ReplayTester(List<CommandFamily> families) throws ConfigException, StartException {
        this.families = families;
        AtomicLong nowMs = new AtomicLong(System.currentTimeMillis());
        Config config = new Config().set("databases", "3"); // each flush locks all slots of all databases
        this.server = new ShadowedServer(config, TestHooks.NONE.withClock(nowMs::incrementAndGet));
    }

    /** The write commands of the server that have not succeeded yet. */
    List<String> unreachedWrites() {
        try (Side side = Side.asItIs(server.port())) {
            List<String> reached = COMMAND_STATS
                    .matcher(side.inspect("INFO", "commandstats").asText())
                    .results()
                    .filter(stats -> !stats.group(2).equals(stats.group(3)))
                    .map(stats -> stats.group(1))
                    .toList();
            return side.inspect("COMMAND", "LIST", "FILTERBY", "ACLCAT", "write").asTexts().stream()
                    .filter(name -> !reached.contains(name))
                    .sorted()
                    .toList();
        }
    }

    /** The families of all types, whichever other server knows them. */
    static List<CommandFamily> allFamilies() {
        List<CommandFamily> all = new ArrayList<>(Families.of(Model.REDIS));
        all.add(Redis8AndValkeyFamilies.ofValkey());
        all.add(Families.databases());
        all.add(ReplayFamilies.consumerGroups());
        all.add(ReplayFamilies.mixedScores());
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
        List<CommandFamily> mix = new ArrayList<>(Collections.nCopies(random.nextBoolean() ? 5 : 50, main));
        mix.addAll(List.of(second, ReplayFamilies.lifetimes(), ReplayFamilies.disturbances()));
        EpisodeGenerator generator =
                new EpisodeGenerator(mix, random.nextInt(4) == 0 ? KeyNames.ANY_SLOT : KeyNames.THREE);
        try (Side side = begin(random)) {
            for (int played = 0; played < EPISODE_LENGTH; ) {
                List<Step> steps = Stream.generate(() -> generator.step(random))
                        .map(step -> random.nextInt(100) < EXTREME_PERCENT ? withExtremeNumber(step, random) : step)
                        .map(step -> random.nextInt(ONE_LONG_ARGUMENT_IN) == 0 ? withLongEnd(step, random) : step)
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

    /** Replaces a number, whatever its meaning. But a timeout must stay short. */
    private static Step withExtremeNumber(Step step, SplittableRandom random) {
        Command command = step.command();
        List<String> args = new ArrayList<>(command.args());
        int[] numbers = IntStream.range(0, args.size())
                .filter(i -> NUMBER.matcher(args.get(i)).matches())
                .toArray();
        if (numbers.length == 0 || command.name().matches("B[LRZ].*|WAIT.*|.*RAND.*") || command.has("BLOCK")) {
            return step;
        }
        args.set(numbers[random.nextInt(numbers.length)], EXTREMES.get(random.nextInt(EXTREMES.size())));
        return new Step(step.connection(), new Command(args, command.rule()));
    }

    /** Long strings and members have other encodings. */
    private static Step withLongEnd(Step step, SplittableRandom random) {
        List<String> args = new ArrayList<>(step.command().args());
        args.set(args.size() - 1, "x".repeat(5 << random.nextInt(6, 15)));
        return step.command().name().matches(".*(SET|ADD|PUSH|APPEND|INSERT).*")
                ? new Step(step.connection(), new Command(args, step.command().rule()))
                : step;
    }

    private Side begin(SplittableRandom random) {
        Side side = Side.emptied(server.port(), false);
        ReplayFamilies.SETTINGS.forEach((name, values) -> succeed(
                side,
                "CONFIG",
                "SET",
                name,
                name.equals("maxmemory") ? "0" : values.get(random.nextInt(values.size()))));
        succeed(side, "ACL", "SETUSER", ReplayFamilies.USER, "on", "nopass", "allkeys", "allchannels", "+@all");
        for (int i = 0; i < Step.CONNECTIONS; i++) {
            side.client(i).command("AUTH", ReplayFamilies.USER, "any");
        }
        server.takeDifference(); // of keys that were wrong before the flush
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
                .or(server::takeDifference);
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
    }
}
