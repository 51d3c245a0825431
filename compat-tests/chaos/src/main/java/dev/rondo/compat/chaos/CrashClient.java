package dev.rondo.compat.chaos;

import dev.rondo.compat.testkit.ServerProcess;
import dev.rondo.compat.testkit.resp.Reply;
import dev.rondo.compat.testkit.resp.RespConnection;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * A client that writes until its server crashes, several requests at a time. Then it compares its keys with its writes:
 * they must have the values after one of the writes, and that must not be too old.
 */
final class CrashClient {
    /**
     * What a client has found after a crash.
     *
     * @param transactions the number of its transactions that are there
     * @param lost the number of acknowledged writes that are missing
     * @param lostMs the time between the reply to the first of them and the crash
     * @param violation empty if all is as promised
     */
    record Finding(int transactions, int lost, double lostMs, String violation) {}

    private static final int DATABASES = 2;
    private static final int MAX_AT_ONCE = 4;
    private static final int FIRST_WRITES = 10;
    private static final long JOIN_TIMEOUT_MS = 30_000;

    private final String name;
    private final CrashKeys keys;
    private final SplittableRandom random;
    private final List<CrashWrite> writes = new ArrayList<>();
    private final Semaphore answered = new Semaphore(0); // a permit for each write with a reply
    private Map<String, String> before;
    private volatile boolean mayFail;
    private @Nullable Thread thread;
    private volatile String error = "";

    CrashClient(int number, SplittableRandom random) {
        this.name = "client " + number;
        this.random = random;
        this.keys = new CrashKeys("c" + number + ":", number % DATABASES, random.split());
        this.before = keys.values();
    }

    void start(ServerProcess server) {
        before = keys.values();
        writes.clear();
        answered.drainPermits();
        error = "";
        mayFail = false;
        RespConnection connection = server.connect();
        thread = new Thread(() -> write(connection), name);
        thread.start();
    }

    /** Waits for the first replies. A server that has just started may need longer for them than a whole round. */
    void awaitFirstWrites() throws InterruptedException {
        if (!answered.tryAcquire(FIRST_WRITES, JOIN_TIMEOUT_MS, TimeUnit.MILLISECONDS)) {
            throw new IllegalStateException(name + " can't write. " + error);
        }
    }

    /** Tells the client that the crash may happen from now on. */
    void expectCrash() {
        mayFail = true;
    }

    void join() throws InterruptedException {
        if (thread != null) {
            thread.join(JOIN_TIMEOUT_MS);
        }
    }

    /** The number of writes that were acknowledged. Called after {@link #join}, as all that follows. */
    int acknowledged() {
        return (int) writes.stream().filter(CrashWrite::isAcknowledged).count();
    }

    private void write(RespConnection connection) {
        try (connection) {
            connection.command("SELECT", Integer.toString(keys.database()));
            while (error.isEmpty()) {
                int from = writes.size();
                for (int i = random.nextInt(MAX_AT_ONCE); i >= 0; i--) {
                    CrashWrite write = keys.next();
                    writes.add(write);
                    write.commands().forEach(connection::queue);
                }
                connection.flush();
                for (CrashWrite write : writes.subList(from, writes.size())) {
                    await(write, connection);
                    answered.release();
                }
            }
        } catch (UncheckedIOException e) {
            if (!mayFail) {
                error = "the connection broke before the crash: " + e.getMessage();
            }
        }
    }

    private void await(CrashWrite write, RespConnection connection) {
        Reply last = connection.read();
        for (int i = 1; i < write.commands().size(); i++) {
            last = connection.read();
        }
        if (last.isError() && mayFail) {
            throw new UncheckedIOException(new IOException("the disk has crashed before the server: " + last));
        }
        if (last.isError() || !write.isTransaction() && !last.asText().equals(write.lastReply())) {
            error = error.isEmpty() ? "reply " + last + " to " + write : error;
        } else {
            write.acknowledge(write.isTransaction() ? CrashKeys.order(last) : 0);
        }
    }

    /**
     * Reads the keys from the restarted server, and compares them. The next writes continue from there.
     *
     * @param lastOrder the order of the last transaction that is there
     */
    Finding check(RespConnection connection, CrashRun.Moment moment, long lastOrder) {
        Map<String, String> found = keys.read(connection);
        keys.reset(found);
        int present = CrashComparison.present(before, writes, found);
        if (present < 0) {
            String difference = CrashComparison.closest(before, writes, found);
            return new Finding(0, 0, 0, name + ": the keys show no moment. Closest is the moment " + difference);
        }
        int transactions = 0;
        int lost = 0;
        double lostMs = 0;
        String violation = error.isEmpty() ? "" : name + ": " + error;
        for (int i = 0; i < writes.size(); i++) {
            CrashWrite write = writes.get(i);
            boolean isThere = i < present;
            transactions += isThere && write.isTransaction() ? 1 : 0;
            if (write.order() > 0 && isThere != write.order() <= lastOrder) {
                violation = String.format(
                        "%s: transaction %d %s is %s, but the last of all clients is %d",
                        name, write.order(), write, isThere ? "there" : "missing", lastOrder);
            }
            if (!isThere && moment.follows(write)) {
                lostMs = Math.max(lostMs, (moment.atNs() - write.acknowledgedNs()) / 1e6);
                if (lost++ == 0 && !moment.mayLose(write)) {
                    violation = String.format(
                            "%s: write %d was acknowledged %.0f ms before the crash and is lost: %s",
                            name,
                            i + 1,
                            lostMs,
                            CrashComparison.difference(before, writes.subList(0, acknowledged()), found));
                }
            }
        }
        return new Finding(transactions, lost, lostMs, violation);
    }
}
