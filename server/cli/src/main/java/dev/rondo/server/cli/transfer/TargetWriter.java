package dev.rondo.server.cli.transfer;

import static java.util.Objects.requireNonNull;

import dev.rondo.server.command.CommandTable;
import dev.rondo.server.commit.CommitMode;
import dev.rondo.server.commit.Effects;
import dev.rondo.server.keyspace.KeySlot;
import dev.rondo.server.psync.SourceCommand;
import dev.rondo.server.psync.UnfollowableException;
import dev.rondo.server.resp.Ascii;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import redis.clients.jedis.Connection;
import redis.clients.jedis.HostAndPort;
import redis.clients.jedis.Protocol;
import redis.clients.jedis.RedisClient;
import redis.clients.jedis.exceptions.JedisDataException;
import redis.clients.jedis.exceptions.JedisException;
import redis.clients.jedis.exceptions.JedisRedirectionException;
import redis.clients.jedis.util.IOUtils;

/**
 * Runs commands on the target, each exactly once, and those of a slot in their order. It sends a batch as one
 * transaction for each slot, or as a single transaction if the target has no shards. A transaction that was refused
 * has not run, so it is sent again. An open outcome ends the import, since INCR must not run twice. For one thread.
 */
final class TargetWriter implements AutoCloseable {
    private static final int MAX_BATCH_COMMANDS = 1000;
    private static final int MAX_BATCH_BYTES = 1 << 20;
    private static final long MAX_RETRY_NS = TimeUnit.SECONDS.toNanos(60);
    private static final long PAUSE_NS = TimeUnit.MILLISECONDS.toNanos(100);
    private static final Pattern REFUSAL =
            Pattern.compile("(EXECABORT .*: )?(TRYAGAIN|CLUSTERDOWN|LOADING|NOREPLICAS) .*");

    private final Remote target;
    private final CommandTable commands;
    private final boolean isSharded;
    private final Map<HostAndPort, Connection> connections = new HashMap<>();
    private final Map<Integer, HostAndPort> owners = new HashMap<>(); // from MOVED
    private final Deque<HostAndPort> nodes = new ArrayDeque<>(); // the first one is asked for the other slots
    private final Map<Integer, List<SourceCommand>> batch = new HashMap<>(); // by slot
    private int batchCommands;
    private long batchBytes;
    private String lastRefusal = "";
    private @Nullable Object lastReply;

    TargetWriter(Remote target, CommandTable commands) {
        this.target = target;
        this.commands = commands;
        this.isSharded = target.isCluster() || isGateway(target);
        nodes.add(target.address());
    }

    private static boolean isGateway(Remote target) {
        try (RedisClient client = target.server(0)) {
            client.sinter("{a}rondo-import", "{b}rondo-import");
            return false;
        } catch (JedisDataException e) {
            return Remote.reason(e).startsWith("CROSSSLOT");
        }
    }

    boolean isSharded() {
        return isSharded;
    }

    /** Adds a command to the batch. For a sharded target, its keys must have one slot. */
    void add(SourceCommand command) {
        int slot = isSharded ? KeySlot.of(commands.keysOf(command.arguments())[0]) : 0;
        batch.computeIfAbsent(slot, any -> new ArrayList<>()).add(command);
        batchCommands++;
        batchBytes += Effects.sizeBytes(command.arguments());
    }

    /** Runs the batch and then a command. Returns its reply. */
    @Nullable Object call(SourceCommand command) throws UnfollowableException {
        flush();
        add(command);
        flush();
        return lastReply;
    }

    /** Must be called between the transactions of the source. */
    void flushIfFull() throws UnfollowableException {
        if (batchCommands >= MAX_BATCH_COMMANDS || batchBytes >= MAX_BATCH_BYTES) {
            flush();
        }
    }

