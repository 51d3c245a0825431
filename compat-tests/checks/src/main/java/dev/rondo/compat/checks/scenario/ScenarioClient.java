package dev.rondo.compat.checks.scenario;

import dev.rondo.compat.checks.cluster.ClusterView;
import dev.rondo.compat.checks.cluster.Connections;
import dev.rondo.compat.checks.cluster.Port;
import dev.rondo.compat.checks.cluster.Request;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Queue;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Plays one scenario at one port, and keeps its rounds until they are judged. For one thread at a time. */
public final class ScenarioClient implements AutoCloseable {
    /**
     * The first rounds end as soon as enough are conclusive. Evictions need the most: when they have just begun, only a
     * few rounds in a hundred meet an evicted key. Each round evicts more.
     */
    private static final int MAX_FIRST_STEPS = 200;

    private static final int BATCH = 100;
    private static final long RETRY_NS = TimeUnit.MILLISECONDS.toNanos(20);

    private final ScenarioKind kind;
    private final Context context;
    private final Scenario scenario;
    private final Connections reader;
    private final Queue<Round> unjudged = new ArrayDeque<>();
    private final Tally tally;

    /** Prepares a client. A cluster can have one for each scenario and port. */
    public ScenarioClient(ScenarioKind kind, Port port, ClusterView cluster, Style style, SplittableRandom random) {
        this.kind = kind;
        this.context = new Context(kind, port, cluster, style, random);
        this.tally = new Tally(style.isLight());
        this.scenario = kind.create(context);
        this.reader = context.connect(Port.MAIN, Context.TIMEOUT_MS);
    }

    /** The scenario that the client plays. */
    public ScenarioKind kind() {
        return kind;
    }

    /** The rounds so far. */
    public Tally tally() {
        return tally;
    }

    /** The number of commands that the client has sent so far. */
    public long sent() {
        return context.sent();
    }

    /** Plays the first rounds, so that even a short run on a slow machine has enough of them. */
    public void begin() {
        scenario.prepare();
        for (int i = 0; i < MAX_FIRST_STEPS && !tally.isEnough(); i++) {
            step();
        }
    }

    /** Plays the scenario once. */
    public void step() {
        for (Round round : scenario.play()) {
            unjudged.add(round);
            tally.add(round.isConclusive());
        }
    }

    /**
     * Reads the outcomes of the rounds since the last call, judges them, and deletes their keys. The cluster must be
     * whole.
     *
     * @return false if no further outcome could be read within {@code patience}
     */
    public boolean judge(Duration patience, Consumer<Anomaly> anomalies) {
        tally.addCheck();
        long progressNs = reader.nanoTime();
        while (!unjudged.isEmpty()) {
            if (judgeBatch(anomalies)) {
                progressNs = reader.nanoTime();
            } else if (reader.nanoTime() - progressNs > patience.toNanos()) {
                return false;
            } else {
                context.cluster.runtime().pause(RETRY_NS);
            }
        }
        return true;
    }

    /** Returns whether any round was judged. Rounds without an outcome go back into the queue. */
    private boolean judgeBatch(Consumer<Anomaly> anomalies) {
        List<Round> batch = Stream.generate(unjudged::remove)
                .limit(Math.min(BATCH, unjudged.size()))
                .toList();
        List<Supplier<List<Exchange>>> reads =
                batch.stream().map(this::sendFinalRead).toList();
        List<Round> judged = new ArrayList<>();
        for (int i = 0; i < batch.size(); i++) {
            Round round = batch.get(i);
            List<Exchange> outcome = reads.get(i).get();
            if (!outcome.stream().allMatch(Exchange::isAcknowledged)) {
                unjudged.add(round);
                continue;
            }
            Round.Flaw flaw = round.judge(outcome);
            if (flaw != null) {
                anomalies.accept(describe(flaw, round, outcome));
            }
            judged.add(round);
        }
        deleteKeys(judged);
        return !judged.isEmpty();
    }

    private Supplier<List<Exchange>> sendFinalRead(Round round) {
        if (round.finalRead().isEmpty()) {
            return List::of;
        }
        return Pipeline.send(reader, round.keys().get(0), round.finalRead())::exchanges;
    }

    /** Keeps the cluster small. A key that stays does no harm. */
    private void deleteKeys(List<Round> rounds) {
        List<Pipeline> sent = rounds.stream()
                .flatMap(round -> round.keys().stream())
                .map(key -> Pipeline.send(reader, key, List.of("DEL " + key)))
                .toList();
        sent.forEach(Pipeline::exchanges);
    }

    private Anomaly describe(Round.Flaw flaw, Round round, List<Exchange> outcome) {
        List<Exchange> all = Stream.concat(round.exchanges().stream(), outcome.stream())
                .sorted(Comparator.comparingLong(Exchange::sentNs))
                .toList();
        long fromNs = all.get(0).sentNs();
        String lines =
                all.stream().map(each -> "\n        " + each.line(fromNs)).collect(Collectors.joining());
        Exchange witness = flaw.witness();
        long noticedNs = witness != null
                ? witness.endNs()
                : all.stream().mapToLong(Exchange::endNs).max().orElseThrow();
        int copy = witness != null && witness.port() == Port.REPLICA ? witness.place() : Request.UNKNOWN_NODE;
        return new Anomaly(
                flaw.broken(), requests(round), fromNs, noticedNs, flaw.errorMs(), copy, flaw.words() + lines);
    }

    private List<Request> requests(Round round) {
        List<Integer> slots = round.keys().isEmpty()
                ? List.of(Request.ANY_SLOT)
                : round.keys().stream().map(Request::slotOf).distinct().toList();
        List<Request> requests = new ArrayList<>();
        for (Exchange each : round.exchanges()) {
            if (!each.isRefused()) {
                int node = context.cluster.form().isDirect(each.port()) ? each.place() : Request.UNKNOWN_NODE;
                slots.forEach(slot -> requests.add(new Request(slot, node, each.sentNs(), each.endNs())));
            }
        }
        return requests;
    }

    @Override
    public String toString() {
        return kind.name().toLowerCase(Locale.ROOT) + " at the " + context.port.words();
    }

    @Override
    public void close() {
        context.close();
    }
}
