package dev.rondo.server.consensus;

import static java.util.Objects.requireNonNull;

import dev.rondo.server.command.Call;
import dev.rondo.server.command.CommandSpec;
import dev.rondo.server.command.CommandStats;
import dev.rondo.server.command.KeyspaceEvents;
import dev.rondo.server.commit.CommitLedger;
import dev.rondo.server.commit.Condition;
import dev.rondo.server.commit.SlotTransactions;
import dev.rondo.server.consensus.data.MemoryCluster;
import dev.rondo.server.consensus.data.MemoryCluster.Node;
import dev.rondo.server.keyspace.Key;
import dev.rondo.server.keyspace.Keyspace;
import dev.rondo.server.keyspace.SlotLocks;
import dev.rondo.server.pubsub.Broker;
import dev.rondo.server.pubsub.Relay;
import dev.rondo.server.resp.Ascii;
import dev.rondo.server.resp.ReplyWriter;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A request with keys in several slots, and what its client learns. */
final class TransactionClient implements SlotTransactions.Work {
    /** What a client knows after its request. */
    enum Outcome {
        /** The request has taken effect, or has read a state of all keys. */
        DONE,
        /** The request has changed nothing. */
        REFUSED,
        /** The connection was lost, or no majority has confirmed the request in time. */
        UNKNOWN
    }

    /** Runs commands on the copies. */
    interface Runner {
        String run(String... words);
    }

    private final Node node;
    private final int crashesBefore;
    private final List<String> keys;
    private final Function<Runner, String> body;
    private final boolean hasFault;
    private boolean sawFullNode;
    private @Nullable Condition condition;
    private int commitCount;
    private @Nullable String reply;
    private @Nullable String error;

    private TransactionClient(Node node, List<String> keys, Function<Runner, String> body, boolean hasFault) {
        this.hasFault = hasFault;
        this.node = node;
        this.crashesBefore = node.crashes();
        this.keys = keys;
        this.body = body;
    }

    /** Sends a request to a node. */
    static TransactionClient send(Node to, List<String> keys, Function<Runner, String> body) {
        return new TransactionClient(to, keys, body, false).begin();
    }

    /** Sends a request that fails instead of running. */
    static TransactionClient sendFaulty(Node to, List<String> keys) {
        return new TransactionClient(to, keys, commands -> "", true).begin();
    }

    private TransactionClient begin() {
        requireNonNull(node.data.commits().transactionsForWatches()).begin(this);
        return this;
    }

    /** Whether the request has heard of a node without memory for more. */
    boolean sawFullNode() {
        return sawFullNode;
    }

    /** Whether the client has its reply, or will never get one. */
    boolean isOver() {
        boolean hasCrashed = node.crashes() != crashesBefore;
        return hasCrashed || error != null || condition != null && condition.decide();
    }

    Outcome outcome() {
        if (error != null) {
            return error.endsWith("nothing was changed") ? Outcome.REFUSED : Outcome.UNKNOWN;
        }
        boolean isConfirmed = condition != null && condition.decide() && condition.error(0, commitCount) == null;
        return isConfirmed ? Outcome.DONE : Outcome.UNKNOWN;
    }

    String reply() {
        return requireNonNull(reply);
    }

    @Nullable String error() {
        return error;
    }

    @Override
    public Set<Key> keys() {
        return keys.stream().map(key -> new Key(Ascii.bytes(key))).collect(Collectors.toCollection(LinkedHashSet::new));
    }

    @Override
    public void run(Keyspace copies, Map<Key, Long> versions, boolean isFull, Consumer<Boolean> done) {
        sawFullNode = isFull;
        if (hasFault) {
            throw new IllegalStateException("a fault of the test");
        }
        node.executor().execute(() -> {
            SlotLocks locks = new SlotLocks();
            copies.slots().forEach(locks::add);
            locks.lock();
            try {
                reply = body.apply(words -> execute(copies, words));
            } finally {
                locks.unlock();
            }
            done.accept(true);
        });
    }

    private String execute(Keyspace copies, String... words) {
        byte[][] command = Stream.of(words).map(Ascii::bytes).toArray(byte[][]::new);
        CommandSpec spec = requireNonNull(MemoryCluster.TABLE.named(command));
        ReplyWriter to = new ReplyWriter();
        Call call = new Call(
                node.databases,
                (effects, nowMs) -> {},
                new CommandStats(MemoryCluster.TABLE.size()).newShard(),
                new SplittableRandom(1),
                new KeyspaceEvents(new Broker(Relay.NONE)),
                true);
        call.begin(null, copies, to, MemoryCluster.NOW_MS);
        call.locked(null, copies.slots().get(0));
        call.command(spec, command);
        call.run(spec.body());
        return Ascii.string(to.toByteArray());
    }

    @Override
    public void ended(CommitLedger.@Nullable PendingCommits commits) {
        if (commits != null) {
            node.ledger.adopt(commits);
        }
        commitCount = node.ledger.size();
        condition = node.ledger.take();
    }

    @Override
    public void refused(String reason) {
        error = reason;
    }
}
