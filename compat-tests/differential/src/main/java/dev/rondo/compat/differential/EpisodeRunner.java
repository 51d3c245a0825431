package dev.rondo.compat.differential;

import dev.rondo.compat.testkit.resp.Reply;
import dev.rondo.compat.testkit.resp.RespConnection;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

/**
 * Plays an episode, which is a list of steps, on two emptied servers, and finds the first difference. Successive steps
 * on one connection are sent as one pipeline. An episode does not depend on earlier ones, so it can be repeated, also
 * in parts.
 */
public final class EpisodeRunner {
    private static final int LONGEST_PIPELINE = 200;
    private static final Command PING = new Command(List.of("PING"), ReplyRule.EXACT);

    /** The comparison after the last step. */
    @FunctionalInterface
    interface Ending {
        /** Compares the keyspaces. */
        Ending KEYSPACES = (steps, model, candidate) -> new KeyspaceComparison(model, candidate).run(steps);

        /** Returns the first difference, if any. Leaves scratch keys behind, so nothing can be compared afterwards. */
        Optional<Mismatch> compare(int steps, Side model, Side candidate);
    }

    private static final String SECRET_CHANGE = "the rest of an episode is left out: BITFIELD has created a key,"
            + " although OVERFLOW FAIL refused every change; redis-server does not tell those who watch the key";

    /** The model's reply is not valid RESP, so no later reply can be read. */
    private static final String BROKEN_REPLY = "the rest of an episode is left out: a script threw a table with a line"
            + " end in its error, which redis-server sends as it is since Redis 7.2";

    private static final String RESTORED_ENCODING =
            "the rest of an episode is left out: in mode raft, a transaction that"
                    + " watches another slot gives its keys the encodings of RESTORE";

    /** A relative expiry counts from the moment when a server runs the command. */
    private static final String LATE_EXPIRY = "an episode is played again: its expiries differ, and the servers took"
            + " longer for one pipeline than expiries may differ";

    private final int modelPort;
    private final int candidatePort;
    private final Differences differences;
    private final Ending ending;
    private final boolean withEvents;
    private final Map<String, Integer> explained = new TreeMap<>();
    private long slowestPipelineMs; // of the last episode

    public EpisodeRunner(int modelPort, int candidatePort, Differences differences) {
        this(modelPort, candidatePort, differences, Ending.KEYSPACES, false);
    }

    EpisodeRunner(int modelPort, int candidatePort, Differences differences, Ending ending) {
        this(modelPort, candidatePort, differences, ending, false);
    }

    private EpisodeRunner(
            int modelPort, int candidatePort, Differences differences, Ending ending, boolean withEvents) {
        this.withEvents = withEvents;
        this.modelPort = modelPort;
        this.candidatePort = candidatePort;
        this.differences = differences;
        this.ending = ending;
    }

    /** Returns a runner that also compares keyspace events. */
    public EpisodeRunner comparingEvents() {
        return new EpisodeRunner(modelPort, candidatePort, differences, ending, true);
    }

    /** How often each known difference has occurred so far, by reason. */
    public Map<String, Integer> explained() {
        return Map.copyOf(explained);
    }

    /** Plays the steps. If there is a difference, fails with a minimised episode. For tests. */
    public void assertSame(List<Step> steps) {
        Optional<Mismatch> mismatch = play(steps);
        if (mismatch.isPresent()) {
            throw new AssertionError(
                    new Minimiser(this).minimise(steps, mismatch.get()).toString());
        }
    }

    Optional<Mismatch> play(List<Step> steps) {
        Optional<Mismatch> mismatch = playOnce(steps);
        if (slowestPipelineMs >= ReplyRule.TOLERANCE_MS
                && mismatch.filter(Mismatch::isOfExpiry).isPresent()) {
            explained.merge(LATE_EXPIRY, 1, Integer::sum);
            return playOnce(steps);
        }
        return mismatch;
    }

