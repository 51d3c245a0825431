package dev.rondo.server.cli.transfer;

import static java.util.Objects.requireNonNull;

import dev.rondo.server.bootstrap.AllTypes;
import dev.rondo.server.command.CommandTable;
import dev.rondo.server.commit.CommitMode;
import dev.rondo.server.commit.Effects;
import dev.rondo.server.keyspace.KeySlot;
import dev.rondo.server.psync.SourceCommand;
import dev.rondo.server.psync.StagedRestore;
import dev.rondo.server.psync.UnfollowableException;
import dev.rondo.server.rdb.DumpPayload;
import dev.rondo.server.rdb.RdbFormatException;
import dev.rondo.server.resp.Ascii;
import java.io.UncheckedIOException;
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
import redis.clients.jedis.exceptions.JedisConnectionException;
import redis.clients.jedis.exceptions.JedisDataException;
import redis.clients.jedis.exceptions.JedisException;
import redis.clients.jedis.exceptions.JedisRedirectionException;
import redis.clients.jedis.util.IOUtils;

/**
 * Runs commands on the target, each exactly once, and those of a slot in their order. It sends a batch as one
 * transaction for each slot, or as a single transaction if the target has no shards. A transaction that was refused
 * has not run, so it is sent again. For one thread.
 *
 * <p>Each transaction also increments a counter in its slot. The counter tells whether a transaction without a reply
 * has run, and whether a failover has lost earlier ones.
 */
final class TargetWriter implements AutoCloseable {
    private static final int MAX_BATCH_COMMANDS = 1000;
    private static final int MAX_BATCH_BYTES = 1 << 20;
    static final long MAX_RETRY_NS = TimeUnit.SECONDS.toNanos(60);
    static final long PAUSE_NS = TimeUnit.MILLISECONDS.toNanos(100);
    private static final Pattern REFUSAL = Pattern.compile(
            "(EXECABORT .*: )?(TRYAGAIN|CLUSTERDOWN|LOADING|NOREPLICAS) .*|NOQUORUM .*" + CommitMode.NOTHING_CHANGED);

    /** The source passes these commands on although they fail there too, or although it has forgotten a message. */
    private static final Pattern EXPECTED_ERROR =
            Pattern.compile("ERR IID already exists.*|ERR non scaling filter is full");

    /** The commands of a batch for one slot. */
    private static final class Transaction {
        final List<SourceCommand> commands = new ArrayList<>();
        boolean isCounted;
        boolean isInDoubt;
        List<?> results = List.of();

        /** The run ID of the process that got the transaction and has not answered. */
        @Nullable String unansweredBy;
    }

    private final Remote target;
    private final CommandTable commands;
    private final boolean isCluster;
    private final boolean isSharded;
    private final boolean takesPieces;
    private final ScratchKeys scratchKeys = new ScratchKeys();
    private final Map<Integer, Long> counts = new HashMap<>(); // the transactions that have run, by slot
    private final Map<HostAndPort, String> runIds = new HashMap<>(); // of the connections
    private final Map<HostAndPort, Connection> connections = new HashMap<>();
    private final Map<Integer, HostAndPort> owners = new HashMap<>(); // from MOVED
    private final Deque<HostAndPort> nodes = new ArrayDeque<>(); // the first one is asked for the other slots
    private final Map<Integer, Transaction> batch = new HashMap<>(); // by slot
    private boolean mayLackKeys;
    private int batchCommands;
    private long batchBytes;
    private String lastRefusal = "";

