package dev.rondo.compat.checks;

import dev.rondo.compat.checks.Workload.Client;
import dev.rondo.compat.checks.cluster.ClusterView;
import dev.rondo.compat.checks.cluster.Form;
import dev.rondo.compat.checks.cluster.Mode;
import dev.rondo.compat.checks.cluster.Port;
import dev.rondo.compat.checks.cluster.Request;
import dev.rondo.compat.checks.scenario.ScenarioClient;
import dev.rondo.server.keyspace.KeySlot;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import java.util.stream.IntStream;

/** Creates the clients of a run, and sets their pace. For one thread. */
final class Clients {
    private static final int TIMEOUT_MS = 1000;
    private static final long SECOND_NS = 1_000_000_000L;
    private static final int SOWN = 300;
    private static final int SOWN_IF_LIGHT = 40;

    private final Settings settings;
    private final ClusterView cluster;
    private final History history;
    private final Recording recording;
    private final SplittableRandom random;
    private final SharedLogs shared;
    private int numbers;

    /** The clients add what they do and see to the history, and with Raft to the recording. */
    Clients(Settings settings, ClusterView cluster, History history, Recording recording, SplittableRandom random) {
        this.settings = settings;
        this.cluster = cluster;
        this.history = history;
        this.recording = recording;
        this.random = random;
        this.shared = new SharedLogs(history);
    }

    /** A client that sends single commands and transactions. */
    Client plain() {
        Port port = settings.portOf(numbers);
        String name = "client-" + numbers;
        LongSupplier pace = pace(settings.pause().toNanos());
        if (settings.mode() == Mode.RAFT) {
            RecordingClient client = recording(port);
            return new Client(name, client::step, client::step, pace, client::close);
        }
        PlainClient plain = plainClient(port, TIMEOUT_MS);
        return new Client(name, plain::sow, plain::step, pace, plain::close);
    }

    RecordingClient recording(Port port) {
        CheckedClient connection = new CheckedClient(cluster, port, TIMEOUT_MS, random.split());
        List<TransactionForm> forms = settings.form() == Form.SHARDED
                ? List.of(TransactionForm.ONE_SLOT)
                : List.of(TransactionForm.ANY_KEYS, TransactionForm.SCRIPT);
        return new RecordingClient(numbers++, recording, history, random.split(), connection, forms);
    }

    private PlainClient plainClient(Port port, int timeoutMs) {
        CheckedClient connection = new CheckedClient(cluster, port, timeoutMs, random.split());
        int sown = settings.isLight() ? SOWN_IF_LIGHT : SOWN;
        return new PlainClient(numbers++, connection, history, shared, random.split(), sown);
    }

    /** A register for each probe, in a range of slots of its own. */
    Probes probes() {
        int count = settings.probing().probes();
        return new Probes(IntStream.range(0, count)
                .mapToObj(probe -> history.newLog(KeyLog.Kind.REGISTER, probeKey(probe, count)))
                .toList());
    }

    private static String probeKey(int probe, int probes) {
        return IntStream.iterate(0, i -> i + 1)
                .mapToObj(i -> "probe:" + probe + ":" + i)
                .filter(key -> Request.slotOf(key) * probes / KeySlot.SLOTS == probe)
                .findFirst()
                .orElseThrow();
    }

    /** A client that only writes to one register, so that the time without an accepted write is known precisely. */
    Client probe(KeyLog register) {
        PlainClient plain = plainClient(Port.MAIN, settings.probing().timeoutMs());
        Runnable write = () -> plain.writeRegister(register, false);
        long intervalNs = SECOND_NS / settings.probing().perSecond();
        return new Client(register.key(), write, write, () -> intervalNs, plain::close);
    }

    /** Their connections stay open for the last check. */
    List<Client> playing(List<ScenarioClient> players) {
        long requestNs = settings.isLight() ? settings.pause().toNanos() * players.size() / settings.clients() : 0;
        List<Client> clients = new ArrayList<>();
        for (ScenarioClient player : players) {
            AtomicLong paidFor = new AtomicLong();
            LongSupplier pace = pace(requestNs);
            Runnable first = () -> {
                player.begin();
                paidFor.set(player.sent());
            };
            LongSupplier intervalNs = () -> Math.max(
                    SECOND_NS / player.kind().perSecond(),
                    (player.sent() - paidFor.getAndSet(player.sent())) * pace.getAsLong());
            clients.add(new Client(player.toString(), first, player::step, intervalNs, () -> {}));
        }
        return clients;
    }

    /** In virtual time, equal intervals would let the clients take their turns in the same order for ever. */
    private LongSupplier pace(long meanNs) {
        SplittableRandom own = random.split();
        return settings.isLight() ? () -> meanNs / 2 + own.nextLong(meanNs + 1) : () -> meanNs;
    }
}