    void flush() throws UnfollowableException {
        long startNs = System.nanoTime();
        for (int attempt = 0; !batch.isEmpty(); attempt++) {
            if (attempt > 1) { // the first repetition follows redirections
                if (System.nanoTime() - startNs > MAX_RETRY_NS) {
                    throw new UnfollowableException("the target takes no writes: " + lastRefusal);
                }
                LockSupport.parkNanos(PAUSE_NS);
            }
            Map<HostAndPort, List<Integer>> byNode = batch.keySet().stream()
                    .collect(Collectors.groupingBy(slot -> owners.getOrDefault(slot, nodes.getFirst())));
            for (Map.Entry<HostAndPort, List<Integer>> each : byNode.entrySet()) {
                run(each.getKey(), each.getValue());
            }
        }
        batchCommands = 0;
        batchBytes = 0;
    }

    private void run(HostAndPort node, List<Integer> slots) throws UnfollowableException {
        Connection connection = connect(node);
        if (connection == null) {
            return;
        }
        try {
            int[] counts = slots.stream()
                    .mapToInt(slot -> send(connection, requireNonNull(batch.get(slot))))
                    .toArray();
            for (int i = 0; i < counts.length; i++) {
                settle(slots.get(i), connection.getMany(counts[i]));
            }
        } catch (JedisException e) {
            throw new UnfollowableException(
                    "the target " + node + " may or may not have the last writes: " + Remote.reason(e));
        }
    }

    /** Returns a connection that has just answered; null if the node is away. Nothing is in doubt at this point. */
    private @Nullable Connection connect(HostAndPort node) {
        try {
            Connection connection =
                    connections.computeIfAbsent(node, any -> target.at(node).connection());
            connection.ping();
            return connection;
        } catch (JedisException e) {
            lastRefusal = node + ": " + Remote.reason(e);
            IOUtils.closeQuietly(connections.remove(node));
            owners.values().removeIf(node::equals);
            nodes.remove(node);
            nodes.addLast(node);
            return null;
        }
    }

    /** Sends a transaction, and returns the number of its replies. */
    private static int send(Connection connection, List<SourceCommand> transaction) {
        int replies = transaction.size() + 2;
        int selected = -1;
        connection.sendCommand(Protocol.Command.MULTI);
        for (SourceCommand command : transaction) {
            if (command.database() != selected) {
                selected = command.database();
                connection.sendCommand(Protocol.Command.SELECT, Ascii.decimal(selected));
                replies++;
            }
            byte[][] arguments = command.arguments();
            connection.sendCommand(() -> arguments[0], Arrays.copyOfRange(arguments, 1, arguments.length));
        }
        connection.sendCommand(Protocol.Command.EXEC);
        return replies;
    }

    /** Removes the transaction from the batch if it has run. */
    private void settle(int slot, List<Object> replies) throws UnfollowableException {
        if (replies.get(replies.size() - 1) instanceof List<?> results) {
            JedisDataException error = firstError(results);
            if (error != null) {
                throw new UnfollowableException("a command of the source fails on the target: " + error.getMessage());
            }
            lastReply = results.get(results.size() - 1);
            batch.remove(slot);
            return;
        }
        JedisDataException error = requireNonNull(firstError(replies));
        lastRefusal = String.valueOf(error.getMessage());
        if (error instanceof JedisRedirectionException moved) {
            owners.put(slot, moved.getTargetNode());
            if (!nodes.contains(moved.getTargetNode())) {
                nodes.addLast(moved.getTargetNode());
            }
        } else if (replies.get(0) instanceof JedisDataException // without MULTI, later commands may have run
                || !REFUSAL.matcher(lastRefusal).matches()
                || lastRefusal.contains(CommitMode.MAY_OR_MAY_NOT)) {
            throw new UnfollowableException("the target answers: " + lastRefusal);
        }
    }

    private static @Nullable JedisDataException firstError(List<?> replies) {
        for (Object reply : replies) {
            if (reply instanceof JedisDataException error) {
                return error;
            }
        }
        return null;
    }

    @Override
    public void close() {
        connections.values().forEach(IOUtils::closeQuietly);
    }
}