    TargetWriter(Remote target, CommandTable commands) {
        this.target = target;
        this.commands = commands;
        this.isCluster = target.isCluster();
        this.isSharded = isCluster || isGateway(target);
        this.takesPieces = target.isRondo();
        nodes.add(target.address());
        target.primaries().values().forEach(this::noteNode);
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

    /** Accepts that RENAME finds no key, because the import leaves some keys out. */
    void allowMissingKeys() {
        mayLackKeys = true;
    }

    private void noteNode(HostAndPort node) {
        if (!nodes.contains(node)) {
            nodes.addLast(node);
        }
    }

    /** Whether a failover or restart of the target can cause this failure. */
    static boolean isTemporary(JedisException failure) {
        return failure instanceof JedisConnectionException
                || failure.getCause() instanceof JedisConnectionException // from the client of a cluster
                || REFUSAL.matcher(Remote.reason(failure)).matches();
    }

    /**
     * A node of the target that answers. The one that the user has named may be gone.
     *
     * @throws JedisConnectionException if there is none
     */
    Remote liveNode() {
        for (int left = 2 * nodes.size(); left > 0; left--) { // the first attempt may have an old connection
            HostAndPort node = nodes.getFirst();
            if (connect(node) != null) {
                return target.at(node);
            }
        }
        throw new JedisConnectionException("the target does not answer: " + lastRefusal);
    }

    /** Adds a command to the batch. For a sharded target, its keys must have one slot. */
    void add(SourceCommand command) {
        queue(command).isCounted = true;
    }

    /** Adds a command that does no harm if it runs twice, or late. It needs no counter. */
    void addIdempotent(SourceCommand command) {
        queue(command);
    }

    /**
     * Returns the commands to add in place of one. If it is a {@link SourceCommand#restore} of a large value, the batch
     * and the pieces of the value are sent first.
     */
    List<SourceCommand> stageIfLarge(SourceCommand command) throws UnfollowableException {
        if (!takesPieces
                || !command.name().equals("RESTORE")
                || command.argument(3).length <= StagedRestore.MAX_WHOLE_BYTES) {
            return List.of(command);
        }
        flush(); // it may use the same staging key
        StagedRestore staged = new StagedRestore("import", command.database(), command.argument(1), request -> {
            add(request);
            try {
                flush();
            } catch (UnfollowableException e) {
                throw new UncheckedIOException(e);
            }
        });
        try {
            staged.stage(DumpPayload.parse(command.argument(3), AllTypes.TYPES));
        } catch (RdbFormatException | UncheckedIOException e) {
            throw new UnfollowableException("the key '" + Ascii.string(command.argument(1)) + "': " + Remote.reason(e));
        }
        return List.of(staged.restore(Ascii.toLong(command.argument(2)), true), staged.cleanUp());
    }

    private Transaction queue(SourceCommand command) {
        Transaction transaction = transactionOf(slotOf(command));
        transaction.commands.add(command);
        batchCommands++;
        batchBytes += Effects.sizeBytes(command.arguments());
        return transaction;
    }

    private int slotOf(SourceCommand command) {
        return isSharded ? KeySlot.of(commands.keysOf(command.arguments())[0]) : 0;
    }

    private Transaction transactionOf(int slot) {
        return batch.computeIfAbsent(slot, any -> new Transaction());
    }

    private byte[] counterOf(int slot) {
        return scratchKeys.inSlot(slot, "count");
    }

    /** Whether the key is a counter of this writer. */
    boolean isCounter(byte[] key) {
        return Arrays.equals(key, counterOf(KeySlot.of(key)));
    }

    /** Adds a SWAPDB for a target without shards. The counter stays in database 0. */
    void addSwap(int one, int other) {
        add(SourceCommand.of(0, "SWAPDB", Ascii.decimal(one), Ascii.decimal(other)));
        if ((one == 0) != (other == 0)) {
            add(SourceCommand.of(Math.max(one, other), "MOVE", counterOf(0), Ascii.decimal(0)));
        }
    }

    /** Runs the batch and then a command that changes nothing. Returns its reply. */
    @Nullable Object read(SourceCommand command) throws UnfollowableException {
        return readAll(List.of(command)).get(0);
    }

    /** Like {@link #read}, for commands of one slot and database. They travel with the batch, to save round trips. */
    List<?> readAll(List<SourceCommand> reads) throws UnfollowableException {
        List<?> results = List.of();
        while (results.isEmpty()) { // the replies can be lost
            reads.forEach(this::add);
            Transaction transaction = transactionOf(slotOf(reads.get(0)));
            flush();
            results = transaction.results;
        }
        return results.subList(results.size() - reads.size(), results.size());
    }

    /** Checks that the target still has all transactions. */
    void checkCounters() throws UnfollowableException {
        for (int slot : List.copyOf(counts.keySet())) {
            transactionOf(slot).isCounted = true;
            batchCommands++;
            flushIfFull();
        }
        flush();
    }

    /** Drops what a failure has left in the batch, and deletes the counters. Only idempotent commands may follow. */
    void removeCounters() throws UnfollowableException {
        batch.clear();
        for (int slot : counts.keySet()) {
            addIdempotent(SourceCommand.of(0, "DEL", counterOf(slot)));
            flushIfFull();
        }
        flush();
        counts.clear();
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
        String runId = requireNonNull(runIds.get(node));
        List<List<Object>> replies;
        try {
            if (!isSharded) {
                connection.select(0);
                connection.sendCommand(Protocol.Command.WATCH, counterOf(0));
                connection.getOne(); // before the transaction is sent: see isFenced
            }
            List<Integer> sizes = slots.stream()
                    .map(slot -> send(connection, requestOf(slot)))
                    .toList();
            // A node that dies half way may not have replicated what it has answered. So all stay in doubt then.
            replies = sizes.stream().map(connection::getMany).toList();
        } catch (JedisException e) {
            disconnect(node, e);
            slots.forEach(slot -> markInDoubt(transactionOf(slot), runId));
            return;
        }
        for (int i = 0; i < slots.size(); i++) {
            settle(slots.get(i), replies.get(i), runId);
        }
    }

    private static void markInDoubt(Transaction transaction, @Nullable String unansweredBy) {
        if (transaction.isCounted && !transaction.isInDoubt) {
            transaction.isInDoubt = true;
            transaction.unansweredBy = unansweredBy;
        }
    }

    /** In doubt, only asks for the counter. That is a write, so that it is committed after all earlier ones. */
    private List<SourceCommand> requestOf(int slot) {
        Transaction transaction = transactionOf(slot);
        List<SourceCommand> request = new ArrayList<>();
        if (transaction.isCounted) {
            counts.putIfAbsent(slot, 0L);
            request.add(SourceCommand.of(0, "INCRBY", counterOf(slot), Ascii.decimal(transaction.isInDoubt ? 0 : 1)));
        }
        if (!transaction.isInDoubt) {
            request.addAll(transaction.commands);
        }
        return request;
    }

    /** Returns a connection that has just answered; null if the node is away. */
    private @Nullable Connection connect(HostAndPort node) {
        try {
            Connection connection =
                    connections.computeIfAbsent(node, any -> target.at(node).connection());
            connection.ping();
            runIds.computeIfAbsent(node, any -> runIdOf(connection));
            return connection;
        } catch (JedisException e) {
            disconnect(node, e);
            return null;
        }
    }

    private static String runIdOf(Connection connection) {
        connection.sendCommand(Protocol.Command.INFO, "server");
        return connection
                .getBulkReply()
                .lines()
                .filter(line -> line.startsWith("run_id:"))
                .findAny()
                .orElse("");
    }

    private void disconnect(HostAndPort node, JedisException reason) {
        lastRefusal = node + ": " + Remote.reason(reason);
        IOUtils.closeQuietly(connections.remove(node));
        runIds.remove(node);
        owners.values().removeIf(node::equals);
        nodes.remove(node);
        nodes.addLast(node);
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
    private void settle(int slot, List<Object> replies, String runId) throws UnfollowableException {
        if (replies.getLast() instanceof List<?> results) {
            checkResults(requestOf(slot), results);
            if (transactionOf(slot).isCounted) {
                settleCounted(slot, results, runId);
            } else {
                batch.remove(slot);
            }
            return;
        }
        JedisDataException error = firstError(replies);
        if (error == null) { // WATCH has stopped it
            return;
        }
        lastRefusal = String.valueOf(error.getMessage());
        boolean hasBegun = !(replies.get(0) instanceof JedisDataException); // without MULTI, commands run one by one
        if (error instanceof JedisRedirectionException moved) {
            owners.put(slot, moved.getTargetNode());
            noteNode(moved.getTargetNode());
        } else if (hasBegun && lastRefusal.contains(CommitMode.MAY_OR_MAY_NOT)) {
            markInDoubt(transactionOf(slot), null);
        } else if (!hasBegun || !REFUSAL.matcher(lastRefusal).matches()) {
            throw new UnfollowableException("the target answers: " + lastRefusal);
        }
    }

    private void checkResults(List<SourceCommand> request, List<?> results) throws UnfollowableException {
        int at = 0;
        int selected = -1;
        for (SourceCommand command : request) {
            if (command.database() != selected) {
                selected = command.database();
                checkResult("SELECT", results.get(at++));
            }
            checkResult(command.name(), results.get(at++));
        }
    }

    private void checkResult(String command, @Nullable Object result) throws UnfollowableException {
        if (result instanceof JedisDataException error) {
            String message = String.valueOf(error.getMessage());
            boolean isOfSkippedKey = mayLackKeys && command.startsWith("RENAME") && message.equals("ERR no such key");
            if (!isOfSkippedKey && !EXPECTED_ERROR.matcher(message).matches()) {
                throw new UnfollowableException("the source's " + command + " fails on the target: " + message);
            }
        }
    }

    private void settleCounted(int slot, List<?> results, String runId) throws UnfollowableException {
        Transaction transaction = transactionOf(slot);
        long before = requireNonNull(counts.get(slot));
        long count = (Long) results.get(1); // after SELECT
        if (count == before + 1) {
            counts.put(slot, count);
            transaction.results = transaction.isInDoubt ? List.of() : results;
            batch.remove(slot);
        } else if (count != before || !transaction.isInDoubt) {
            throw new UnfollowableException("the target has lost writes of the import, for example in a failover");
        } else if (isFenced(transaction, runId)) {
            transaction.isInDoubt = false;
        } else {
            throw new UnfollowableException("the target may still run writes of a lost connection: " + lastRefusal);
        }
    }

    /**
     * Whether a transaction that has not run can't run later, from the buffers of a lost connection. Without shards,
     * asking for the counter has broken its WATCH. With shards, WATCH would cost a round trip for each slot. So another
     * process must serve the slot now, and a gateway does not tell that.
     */
    private boolean isFenced(Transaction transaction, String runId) {
        return !isSharded || transaction.unansweredBy == null || (isCluster && !runId.equals(transaction.unansweredBy));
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