    private Optional<Mismatch> playOnce(List<Step> steps) {
        slowestPipelineMs = 0;
        try (Side model = Side.emptied(modelPort, withEvents);
                Side candidate = Side.emptied(candidatePort, withEvents)) {
            Model kind = model.kind();
            Optional<Mismatch> mismatch = playSteps(withoutAvoided(steps, kind), kind, model, candidate);
            mismatch = mismatch.or(() -> compareEnds(steps, model, candidate));
            if (mismatch.isPresent() && differences.isRestoredEncoding(steps, mismatch.get())) {
                explained.merge(RESTORED_ENCODING, 1, Integer::sum);
                return Optional.empty();
            }
            return mismatch;
        } catch (EndOfEpisodeException e) {
            explained.merge(String.valueOf(e.getMessage()), 1, Integer::sum);
            return Optional.empty();
        }
    }

    /** Replaces the commands that must not be sent with PING, so that the other steps keep their numbers. */
    private List<Step> withoutAvoided(List<Step> steps, Model kind) {
        List<Step> sent = new ArrayList<>();
        boolean[] inTransaction = new boolean[Step.CONNECTIONS];
        for (Step step : steps) {
            boolean aborts = kind == Model.VALKEY
                    && inTransaction[step.connection()]
                    && ValkeyDifferences.abortsTransaction(step.command());
            Optional<String> reason =
                    aborts ? Optional.of(ValkeyDifferences.NESTING) : differences.reasonToAvoid(step.command());
            reason.ifPresent(text -> explained.merge("not sent: " + text, 1, Integer::sum));
            boolean isUnanswered =
                    inTransaction[step.connection()] && step.command().hasPassword();
            sent.add(reason.isPresent() || isUnanswered ? new Step(step.connection(), PING) : step);
            inTransaction[step.connection()] = step.command().leavesTransactionOpen(inTransaction[step.connection()]);
        }
        return sent;
    }

