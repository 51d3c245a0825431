package dev.rondo.server.command;

import dev.rondo.server.encoding.Limits;
import dev.rondo.server.encoding.StringValue;
import dev.rondo.server.keyspace.Database;
import dev.rondo.server.keyspace.Databases;
import dev.rondo.server.keyspace.Keyspace;
import dev.rondo.server.keyspace.StoredKey;
import dev.rondo.server.request.BorrowedValue;
import dev.rondo.server.resp.ReplyWriter;
import java.util.Objects;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * The input of a command: the client, the arguments, the target of the reply, and the only time and randomness that the
 * command may use. Access to keys is in {@link Call}. Confined to the thread that runs the command.
 */
public abstract sealed class Invocation permits Call {
    private final Databases databases;
    private final CommandStats.Shard stats;
    private final RandomGenerator random;
    private final boolean cluster;

    private @Nullable Caller caller;
    private CommandSpec spec;
    private byte[][] arguments;
    private BorrowedValue borrowed = BorrowedValue.NONE;
    private ReplyWriter reply;
    private Keyspace keyspace;
    private int prefix; // the selected database if all share the keyspace; otherwise 0
    private long nowMs;
    private long expiryTimeMs;
    private boolean isTimeAgreed;
    private long micros; // 0 until first used
    private boolean applying;
    private boolean isFromSource;
    private @Nullable CommandGroup group; // the script or transaction that the commands belong to
    private @Nullable KeyReadRule anyKey;

    /** Decides whether a client may read keys that a request does not name. */
    @FunctionalInterface
    public interface KeyReadRule {
        boolean mayReadAnyKeyWith(Caller caller, int database, CommandSpec spec, byte[][] arguments);
    }

    @SuppressWarnings("NullAway.Init") // askedBy and command are called before each command
    Invocation(Databases databases, CommandStats.Shard stats, RandomGenerator random, boolean cluster) {
        this.databases = databases;
        this.stats = stats;
        this.random = random;
        this.cluster = cluster;
        this.keyspace = databases.get(0);
    }

    // ---- set by the code that runs commands ----

    /** Sets the rule for reading keys that a request does not name. */
    public void access(KeyReadRule rule) {
        anyKey = rule;
    }

    /**
     * Sets the source of the next commands.
     *
     * @param newCaller null if the commands are the replay of a primary's effects, or come from the node itself
     */
    void askedBy(
            @Nullable Caller newCaller, Keyspace newKeyspace, ReplyWriter newReply, long newNowMs, boolean isReplay) {
        caller = newCaller;
        borrowed = BorrowedValue.NONE;
        keyspace(newKeyspace);
        reply = newReply;
        nowMs = newNowMs;
        expiryTimeMs = isReplay ? newNowMs : databases.expiryTimeMs(newNowMs);
        isTimeAgreed = expiryTimeMs == newNowMs;
        if (newCaller != null && newCaller.options().isImportSource() && databases.isImporting()) {
            expiryTimeMs = 0;
        }
        micros = 0;
        applying = isReplay;
        isFromSource = false;
        group = null;
    }

    void sentBySource() {
        isFromSource = true;
        expiryTimeMs = nowMs;
        isTimeAgreed = true;
    }

    /** Declares that the next commands belong to a script, or to a transaction with scripts. */
    public void group(CommandGroup newGroup) {
        group = newGroup;
    }

    /** Sets the bytes of the argument that is null in the only command of this call. */
    public void borrow(BorrowedValue value) {
        borrowed = value;
    }

    /** Sets the next command. */
    void command(CommandSpec newSpec, byte[][] newArguments) {
        spec = newSpec;
        arguments = newArguments;
    }

    /** Sets the target for the reply of the next command. */
    public void reply(ReplyWriter newReply) {
        reply = newReply;
    }

    /** Sets the keyspace for the next command. If all databases share it, the command runs in that of the client. */
    public void keyspace(Keyspace newKeyspace) {
        keyspace = newKeyspace;
        prefix = caller != null && databases.isSharded() ? caller.options().database() : 0;
    }

    /** Sets the database for the next command, but not for the client. */
    public void use(int number) {
        if (databases.isSharded()) {
            prefix = number;
        } else if (keyspace.database() != number) {
            keyspace = databases.get(number);
        }
    }

    /** Runs a part of a command in another database. Its slots must be locked. */
    public <T> T inDatabase(int number, Supplier<T> part) {
        int before = database().number();
        use(number);
        try {
            return part.get();
        } finally {
            use(before);
        }
    }

    /** Rejects the command unless it may use the database. A replay may, because the primary has accepted it. */
    public int requireDatabase(int number) {
        if (number < 0 || number >= (applying ? databases.capacity() : databases.count())) {
            throw new CommandException("ERR DB index is out of range");
        }
        return number;
    }

    /** SELECT: sets the database for the next commands of the client, or of its script. */
    public void select(int number) {
        use(number);
        if (!isInScript()) {
            caller().options().database(number);
        }
    }

    // ---- request ----

    /** The client; null if the command does not come from a client, as in a replay. */
    public @Nullable Caller callerOrNull() {
        return caller;
    }

