package dev.rondo.server.cluster.commands;

import static dev.rondo.server.command.CommandSpec.command;

import dev.rondo.membership.Member;
import dev.rondo.server.client.Client;
import dev.rondo.server.client.session.Blocked;
import dev.rondo.server.cluster.shard.ReplicaLag;
import dev.rondo.server.cluster.shard.ShardService;
import dev.rondo.server.command.Arguments;
import dev.rondo.server.command.Call;
import dev.rondo.server.command.Category;
import dev.rondo.server.command.CommandException;
import dev.rondo.server.command.CommandSpec;
import dev.rondo.server.command.DeferredCommand;
import dev.rondo.server.command.Flag;
import dev.rondo.server.command.Routing;
import dev.rondo.server.commit.WriteProgress;
import dev.rondo.server.replication.primary.ReplicationProgress;
import dev.rondo.server.resp.ReplyWriter;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.IntSupplier;
import org.jspecify.annotations.Nullable;

/**
 * WAIT, WAITAOF and ROLE. WAIT blocks a client until enough replicas have its writes. The writes may be in slots with
 * different replicas. The reply is the number of replicas that each of the writes has reached. WAITAOF waits for the
 * append-only file of this node. In a replicated server, both commands wait for the Raft log.
 */
public final class ReplicationCommands {

    /** The AOF of this node. Thread-safe. */
    public interface LocalAof {
        boolean isOn();

        /** The position after everything that was appended. */
        long position();

        /** The position up to which everything is on disk; very high if the log is off, -1 while it has no base. */
        long synced();

        /** Adds an action that runs when more is on disk. It must not block. */
        void whenChanged(Runnable action);
    }

    /**
     * What a client waits for.
     *
     * @param progress of its writes to the replicas; null if that is not tracked
     */
    private record Goal(@Nullable ReplicationProgress progress, BooleanSupplier isReached) {}

    /** How often waiting clients check which replicas follow the slots. */
    private static final long LOOK_MS = 100;

    /** A client that waits. */
    private final class Waiter implements Blocked {
        private final Client client;
        private final DeferredCommand late;
        private final Goal goal;
        private final Consumer<ReplyWriter> answer;
        private volatile @Nullable Future<?> alarm;

        Waiter(Client client, DeferredCommand late, Goal goal, Consumer<ReplyWriter> answer) {
            this.client = client;
            this.late = late;
            this.goal = goal;
            this.answer = answer;
        }

        void finishIfSatisfied() {
            if (goal.isReached.getAsBoolean()) {
                end(answer);
            }
        }

        void lookAnew() {
            if (goal.progress != null) {
                goal.progress.lookAnew();
                finishIfSatisfied();
            }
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
        public boolean isOver() {
            return waiters.get(client) != this;
        }

        @Override
        public boolean hasTimeout() {
            return alarm != null;
        }

        @Override
        public boolean unblock(boolean withError) {
            return end(withError ? reply -> reply.error(Blocked.UNBLOCKED) : answer);
        }
    }

    private final @Nullable ShardService shards;
    private final LocalAof log;
    private WriteProgress.@Nullable Source groupLog; // null unless the server is replicated; set before it serves
    private final Map<Client, Waiter> waiters = new ConcurrentHashMap<>();
    private final AtomicBoolean isLookScheduled = new AtomicBoolean();

    /** Creates the commands. Only a sharded node has {@code shards}. */
    public ReplicationCommands(@Nullable ShardService shards, LocalAof log) {
        this.shards = shards;
        this.log = log;
        log.whenChanged(() -> waiters.values().forEach(Waiter::finishIfSatisfied));
        if (shards != null) {
            shards.replication().whenAcknowledged(() -> waiters.values().forEach(Waiter::finishIfSatisfied));
        }
    }

    /** Lets both commands wait for the log of a replicated server. */
    public void waitFor(WriteProgress.Source writes) {
        groupLog = writes;
        writes.whenProgressed(() -> waiters.values().forEach(Waiter::finishIfSatisfied));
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
                        .runs(this::awaitFiles),
                command("role", 1)
                        .flags(Flag.NOSCRIPT, Flag.LOADING, Flag.STALE, Flag.FAST)
                        .acl(Category.ADMIN, Category.DANGEROUS)
                        .routing(Routing.ANY_NODE)
                        .runs(this::role));
    }

    /** Replies as a master, because every node is the primary of its slots, except at the replica port. */
    private void role(Call call) {
        if (shards != null && Client.of(call).isAtReplicaPort()) {
            roleOfReplica(
                    call.reply(),
                    shards.clientRouting().ownPrimary(),
                    shards.cluster().reachable());
            return;
        }
        boolean hidesNodes = Client.of(call).gateway().isInUse();
        List<ReplicaLag> replicas = shards == null || hidesNodes ? List.of() : shards.followers();
        long offset = shards == null || hidesNodes ? 0 : shards.replication().offset();
        call.reply().array(3);
        call.reply().bulk("master");
        call.reply().integer(offset);
        call.reply().array(replicas.size());
        for (ReplicaLag replica : replicas) {
            call.reply().array(3);
            call.reply().bulk(replica.member().host());
            call.reply().bulkLong(replica.member().mainPort());
            call.reply().bulkLong(offset - replica.backlogBytes());
        }
    }

