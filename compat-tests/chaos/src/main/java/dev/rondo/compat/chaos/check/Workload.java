package dev.rondo.compat.chaos.check;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.rondo.compat.chaos.fault.ChaosCluster;
import dev.rondo.compat.chaos.fault.Port;
import dev.rondo.compat.chaos.scenario.ScenarioClient;
import dev.rondo.server.keyspace.KeySlot;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.locks.LockSupport;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.stream.IntStream;

/**
 * The clients of a run: workers, probes and the clients of scenarios. With commit mode {@code raft}, recording clients
 * replace the workers. A probe only writes to one register, so that the time without an accepted write is known
 * precisely. Each client has a maximum rate. {@link #whileAllRest} pauses all clients.
 */
public final class Workload implements AutoCloseable {
    private static final int TIMEOUT_MS = 1000;
    private static final long JOIN_TIMEOUT_MS = 120_000;

    private final ReentrantReadWriteLock gate = new ReentrantReadWriteLock(true);
    private final List<Thread> threads = new ArrayList<>();
    private final ConcurrentLinkedQueue<Throwable> accidents = new ConcurrentLinkedQueue<>();
    private final Probes probes;
    private volatile boolean stopped;

    /** Prepares only the clients of these scenarios. */
    public Workload(Scenarios scenarios) {
        prepare(scenarios);
        probes = new Probes(List.of());
    }

    /** Prepares all clients. They add what they do and see to the history, and with Raft to the recording. */
    public Workload(
            Settings settings, ChaosCluster cluster, History history, Recording recording, Scenarios scenarios) {
        prepare(scenarios);
        SplittableRandom random = new SplittableRandom(settings.seed());
        SharedLogs shared = new SharedLogs(history);
        List<KeyLog> registers = new ArrayList<>();
        int perClient = Math.max(1, settings.opsPerSecond() / settings.clients());
        for (int i = 0; i < settings.clients(); i++) {
            if (settings.isRaft()) {
                RecordingClient client = recordingClient(i, settings.portOf(i), cluster, history, recording, random);
                prepare("client-" + i, perClient, client::step, client::step, client::close);
            } else {
                Worker worker = new Worker(i, settings.portOf(i), cluster, history, shared, random.split(), TIMEOUT_MS);
                prepare("worker-" + i, perClient, worker::sow, worker::step, worker::close);
            }
        }
        for (int i = 0; i < settings.probing().probes(); i++) {
            Worker worker = new Worker(
                    settings.clients() + i,
                    Port.MAIN,
                    cluster,
                    history,
                    shared,
                    random.split(),
                    settings.probing().timeoutMs());
            KeyLog probe = history.newLog(
                    KeyLog.Kind.REGISTER, probeKey(i, settings.probing().probes()));
            registers.add(probe);
            Runnable write = () -> worker.writeRegister(probe, false);
            prepare("probe-" + i, settings.probing().perSecond(), write, write, worker::close);
        }
        probes = new Probes(registers);
    }

    /** Creates a client with a number that no other client has. */
    public static RecordingClient recordingClient(
            int number,
            Port port,
            ChaosCluster cluster,
            History history,
            Recording recording,
            SplittableRandom random) {
        ChaosClient connection = new ChaosClient(cluster, port, TIMEOUT_MS, random.split());
        List<TransactionForm> forms = cluster.isReplicated()
                ? List.of(TransactionForm.ANY_KEYS, TransactionForm.SCRIPT)
                : List.of(TransactionForm.ONE_SLOT);
        return new RecordingClient(number, recording, history, random.split(), connection, forms);
    }

    /** Each probe has a range of slots of its own. */
    private static String probeKey(int probe, int probes) {
        return IntStream.iterate(0, i -> i + 1)
                .mapToObj(i -> "probe:" + probe + ":" + i)
                .filter(key -> KeySlot.of(key.getBytes(ISO_8859_1)) * probes / KeySlot.SLOTS == probe)
                .findFirst()
                .orElseThrow();
    }

    /** Their connections stay open for the last check. */
    private void prepare(Scenarios scenarios) {
        for (ScenarioClient client : scenarios.clients()) {
            prepare(client.toString(), client.kind().perSecond(), client::begin, client::step, () -> {});
        }
    }

    private void prepare(String name, int perSecond, Runnable first, Runnable step, Runnable close) {
        threads.add(new Thread(
                () -> {
                    try {
                        gated(first);
                        loop(step, 1_000_000_000L / perSecond);
                    } catch (RuntimeException | Error e) {
                        accidents.add(e);
                        throw e;
                    } finally {
                        close.run();
                    }
                },
                name));
    }

    private void loop(Runnable step, long intervalNs) {
        long nextNs = System.nanoTime();
        while (!stopped) {
            gated(step);
            nextNs = Math.max(nextNs + intervalNs, System.nanoTime() - intervalNs);
            for (long left = nextNs - System.nanoTime(); left > 0 && !stopped; left = nextNs - System.nanoTime()) {
                LockSupport.parkNanos(left);
            }
        }
    }

    private void gated(Runnable step) {
        gate.readLock().lock();
        try {
            step.run();
        } finally {
            gate.readLock().unlock();
        }
    }

    /** Starts all clients. */
    public void start() {
        threads.forEach(Thread::start);
    }

    /** Runs an action while no operation is in progress. New operations wait until the action has ended. */
    public void whileAllRest(Runnable action) {
        gate.writeLock().lock();
        try {
            action.run();
        } finally {
            gate.writeLock().unlock();
        }
    }

    /** The registers that the probes write. */
    public Probes probes() {
        return probes;
    }

    /** The exceptions that ended clients unexpectedly. */
    public List<Throwable> accidents() {
        return List.copyOf(accidents);
    }

    /** Stops all clients. */
    @Override
    public void close() {
        stopped = true;
        for (Thread thread : threads) {
            try {
                thread.join(JOIN_TIMEOUT_MS);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                return;
            }
        }
    }
}
