package dev.rondo.server.cluster.commands;

import static dev.rondo.server.command.CommandSpec.command;

import dev.rondo.server.client.Client;
import dev.rondo.server.client.session.Blocked;
import dev.rondo.server.command.Arguments;
import dev.rondo.server.command.BlockTimeout;
import dev.rondo.server.command.Call;
import dev.rondo.server.command.Category;
import dev.rondo.server.command.CommandException;
import dev.rondo.server.command.CommandSpec;
import dev.rondo.server.command.DeferredCommand;
import dev.rondo.server.command.Flag;
import dev.rondo.server.command.Routing;
import dev.rondo.server.resp.ReplyWriter;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** WAIT blocks a client until enough replicas have its writes, and WAITAOF until enough disks have them. */
public final class WaitCommands {

    private static final BlockTimeout TIMEOUT = BlockTimeout.millisecondsAt(arguments -> arguments.length - 1);

    /** What a client waits for. */
    private record Goal(WriteTracker.Writes writes, Supplier<Count> count) {}

    /** The copies at one moment. Their number can fall, so the reply must come from the count that ends the wait. */
    private record Count(boolean isEnough, Consumer<ReplyWriter> reply) {}

    /** A client that waits. */
    private final class Waiter implements Blocked {
        private final Client client;
        private final DeferredCommand late;
        private final Goal goal;
        private final long beganAtNs;
        private volatile @Nullable Future<?> alarm;

        Waiter(Client client, DeferredCommand late, Goal goal) {
            this.client = client;
            this.late = late;
            this.goal = goal;
            this.beganAtNs = client.connection().runtime().nanoTime();
        }

        void finishIfSatisfied() {
            Count count = goal.count.get();
            if (count.isEnough) {
                end(count.reply);
            }
        }

        void lookAnew() {
            goal.writes.lookAnew();
            finishIfSatisfied();
        }

        /** Ends the wait with a reply. Only the first caller succeeds: it removes the waiter from {@link #waiters}. */
        private boolean end(Consumer<ReplyWriter> reply) {
            if (!leave()) {
                return false;
            }
            client.blocking().end();
            client.connection().resume(writer -> late.answer(writer, reply));
            return true;
        }

        private boolean leave() {
            Future<?> set = alarm;
            if (set != null) {
                set.cancel(false);
            }
            return waiters.remove(client, this);
        }

        @Override
        public byte @Nullable [][] withdraw() {
            if (!leave()) {
                return null;
            }
            client.blocking().end();
            client.connection().giveUpRequest();
            long waitedNs = client.connection().runtime().nanoTime() - beganAtNs;
            return TIMEOUT.shortened(late.arguments(), TimeUnit.NANOSECONDS.toMillis(waitedNs));
        }

        @Override
        public boolean isOver() {
            return waiters.get(client) != this;
        }

        @Override
        public boolean hasTimeout() {
            return alarm != null;
        }

        @Override
        public void demoted() {
            end(reply -> reply.error(DEMOTED));
        }

        @Override
        public boolean unblock(boolean withError) {
            return end(withError ? reply -> reply.error(Blocked.UNBLOCKED) : goal.count.get().reply);
        }
    }

    private final WriteTracker tracker;
    private final Map<Client, Waiter> waiters = new ConcurrentHashMap<>();

    /** Begins to listen to the tracker. */
    public WaitCommands(WriteTracker tracker) {
        this.tracker = tracker;
        tracker.whenProgressed(() -> waiters.values().forEach(Waiter::finishIfSatisfied));
    }

    public List<CommandSpec> commands(String commitMode) {
        String insteadOfWait = commitMode.equals("async")
                ? "commit-mode replica makes every write wait"
                : "in this commit mode, every write already waits";
        return List.of(
                command("wait", 3)
                        .flags(Flag.BLOCKING)
                        .acl(Category.CONNECTION)
                        .tips("request_policy:all_shards", "response_policy:agg_min")
                        .routing(Routing.unsupported("ERR WAIT does not work through the gateway; " + insteadOfWait))
                        .runs(this::await),
                command("waitaof", 4)
                        .flags(Flag.BLOCKING)
                        .acl(Category.CONNECTION)
                        .tips("request_policy:all_shards", "response_policy:agg_min")
                        .routing(Routing.unsupported("ERR WAITAOF does not work through the gateway"))
                        .runs(this::awaitFiles));
    }

    /** Refuses the command at a replica. */
    private WriteTracker.Writes beginWait(Call call, String command) {
        WriteTracker.Writes writes = Client.of(call).isAtReplicaPort() ? null : tracker.writesOf(Client.of(call));
        if (writes == null) {
            throw new CommandException("ERR " + command + " cannot be used with replica instances.");
        }
        return writes;
    }

    private void await(Call call) {
        WriteTracker.Writes writes = beginWait(call, "WAIT");
        long replicas = call.longArgument(1);
        long timeoutMs = timeoutMs(call.argument(2));
        Goal goal = new Goal(writes, () -> {
            int received = writes.replicasThatReceived();
            return new Count(received >= replicas, reply -> reply.integer(received));
        });
        await(call, goal, timeoutMs);
    }

    private void awaitFiles(Call call) {
        WriteTracker.Writes writes = beginWait(call, "WAITAOF");
        long local = call.longArgument(1);
        if (local < 0 || local > 1) {
            throw new CommandException("ERR value is out of range, value must between 0 and 1");
        }
        long replicas =
                Arguments.toLong(call.argument(2), 0, Long.MAX_VALUE, "ERR value is out of range, must be positive");
        long timeoutMs = timeoutMs(call.argument(3));
        if (local > 0 && !tracker.hasLog()) {
            throw new CommandException("ERR WAITAOF cannot be used when numlocal is set but appendonly is disabled.");
        }
        Goal goal = new Goal(writes, () -> {
            int synced = writes.replicasThatSynced();
            boolean isSyncedLocally = writes.isSyncedLocally();
            return new Count(synced >= replicas && (local == 0 || isSyncedLocally || !tracker.hasLog()), reply -> {
                reply.array(2);
                reply.integer(isSyncedLocally ? 1 : 0);
                reply.integer(synced);
            });
        });
        await(call, goal, timeoutMs);
    }

    private static long timeoutMs(byte[] text) {
        long timeoutMs =
                Arguments.toLong(text, Long.MIN_VALUE, Long.MAX_VALUE, "ERR timeout is not an integer or out of range");
        if (timeoutMs < 0) {
            throw new CommandException("ERR timeout is negative");
        }
        return timeoutMs;
    }

    private void await(Call call, Goal goal, long timeoutMs) {
        Client client = Client.of(call);
        Count count = goal.count.get();
        if (count.isEnough || !call.mayWait()) {
            count.reply.accept(call.reply());
            return;
        }
        Waiter waiter = new Waiter(client, call.deferReply(), goal);
        client.connection().block(waiter::leave);
        client.blocking().begin(waiter);
        if (timeoutMs > 0) {
            waiter.alarm =
                    client.connection().loop().schedule(() -> waiter.unblock(false), timeoutMs, TimeUnit.MILLISECONDS);
        }
        waiters.put(client, waiter);
        waiter.finishIfSatisfied(); // an acknowledgement may have come before the waiter was added
        tracker.lookAgainSoon(this::look);
    }

    /** Makes the waiters check which replicas follow their slots, for as long as there are waiters. */
    private void look() {
        if (!waiters.isEmpty()) {
            tracker.lookAgainSoon(this::look);
            waiters.values().forEach(Waiter::lookAnew);
        }
    }
}