    private Optional<Mismatch> playSteps(List<Step> steps, Model kind, Side model, Side candidate) {
        List<ReplyComparison> comparisons = new ArrayList<>();
        for (int i = 0; i < Step.CONNECTIONS; i++) {
            comparisons.add(new ReplyComparison(differences, explained));
        }
        boolean hidesAChange = steps.stream().anyMatch(step -> mayHideAChange(step.command()));
        int from = 0;
        while (from < steps.size()) {
            int connection = steps.get(from).connection();
            int to = endOfPipeline(steps, from, kind);
            List<Step> pipeline = steps.subList(from, to);
            long sentAtNs = System.nanoTime();
            send(pipeline, model.client(connection));
            send(pipeline, candidate.client(connection));
            Optional<Mismatch> mismatch = comparePipeline(
                    pipeline,
                    from,
                    model.client(connection),
                    candidate.client(connection),
                    comparisons.get(connection),
                    hidesAChange);
            slowestPipelineMs =
                    Math.max(slowestPipelineMs, TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - sentAtNs));
            if (mismatch.isEmpty() && withEvents) {
                mismatch = compareEvents(steps.subList(firstExecuted(steps, from), to), to - 1, kind, model, candidate);
            }
            if (mismatch.isPresent()) {
                return mismatch;
            }
            from = to;
        }
        return Optional.empty();
    }

    /** The first step that may run in the pipeline that begins at {@code from}: an open transaction can end in it. */
    private static int firstExecuted(List<Step> steps, int from) {
        int first = from;
        for (int i = from - 1; i >= 0; i--) {
            Command command = steps.get(i).command();
            if (steps.get(i).connection() == steps.get(from).connection()) {
                if (command.name().equals("EXEC")) {
                    break;
                }
                first = command.name().equals("MULTI") ? i : first;
            }
        }
        return first;
    }

    private static Optional<Mismatch> compareEvents(
            List<Step> pipeline, int lastIndex, Model kind, Side model, Side candidate) {
        Predicate<String> mayDiffer = switch (kind) {
            case OLDER_REDIS -> OlderRedisDifferences.events(pipeline);
            case REDIS -> Differences.events(pipeline);
            case VALKEY -> ValkeyDifferences.events(pipeline);
        };
        List<String> expected = model.takeEvents();
        List<String> actual = candidate.takeEvents();
        expected.removeIf(mayDiffer);
        actual.removeIf(mayDiffer);
        if (pipeline.stream().anyMatch(step -> step.command().name().startsWith("SORT"))) {
            // Redis looks up the keys of a BY pattern in the order of a hash table, which changes with each start.
            KeyspaceEventLog.sortRunsOfMisses(expected);
            KeyspaceEventLog.sortRunsOfMisses(actual);
        }
        return KeyspaceEventLog.difference(lastIndex, expected, actual);
    }

    private static int endOfPipeline(List<Step> steps, int from, Model kind) {
        int connection = steps.get(from).connection();
        int to = from + 1;
        while (to < steps.size()
                && to - from < LONGEST_PIPELINE
                && steps.get(to).connection() == connection
                && !(kind == Model.VALKEY
                        && ValkeyDifferences.mayStall(steps.get(to - 1).command()))
                && !Differences.mustBeginPipeline(steps.get(to).command())
                && !steps.get(to).command().mayLogIn()) {
            to++;
        }
        return to;
    }

    private static void send(List<Step> pipeline, RespConnection client) {
        pipeline.forEach(step -> client.queue(step.command().args()));
        client.flush();
    }

    private static Optional<Mismatch> comparePipeline(
            List<Step> pipeline,
            int firstIndex,
            RespConnection model,
            RespConnection candidate,
            ReplyComparison comparison,
            boolean hidesAChange) {
        List<Reply> replies = readFromCandidate(candidate, pipeline.size());
        for (int i = 0; i < pipeline.size(); i++) {
            Command command = pipeline.get(i).command();
            Reply expected = readFromModel(model, command);
            Reply actual = replies.get(i);
            Optional<String> difference = comparison.difference(command, expected, actual);
            if (difference.isPresent()) {
                if (hidesAChange && isRefusedOnlyBy(actual, expected, command)) {
                    throw new EndOfEpisodeException(SECRET_CHANGE, null);
                }
                return Optional.of(new Mismatch(firstIndex + i, command.name(), difference.get()));
            }
        }
        return Optional.empty();
    }

    private static boolean mayHideAChange(Command command) {
        return command.name().equals("BITFIELD") && command.args().stream().anyMatch("FAIL"::equalsIgnoreCase);
    }

    /** Whether the candidate has not run a transaction, because a watched key has changed, but the model has. */
    private static boolean isRefusedOnlyBy(Reply candidate, Reply model, Command command) {
        return command.name().equals("EXEC") && candidate.isNil() && !model.isNil() && !model.isError();
    }

    private static Reply readFromModel(RespConnection model, Command command) {
        try {
            return model.read();
        } catch (UncheckedIOException e) {
            throw new IllegalStateException("the model gave no reply to " + command, e);
        } catch (IllegalStateException e) {
            throw new EndOfEpisodeException(BROKEN_REPLY, e);
        }
    }

    /**
     * Reads all replies before any is compared, so that no command still runs when the next episode begins. A missing
     * or invalid reply becomes an error reply, which counts as a difference.
     */
    private static List<Reply> readFromCandidate(RespConnection candidate, int count) {
        List<Reply> replies = new ArrayList<>();
        try {
            while (replies.size() < count) {
                replies.add(candidate.read());
            }
        } catch (UncheckedIOException | IllegalStateException | NumberFormatException e) {
            String kind = e instanceof UncheckedIOException ? "(no reply: " : "(not RESP: ";
            replies.addAll(Collections.nCopies(count - replies.size(), Reply.error(kind + e.getMessage() + ")")));
        }
        return replies;
    }

    private Optional<Mismatch> compareEnds(List<Step> steps, Side model, Side candidate) {
        try {
            return ending.compare(steps.size(), model, candidate);
        } catch (UncheckedIOException | IllegalStateException e) {
            return Optional.of(new Mismatch(steps.size(), "keyspace", "the keyspace cannot be read: " + e));
        }
    }
}