    /** The client of a command that only clients can send. */
    public Caller caller() {
        return Objects.requireNonNull(caller);
    }

    public CommandSpec spec() {
        return spec;
    }

    /** The command's name and arguments. */
    public byte[][] arguments() {
        return borrowed.fill(arguments);
    }

    /** As {@link #arguments}, but a {@link #borrowed} one is null, and is not copied. Effects may contain it so. */
    public byte[][] argumentsWithGap() {
        return arguments;
    }

    public BorrowedValue borrowed() {
        return borrowed;
    }

    public int argumentLength(int index) {
        return borrowed.lengthOf(arguments[index]);
    }

    /** An argument as the {@linkplain StringValue value} for one key. */
    public Object valueToStore(int index) {
        byte[] argument = arguments[index];
        return argument == null ? borrowed.moveToKey() : StringValue.of(argument);
    }

    public int count() {
        return arguments.length;
    }

    /** Refuses a wrong number of arguments, for a rule that the arity of the command can't express. */
    public void requireArity(boolean isRight) {
        if (!isRight) {
            throw CommandException.wrongArity(spec().fullName());
        }
    }

    public byte[] argument(int index) {
        byte[] argument = arguments[index];
        return argument == null ? arguments()[index] : argument;
    }

    public long longArgument(int index) {
        return Arguments.toLong(argument(index));
    }

    public ReplyWriter reply() {
        return reply;
    }

    // ---- environment ----

    /** The Unix time of the command in milliseconds. Replays use the same time. */
    public long nowMs() {
        return nowMs;
    }

    /** The time to compare with expiries. See {@link Databases#expiryTimeMs}. */
    public long expiryTimeMs() {
        return expiryTimeMs;
    }

    /**
     * The time from which to compute a deadline or a time to live.
     *
     * @throws CommandException if the cluster has not agreed on the time
     */
    public long agreedNowMs() {
        requireAgreedTime();
        return nowMs;
    }

    /** Refuses the command if the cluster has not agreed on the time. */
    public void requireAgreedTime() {
        if (!isTimeAgreed) {
            throw new CommandException(
                    "ERR The nodes do not agree on the time yet. Correct their clocks, or start the missing nodes");
        }
    }

    /** Unix time in microseconds, the same for all commands of a transaction or script. */
    public long nowMicros(Clock clock) {
        requireAgreedTime(); // scripts compute deadlines from it
        if (micros == 0) {
            micros = clock.nowMicros();
        }
        return micros;
    }

    /**
     * The time to compare with the expiry of hash fields. In a replay no field counts as expired, because the primary
     * decides what expires.
     */
    public long fieldTimeMs() {
        return mustObey() ? Long.MIN_VALUE : expiryTimeMs;
    }

    /**
     * Whether a key with this expiry must be deleted at once. False in a replay, because the primary decides what
     * expires.
     */
    public boolean isPast(long expireAtMs) {
        return !applying && expireAtMs <= expiryTimeMs;
    }

    public RandomGenerator random() {
        return random;
    }

    public CommandStats.Shard stats() {
        return stats;
    }

    /** Whether effects of a primary are being replayed. */
    public boolean isApplying() {
        return applying;
    }

    /** Whether another server has already run the command: in a replay, or as the source of REPLICAOF. */
    public boolean mustObey() {
        return applying || isFromSource;
    }

    /**
     * Whether the request has keys in several slots of a cluster. It then sees only copies of the keys that it names.
     */
    public boolean isOnCopies() {
        return keyspace != databases.get(keyspace.database());
    }

    /** Whether the node is part of a cluster. */
    public boolean isCluster() {
        return cluster;
    }

    /** Maximum sizes up to which collections use their compact encodings. */
    public Limits limits() {
        return databases.limits();
    }

    public Databases databases() {
        return databases;
    }

    /** The slots that have the selected {@link #database}. They may have the keys of other databases too. */
    public Keyspace keyspace() {
        return keyspace;
    }

    public Database database() {
        return new Database(keyspace, keyspace.database() + prefix);
    }

    int prefix() {
        return prefix;
    }

    /** The {@link StoredKey} for a name in the selected database. */
    public byte[] stored(byte[] name) {
        return StoredKey.of(prefix, name);
    }

    /** The script, or the transaction with scripts, that the command belongs to; null if there is none. */
    public @Nullable CommandGroup group() {
        return group;
    }

    /** Whether the command belongs to a script. */
    public boolean isInScript() {
        return group != null && group.isInScript();
    }

    /** Whether the command belongs to a transaction or a script. */
    boolean isInGroup() {
        return isFromSource || group != null || caller != null && caller.isInTransaction();
    }

    /** Whether the command may block its client. False without a client, in a transaction and in a script. */
    public boolean mayWait() {
        return caller != null && !isInGroup();
    }

    /**
     * Whether the client may read keys that its request does not name. Always true without a client, as in a replay.
     */
    public boolean mayReadAnyKey() {
        return caller == null
                || anyKey != null && anyKey.mayReadAnyKeyWith(caller, database().number(), spec, arguments());
    }
}
