package dev.rondo.server.dispatch;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.runtime.NodeRuntime;
import dev.rondo.server.client.Client;
import dev.rondo.server.client.session.Tracking;
import dev.rondo.server.command.Call;
import dev.rondo.server.command.CommandStats;
import dev.rondo.server.command.CommandTable;
import dev.rondo.server.command.ErrorStats;
import dev.rondo.server.command.KeyspaceEvents;
import dev.rondo.server.commit.Effects;
import dev.rondo.server.dispatch.observer.Observers;
import dev.rondo.server.keyspace.Databases;
import dev.rondo.server.keyspace.Locked;
import dev.rondo.server.keyspace.Slot;
import dev.rondo.server.metrics.CommandLog;
import dev.rondo.server.pubsub.Broker;
import dev.rondo.server.pubsub.Relay;
import dev.rondo.server.resp.Ascii;
import dev.rondo.server.resp.ReplyWriter;
import dev.rondo.server.types.BuiltIns;
import dev.rondo.server.types.DataCommands;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Faults after a command has changed its key. */
class ExecutionTest {
    private final CommandTable table = new CommandTable(DataCommands.classic());
    private final Databases databases = new Databases(NodeRuntime.system(), 1, Slot.Role.PRIMARY, BuiltIns.TYPES);
    private final Slot slot = Locked.lock(databases.get(0).slotOf(Ascii.bytes("k")));
    private final Client client = new Client(1, null, 0, null, true);
    private final Observers observers = new Observers(NodeRuntime.system(), ExecutionTest::brokenClock);
    private final List<String> commits = new ArrayList<>();
    private final Call call = new Call(
            databases,
            this::commit,
            new CommandStats(table.size()).newShard(),
            new SplittableRandom(1),
            new KeyspaceEvents(new Broker(Relay.NONE)));
    private final Execution execution = new Execution(node(), call);

    /** A node with only the parts that these tests need. */
    private Node node() {
        ErrorStats errors = new ErrorStats();
        return new Node(
                NodeRuntime.system(),
                table,
                databases,
                null,
                null,
                null,
                null,
                null,
                observers,
                null,
                null,
                errors,
                null,
                null,
                null,
                null);
    }

    private static long brokenClock() {
        throw new IllegalStateException("of a test");
    }

    private void commit(Effects effects, long nowMs) {
        commits.add(effects.isIncomplete() ? "incomplete" : Ascii.string(effects.command(0)[0]));
    }

    private ReplyWriter run(ReplyWriter reply, long nowMs, String command) {
        byte[][] arguments = Stream.of(command.split(" ")).map(Ascii::bytes).toArray(byte[][]::new);
        call.begin(client, databases.get(0), reply, nowMs);
        call.locked(slot, slot);
        execution.runAndCommit(table.named(arguments), arguments, System.nanoTime());
        return reply;
    }

    @Test
    void aChangeIsCommittedAlthoughThereIsNoRoomForAnyReply() {
        ReplyWriter full = ReplyWriter.referring(0);
        fill(full, new byte[ReplyWriter.LARGE_BYTES]);
        fill(full, new byte[1]);

        assertTrue(runsOutOfMemory(() -> run(full, 0, "SET k v")));
        assertEquals(List.of("incomplete"), commits);
    }

    /** Writes the bytes until the limit of 2 GB. The writer does not copy large arrays. */
    private static void fill(ReplyWriter reply, byte[] bytes) {
        while (!runsOutOfMemory(() -> reply.raw(bytes))) {
            // once more
        }
    }

    private static boolean runsOutOfMemory(Runnable work) {
        try {
            work.run();
            return false;
        } catch (OutOfMemoryError e) {
            return true;
        }
    }

    @Test
    void anExpiryIsCommittedAlthoughTheKeyCannotBeTracked() {
        run(new ReplyWriter(), 0, "SET k v PX 5");
        client.tracking((Tracking) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {Tracking.class}, (self, method, with) -> {
                    throw new IllegalStateException("of a test");
                }));

        String reply = Ascii.string(run(new ReplyWriter(), 10, "GET k").toByteArray());
        assertTrue(reply.startsWith("-ERR internal error"), reply);
        assertEquals(List.of("SET", "incomplete"), commits);
    }

    @Test
    void aCommandThatCannotBeLoggedSucceeds() {
        observers.configure(CommandLog.Kind.SLOW, 0, 10); // the log asks the clock, which fails

        assertEquals(
                "+OK\r\n", Ascii.string(run(new ReplyWriter(), 0, "SET k v").toByteArray()));
        assertEquals(List.of("SET"), commits);
    }
}