    /** The replicas follow several primaries. Their offsets can't be compared, so the reply has none. */
    private static void roleOfReplica(ReplyWriter reply, Member primary, List<Member> reachable) {
        reply.array(5);
        reply.bulk("slave");
        reply.bulk(primary.host());
        reply.integer(primary.mainPort());
        reply.bulk(reachable.contains(primary) ? "connected" : "connect");
        reply.integer(-1);
    }

    /** Refuses the command at a replica. Returns the progress of the writes if the server is replicated. */
    private @Nullable WriteProgress beginWait(Call call, String command) {
        WriteProgress writes = groupLog == null ? null : groupLog.writesSoFar();
        if (Client.of(call).isAtReplicaPort() || groupLog != null && writes == null) {
            throw new CommandException("ERR " + command + " cannot be used with replica instances.");
        }
        return writes;
    }

    private void await(Call call) {
        WriteProgress writes = beginWait(call, "WAIT");
        long replicas = call.longArgument(1);
        long timeoutMs = timeoutMs(call.argument(2));
        BitSet written = Client.of(call).writtenSlots();
        boolean byQuorum = shards != null && shards.cluster().authority().commitsByQuorum();
        int fixedCount =
                shards != null && byQuorum ? shards.cluster().authority().replicaCount() : 0;
        ReplicationProgress progress = shards == null || byQuorum
                ? null
                : shards.replication().progress(written == null ? new BitSet() : written);
        IntSupplier inShards = progress == null ? () -> fixedCount : progress::replicas;
        IntSupplier reached = writes == null ? inShards : writes::replicasThatReceived;
        Goal goal = new Goal(progress, () -> reached.getAsInt() >= replicas);
        await(call, goal, timeoutMs, reply -> reply.integer(reached.getAsInt()));
    }

    /** Only the replicas of a replicated server count. Elsewhere, a request for replicas waits until its timeout. */
    private void awaitFiles(Call call) {
        WriteProgress writes = beginWait(call, "WAITAOF");
        long local = call.longArgument(1);
        if (local < 0 || local > 1) {
            throw new CommandException("ERR value is out of range, value must between 0 and 1");
        }
        long replicas =
                Arguments.toLong(call.argument(2), 0, Long.MAX_VALUE, "ERR value is out of range, must be positive");
        long timeoutMs = timeoutMs(call.argument(3));
        if (writes != null) {
            Goal goal = new Goal(
                    null, () -> writes.replicasThatSynced() >= replicas && (local == 0 || writes.isSyncedLocally()));
            await(call, goal, timeoutMs, reply -> {
                reply.array(2);
                reply.integer(writes.isSyncedLocally() ? 1 : 0);
                reply.integer(writes.replicasThatSynced());
            });
            return;
        }
        if (local > 0 && !log.isOn()) {
            throw new CommandException("ERR WAITAOF cannot be used when numlocal is set but appendonly is disabled.");
        }
        long position = log.position();
        Goal goal = new Goal(null, () -> replicas == 0 && (local == 0 || log.synced() >= position));
        await(call, goal, timeoutMs, reply -> {
            reply.array(2);
            reply.integer(log.isOn() && log.synced() >= position ? 1 : 0);
            reply.integer(0);
        });
    }

    private static long timeoutMs(byte[] text) {
        long timeoutMs =
                Arguments.toLong(text, Long.MIN_VALUE, Long.MAX_VALUE, "ERR timeout is not an integer or out of range");
        if (timeoutMs < 0) {
            throw new CommandException("ERR timeout is negative");
        }
        return timeoutMs;
    }

    private void await(Call call, Goal goal, long timeoutMs, Consumer<ReplyWriter> answer) {
        Client client = Client.of(call);
        if (goal.isReached.getAsBoolean() || !call.mayWait()) {
            answer.accept(call.reply());
            return;
        }
        Waiter waiter = new Waiter(client, call.deferReply(), goal, answer);
        client.connection().block(waiter::leave);
        client.blocking().begin(waiter);
        if (timeoutMs > 0) {
            waiter.alarm =
                    client.connection().loop().schedule(() -> waiter.end(answer), timeoutMs, TimeUnit.MILLISECONDS);
        }
        waiters.put(client, waiter);
        waiter.finishIfSatisfied(); // an acknowledgement may have come before the waiter was added
        scheduleLook();
    }

    /** Makes the waiters check regularly which replicas follow their slots, for as long as there are waiters. */
    private void scheduleLook() {
        if (shards != null && !waiters.isEmpty() && !isLookScheduled.get() && !isLookScheduled.getAndSet(true)) {
            shards.cluster().tasks().after(LOOK_MS, this::look);
        }
    }

    private void look() {
        isLookScheduled.set(false);
        scheduleLook();
        waiters.values().forEach(Waiter::lookAnew);
    }
}
