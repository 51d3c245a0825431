package dev.rondo.compat.differential;

import dev.rondo.compat.testkit.RedisServers;
import dev.rondo.compat.testkit.RondoNodes;
import dev.rondo.compat.testkit.ServerProcess;
import dev.rondo.compat.testkit.resp.Reply;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Lets redis-server and Rondo load the files of each other after each episode: the append-only log, and then the
 * snapshot. All of them must have the same keys and functions.
 */
public final class DiskTester {
    private static final String[] WITH_LOG = {"--appendonly", "yes", "--appendfsync", "always"};
    private static final Path LOG = Path.of("appendonlydir");
    private static final Path SNAPSHOT = Path.of("dump.rdb");

    private final Differences meant;
    private final List<CommandFamily> families;

    public DiskTester(Differences meant, List<CommandFamily> families) {
        this.meant = meant;
        this.families = families;
    }

    /** Plays at least {@code commands} commands. Stops early after {@code maxDifferences} distinct differences. */
    public DifferentialTester.Result run(long seed, long commands, int maxDifferences) {
        String[] forModel =
                Stream.of(WITH_LOG, RedisServers.prompt()).flatMap(Stream::of).toArray(String[]::new);
        try (ServerProcess redis = RedisServers.plain(forModel);
                ServerProcess rondo = RondoNodes.plain(WITH_LOG)) {
            EpisodeRunner runner = new EpisodeRunner(
                    redis.port(),
                    rondo.port(),
                    meant,
                    (steps, model, candidate) -> new KeyspaceComparison(model, candidate)
                            .values(steps)
                            .or(() -> exchange(
                                    steps, model, redis.folder(), rondo.folder().resolve("data")))
                            .or(() -> saveAndExchange(
                                    steps,
                                    model,
                                    candidate,
                                    redis.folder(),
                                    rondo.folder().resolve("data"))));
            return new DifferentialTester(runner, new EpisodeGenerator(families, KeyNames.ANY_SLOT))
                    .run(seed, commands, maxDifferences);
        }
    }

    private static Optional<Mismatch> exchange(int steps, Side model, Path ofRedis, Path ofRondo) {
        return loaded(steps, model, "the log of Rondo in redis-server", ofRondo, LOG, true)
                .or(() -> loaded(steps, model, "the log of redis-server in Rondo", ofRedis, LOG, false)
                        .filter(found -> isComplete(steps, model, ofRedis)))
                .or(() -> loaded(steps, model, "the log of Rondo in Rondo", ofRondo, LOG, false));
    }

    /**
     * Whether redis-server itself gets all keys back from its log. The log lacks a key that BITFIELD has created
     * although OVERFLOW FAIL refused every change.
     */
    private static boolean isComplete(int steps, Side model, Path ofRedis) {
        return loaded(steps, model, "the log of redis-server in redis-server", ofRedis, LOG, true)
                .isEmpty();
    }

    private static Optional<Mismatch> saveAndExchange(
            int steps, Side model, Side candidate, Path ofRedis, Path ofRondo) {
        model.inspect("SAVE");
        candidate.inspect("SAVE");
        return loaded(steps, model, "the snapshot of Rondo in redis-server", ofRondo, SNAPSHOT, true)
                .or(() -> loaded(steps, model, "the snapshot of redis-server in Rondo", ofRedis, SNAPSHOT, false));
    }

    /** Starts a server with a copy of files, and compares its content with that of the model. */
    @SuppressWarnings("ReferenceEquality")
    private static Optional<Mismatch> loaded(
            int steps, Side model, String subject, Path from, Path files, boolean byRedis) {
        Path folder = copy(from, files);
        String[] directives = {"--dir", folder.toString(), "--appendonly", files == LOG ? "yes" : "no"};
        try (ServerProcess server = byRedis ? RedisServers.plain(directives) : RondoNodes.plain(directives);
                Side loaded = Side.asItIs(server.port())) {
            return KeyspaceComparison.ofFile(model, loaded)
                    .values(steps)
                    .or(() -> compareLibraries(steps, model, loaded))
                    .map(found -> new Mismatch(steps, subject, found.toString()));
        } finally {
            ServerProcess.removeFolder(folder);
        }
    }

    private static Optional<Mismatch> compareLibraries(int steps, Side model, Side loaded) {
        List<String> expected = libraries(model);
        List<String> actual = libraries(loaded);
        return expected.equals(actual)
                ? Optional.empty()
                : Optional.of(new Mismatch(steps, "FUNCTION LIST", expected + " and " + actual));
    }

    /** The name and the code of each library, in the order of their names. */
    static List<String> libraries(Side side) {
        return side.inspect("FUNCTION", "LIST", "WITHCODE").asList().stream()
                .map(Reply::asList)
                .map(fields -> fields.get(1).asText() + ": " + fields.get(7).asText())
                .sorted()
                .toList();
    }

    private static Path copy(Path from, Path files) {
        Path folder = ServerProcess.newFolder("copy");
        try (Stream<Path> all = Files.walk(from.resolve(files))) {
            for (Path each : all.toList()) {
                Files.copy(each, folder.resolve(from.relativize(each)), StandardCopyOption.REPLACE_EXISTING);
            }
            return folder;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
