package dev.rondo.server.command;

import dev.rondo.server.keyspace.KeySlot;
import dev.rondo.server.keyspace.Keyspace;
import dev.rondo.server.keyspace.Slot;
import dev.rondo.server.keyspace.StoredKey;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import java.util.function.IntPredicate;
import java.util.function.Predicate;
import java.util.function.ToIntFunction;
import org.jspecify.annotations.Nullable;

/**
 * The declaration of one command or subcommand: everything that the gates, the gateway, COMMAND and the ACL need to
 * know, and the method that runs the command. Immutable once it is in the {@link CommandTable}.
 */
public final class CommandSpec {
    /** The method that runs a command. It reads the arguments from the call and writes one reply. */
    @FunctionalInterface
    public interface Body {
        void run(Call call);
    }

    /** The threads that run a command. */
    public enum RunsOn {
        /** The event loop of the client that sends it. */
        EVENT_LOOP,
        /** The threads for scripts. */
        SCRIPTS,
        /** The thread that holds the function libraries. It also runs scripts. */
        FUNCTIONS
    }

    /** The part that a command has in the protocol of transactions. */
    public enum TransactionRole {
        NONE,
        MULTI,
        EXEC,
        DISCARD,
        WATCH,
        UNWATCH,
        /** Ends the transaction and the watches, in any state. */
        RESET
    }

    /** How a command names its script. */
    public enum ScriptArgument {
        NONE,
        /** The first argument is the source of the script to run. */
        SOURCE,
        /** The first argument is the digest of the script to run. */
        DIGEST,
        /** The first argument is the name of the function to run. */
        FUNCTION,
        /** The second argument is the source of a script that is only compiled. */
        SOURCE_TO_LOAD
    }

    private final String name;
    private final String fullName;
    private final int arity;
    private long flags;
    private final Set<Category> categories = EnumSet.noneOf(Category.class);
    private final List<KeySpec> keySpecs = new ArrayList<>(1);
    private @Nullable Function<byte[][], int @Nullable []> keyFinder;
    private @Nullable Function<byte[][], List<String>> keyFlags;
    private ChannelUse channelUse = ChannelUse.NONE;
    private final List<String> tips = new ArrayList<>(0);
    private final Map<String, CommandSpec> subcommands = new LinkedHashMap<>(0);
    private boolean wholeKeyspace;
    private boolean hasSingleKey;
    private int storedArgument;
    private int argumentsWithSingleKey; // for a command with a list of keys, such as MGET; otherwise 0
    private @Nullable ToIntFunction<byte[][]> otherDatabase;
    private Predicate<byte[][]> maySplit = arguments -> true;
    private Predicate<byte[][]> readsUnnamedKeys = arguments -> false;
    private int[] databaseArguments = {};
    private boolean runsInTransactionState;
    private RunsOn runsOn = RunsOn.EVENT_LOOP;
    private TransactionRole transactionRole = TransactionRole.NONE;
    private ScriptArgument scriptArgument = ScriptArgument.NONE;
    private Redaction redaction = arguments -> arguments;
    private @Nullable Routing routing;
    private Predicate<byte[][]> clusterWide = arguments -> false;
    private Function<byte[][], byte @Nullable []> keyPattern = arguments -> null;
    private @Nullable BlockTimeout blockTimeout;
    private @Nullable Body aofReplay;
    private @Nullable Portability portability;
    private @Nullable CrossSlotWrite crossSlotWrite;
    private int slotArgument; // 0 if there is none
    private @Nullable RedisModule module;
    private int id = -1;
    private @Nullable SlotUse slotUse;
    private Body body = call -> {
        throw new IllegalStateException("no body");
    };

    private CommandSpec(String name, String fullName, int arity) {
        this.name = name;
        this.fullName = fullName;
        this.arity = arity;
    }

    /**
     * Starts a declaration.
     *
     * @param name the name in lower case
     * @param arity the number of arguments, including the name; a negative number is a minimum
     */
    public static CommandSpec command(String name, int arity) {
        return new CommandSpec(name, name, arity);
    }

    /** Starts the declaration of a subcommand. Its arity includes the name of the container. */
    public static CommandSpec subcommand(String container, String name, int arity) {
        return new CommandSpec(name, container + "|" + name, arity);
    }

    public CommandSpec flags(Flag... some) {
        for (Flag flag : some) {
            flags |= flag.bit;
        }
        return this;
    }

    public CommandSpec acl(Category... some) {
        categories.addAll(List.of(some));
        return this;
    }

    /**
     * Adds every {@code step}th argument from {@code first} to {@code last} as a key. A negative {@code last} counts
     * from the end.
     */
    public CommandSpec keys(int first, int last, int step, String... keyFlags) {
        keySpecs.add(KeySpec.range(first, last, step, keyFlags));
        return this;
    }

    /** Adds keys that follow their number. The number is the argument {@code countAt}. */
    public CommandSpec countedKeys(int countAt, String... keyFlags) {
        keySpecs.add(KeySpec.counted(countAt, 1, keyFlags));
        return this;
    }

    /** Like {@link #countedKeys}, with a value after each key. */
    public CommandSpec countedPairs(int countAt, String... keyFlags) {
        keySpecs.add(KeySpec.counted(countAt, 2, keyFlags));
        return this;
    }

    /** Tells which requests of a {@code multi_shard} command may be split by slot. By default, all may. */
    public CommandSpec splitsIf(Predicate<byte[][]> condition) {
        maySplit = condition;
        return this;
    }

    /** Adds a key that follows an optional keyword. The keyword is the argument {@code from} or a later one. */
    public CommandSpec keyBehind(String keyword, int from, String... keyFlags) {
        keySpecs.add(KeySpec.behind(keyword, from, keyFlags));
        return this;
    }

    /**
     * Adds all arguments after an optional keyword as keys. The search for the keyword starts at argument {@code from},
     * counted from the end if negative, and goes backwards.
     */
    public CommandSpec keysBehind(String keyword, int from, String... keyFlags) {
        keySpecs.add(KeySpec.rangeBehind(keyword, from, keyFlags));
        return this;
    }

    /**
     * Adds the first half of the arguments after a keyword as keys. The keyword is the argument {@code from} or a later
     * one.
     */
    public CommandSpec firstHalfBehind(String keyword, int from, String... keyFlags) {
        keySpecs.add(KeySpec.halfBehind(keyword, from, keyFlags));
        return this;
    }

    /** Adds keys at positions that no rule describes. {@link #keyFinder} finds them, if that is possible. */
    public CommandSpec unknownKeys(String... keyFlags) {
        keySpecs.add(KeySpec.unknown(keyFlags));
        return this;
    }

    /**
     * Sets the function that finds the keys if no {@link KeySpec} can describe their positions. It returns the
     * indexes of the keys, or null for malformed arguments.
     */
    public CommandSpec keyFinder(Function<byte[][], int @Nullable []> finder) {
        keyFinder = finder;
        return this;
    }

    /** Sets the function that derives the key flags from the arguments (key specs with "variable_flags"). */
    public CommandSpec keyFlags(Function<byte[][], List<String>> finder) {
        keyFlags = finder;
        return this;
    }

    /**
     * Declares the argument that the command stores in its only key. It may then be a borrowed value, and the
     * command should use {@link Invocation#valueToStore}.
     */
    public CommandSpec stores(int index) {
        storedArgument = index;
        return this;
    }

    /** The index that was passed to {@link #stores}; 0 if the command stores no argument. */
    public int storedArgument() {
        return storedArgument;
    }

    /** Sets how the command uses the channels among its arguments. */
    public CommandSpec channels(ChannelUse use) {
        channelUse = use;
        return this;
    }

    /** Adds command tips, as in COMMAND INFO ("request_policy:all_shards", ...). */
    public CommandSpec tips(String... some) {
        tips.addAll(List.of(some));
        return this;
    }

    /**
     * Declares where the gateway runs the command. This is necessary if the command has neither keys nor a
     * request_policy tip, or if the gateway must not follow the tip.
     */
    public CommandSpec routing(Routing newRouting) {
        routing = newRouting;
        return this;
    }

    /** For a command that goes to all nodes: names the requests that concern only the state of the cluster. */
    public CommandSpec clusterWideIf(Predicate<byte[][]> condition) {
        clusterWide = condition;
        return this;
    }

    /** For a command on the whole keyspace: sets the function that finds its pattern, or returns null. */
    public CommandSpec keyPattern(Function<byte[][], byte @Nullable []> finder) {
        keyPattern = finder;
        return this;
    }

    /** Declares that the command can wait for keys, and where its timeout is. */
    public CommandSpec blocks(BlockTimeout timeout) {
        blockTimeout = timeout;
        return flags(Flag.BLOCKING);
    }

    /** Declares which arguments can be secrets. */
    public CommandSpec redacts(Redaction secrets) {
        redaction = secrets;
        return this;
    }

    public CommandSpec transactionRole(TransactionRole role) {
        transactionRole = role;
        return this;
    }

    public CommandSpec scriptArgument(ScriptArgument argument) {
        scriptArgument = argument;
        return this;
    }

    /**
     * Sets the method that replays a write without keys from the AOF. It runs without a client and without locks, and
     * needs no reply. A {@link CommandException} ends the load.
     */
    public CommandSpec aofReplay(Body replay) {
        aofReplay = replay;
        return this;
    }

    /** Declares which servers can run the command as an effect. By default all can; for a module, only Redis 8. */
    public CommandSpec portability(Portability servers) {
        portability = servers;
        return this;
    }

    /** For a write with several keys: declares how an import repeats it if the keys are in several slots. */
    public CommandSpec crossSlotWrite(CrossSlotWrite steps) {
        crossSlotWrite = steps;
        return this;
    }

    /**
     * Declares that the command visits all slots. It locks them one by one. A transaction with this command locks all
     * slots together.
     */
    public CommandSpec wholeKeyspace() {
        wholeKeyspace = true;
        return this;
    }

    /** Like {@link #wholeKeyspace}, for a command that covers one slot. The argument at this index names it. */
    public CommandSpec wholeSlot(int argumentIndex) {
        slotArgument = argumentIndex;
        return wholeKeyspace();
    }

    /**
     * Declares that the command can also use its keys in another database. {@code numberFinder} returns the number of
     * that database. The number is negative or out of range if there is none.
     */
    public CommandSpec otherDatabase(ToIntFunction<byte[][]> numberFinder) {
        otherDatabase = numberFinder;
        return this;
    }

    /**
     * Sets the condition under which the command uses keys that it knows only after it has read data. On a server
     * without a cluster, every slot of the database is then locked. In a cluster, the command must not use such keys.
     */
    public CommandSpec readsUnnamedKeys(Predicate<byte[][]> when) {
        readsUnnamedKeys = when;
        return this;
    }

    /** Declares which arguments are numbers of databases. The command locks the slots of these databases. */
    public CommandSpec databases(int... argumentIndexes) {
        databaseArguments = argumentIndexes.clone();
        return this;
    }

    /** Declares that the command runs at once inside MULTI and is not queued. */
    public CommandSpec notQueued() {
        runsInTransactionState = true;
        return this;
    }

    /**
     * Sets the threads for a command that runs code of its client. Such code would block an event loop for too long.
     */
    public CommandSpec on(RunsOn thread) {
        runsOn = thread;
        return this;
    }

    public CommandSpec subcommands(CommandSpec... some) {
        for (CommandSpec sub : some) {
            subcommands.put(sub.name, sub);
        }
        return this;
    }

    /**
     * Sets the method that runs the command, and ends the declaration.
     *
     * @throws IllegalArgumentException if the declaration does not tell the gateway how to route the command
     */
    public CommandSpec runs(Body newBody) {
        if (is(Flag.BLOCKING) && hasKeys() && blockTimeout == null) {
            throw new IllegalArgumentException("The command " + fullName + " must declare its timeout with blocks()");
        }
        if (routing == null) {
            routing = Routing.impliedBy(this);
        }
        routing.checkFits(this);
        body = newBody;
        if (keyFinder == null && otherDatabase == null && keySpecs.size() == 1) {
            KeySpec keys = keySpecs.get(0);
            hasSingleKey = keys.first() == 1 && keys.last() == 1;
            argumentsWithSingleKey = keys.isRange() && keys.first() == 1 && keys.last() == -1 ? 1 + keys.step() : 0;
        }
        completeCategories();
        return this;
    }

    /** Ends the declaration of a container. It does nothing without a subcommand. */
    public CommandSpec container() {
        routing = Routing.ANY_NODE;
        completeCategories();
        return this;
    }

    /** Adds the categories that follow from the flags, as Redis does. */
    private void completeCategories() {
        if (is(Flag.WRITE)) {
            categories.add(Category.WRITE);
        }
        if (is(Flag.READONLY) && !categories.contains(Category.SCRIPTING)) {
            categories.add(Category.READ);
        }
        if (is(Flag.ADMIN)) {
            categories.add(Category.ADMIN);
            categories.add(Category.DANGEROUS);
        }
        if (is(Flag.PUBSUB)) {
            categories.add(Category.PUBSUB);
        }
        if (is(Flag.BLOCKING)) {
            categories.add(Category.BLOCKING);
        }
        categories.add(is(Flag.FAST) ? Category.FAST : Category.SLOW);
    }

    public boolean is(Flag flag) {
        return (flags & flag.bit) != 0;
    }

    public boolean is(TransactionRole role) {
        return transactionRole == role;
    }

    public String name() {
        return name;
    }

    /** The name including that of the container, such as "config|get". */
    public String fullName() {
        return fullName;
    }

    public int arity() {
        return arity;
    }

    public boolean acceptsArity(int arguments) {
        return arity >= 0 ? arguments == arity : arguments >= -arity;
    }

    public List<Flag> flags() {
        List<Flag> result = new ArrayList<>();
        for (Flag flag : Flag.values()) {
            if (is(flag)) {
                result.add(flag);
            }
        }
        return result;
    }

    /** Assigns the command and its subcommands to the {@link CommandFamily#module} of their family. */
    public void belongsTo(RedisModule owner) {
        module = owner;
        flags(Flag.MODULE);
        subcommands.values().forEach(sub -> sub.belongsTo(owner));
    }

    public @Nullable RedisModule module() {
        return module;
    }

    public Set<Category> categories() {
        return categories;
    }

    public List<KeySpec> keySpecs() {
        return keySpecs;
    }

    public List<String> tips() {
        return tips;
    }

    public Map<String, CommandSpec> subcommands() {
        return subcommands;
    }

    public boolean isContainer() {
        return !subcommands.isEmpty();
    }

    public @Nullable CommandSpec subcommand(byte[] word) {
        return subcommands.get(new String(word, java.nio.charset.StandardCharsets.ISO_8859_1).toLowerCase(Locale.ROOT));
    }

    public boolean hasKeys() {
        return !keySpecs.isEmpty() || keyFinder != null;
    }

    /** Whether the command has keys that are not shard channels or cursors. */
    public boolean hasRealKeys() {
        return keySpecs.isEmpty() ? keyFinder != null : keySpecs.stream().anyMatch(spec -> !spec.isNotKey());
    }

    /** The indexes that {@link #keyFinder} finds. Empty if there is no finder, or if the arguments are malformed. */
    public int[] furtherKeyPositions(byte[][] arguments) {
        int[] positions = keyFinder == null ? null : keyFinder.apply(arguments);
        return positions == null ? new int[0] : positions;
    }

    public boolean hasVariableKeyFlags() {
        return keyFlags != null;
    }

    /** The flags of the keys that a key spec finds in a request, as in COMMAND INFO. */
    public List<String> keyFlags(KeySpec keySpec, byte[][] arguments) {
        return keyFlags == null ? keySpec.flags() : keyFlags.apply(arguments);
    }

    public ChannelUse channelUse() {
        return channelUse;
    }

    /** Whether the keys are shard channels of pub/sub, which only look like keys. */
    public boolean isOnShardChannels() {
        return keyFinder == null && keySpecs.size() == 1 && keySpecs.get(0).isNotKey();
    }

    /** The keys among the arguments; null if the arguments are malformed. */
    public byte @Nullable [][] keys(byte[][] arguments) {
        return KeySpec.at(keyPositions(arguments), arguments);
    }

    /** The keys among the arguments; empty if there are none, or if the arguments are malformed. */
    public List<byte[]> keysOrNone(byte[][] arguments) {
        byte[][] keys = keys(arguments);
        return keys == null ? List.of() : Arrays.asList(keys);
    }

    private int @Nullable [] keyPositions(byte[][] arguments) {
        return keyFinder != null ? keyFinder.apply(arguments) : positionsOfSpecs(arguments);
    }

    /** The indexes of the keys for COMMAND GETKEYS. They come from the key specs alone, unless these are incomplete. */
    public int @Nullable [] documentedKeyPositions(byte[][] arguments) {
        return keySpecs.stream().anyMatch(KeySpec::isIncomplete)
                ? keyPositions(arguments)
                : positionsOfSpecs(arguments);
    }

    private int @Nullable [] positionsOfSpecs(byte[][] arguments) {
        if (keySpecs.size() == 1) {
            return keySpecs.get(0).positions(arguments);
        }
        int[] all = {};
        for (KeySpec spec : keySpecs) {
            int[] some = spec.positions(arguments);
            if (some == null) {
                return null;
            }
            if (some.length == 0 && spec.countAt() != KeySpec.NO_COUNT) {
                return some; // as in Redis: ZUNIONSTORE without sources does not even name its target
            }
            all = Arrays.copyOf(all, all.length + some.length);
            System.arraycopy(some, 0, all, all.length - some.length, some.length);
        }
        return all;
    }

    /** Whether the first argument is the only key. This is the common case, and it needs no list of keys. */
    public boolean hasSingleKey() {
        return hasSingleKey;
    }

    /** As {@link #hasSingleKey()}, for one request. So it is also true for MGET or DEL with only one key. */
    public boolean hasSingleKey(byte[][] arguments) {
        return hasSingleKey || arguments.length == argumentsWithSingleKey;
    }

    /** Whether the command uses keys that it does not name, in any slot. */
    public boolean isWholeKeyspace() {
        return wholeKeyspace;
    }

    /** Whether the command changes whole slots without naming their keys, as FLUSHALL and SWAPDB do. */
    public boolean writesWholeKeyspace() {
        return isWholeKeyspace() && is(Flag.WRITE);
    }

    /** The slots that a request changes as a whole; none for most commands. */
    public List<Slot> wholeSlotsWritten(Keyspace keyspace, byte[][] arguments) {
        if (!writesWholeKeyspace()) {
            return List.of();
        }
        if (slotArgument == 0) {
            return keyspace.slots();
        }
        Long index = Arguments.longOrNull(arguments[slotArgument]);
        return index == null || index < 0 || index >= KeySlot.SLOTS
                ? List.of()
                : List.of(keyspace.slot(index.intValue()));
    }

    public boolean hasOtherDatabase() {
        return otherDatabase != null;
    }

    /** The number of the other database that the command uses. It may be invalid. */
    public int otherDatabase(byte[][] arguments) {
        return otherDatabase == null || !acceptsArity(arguments.length) ? -1 : otherDatabase.applyAsInt(arguments);
    }

    /**
     * The {@linkplain StoredKey stored keys} that a request may use in a sharded cluster.
     *
     * @param isValid whether the command would accept its {@link #otherDatabase}
     */
    public List<byte[]> storedKeys(int database, byte[][] arguments, IntPredicate isValid) {
        int other = otherDatabase(arguments);
        List<byte[]> keys = new ArrayList<>();
        for (byte[] name : keysOrNone(arguments)) {
            keys.add(StoredKey.of(database, name));
            if (other >= 0 && other != database && isValid.test(other)) {
                keys.add(StoredKey.of(other, name));
            }
        }
        return keys;
    }

    /** The indexes of the arguments that are numbers of databases. */
    public int[] databaseArguments() {
        return databaseArguments;
    }

    public boolean readsUnnamedKeys(byte[][] arguments) {
        return readsUnnamedKeys.test(arguments);
    }

    public boolean maySplit(byte[][] arguments) {
        return maySplit.test(arguments);
    }

    public boolean isNotQueued() {
        return runsInTransactionState;
    }

    /** How the command uses the slots of its keys. */
    public SlotUse slotUse() {
        SlotUse present = slotUse;
        if (present == null) {
            SlotUse.OnReplicas onReplicas =
                    is(Flag.READONLY) ? SlotUse.OnReplicas.IF_READONLY : SlotUse.OnReplicas.NEVER;
            present = new SlotUse(
                    is(Flag.WRITE), is(Flag.DENYOOM), isOnShardChannels() ? SlotUse.OnReplicas.ALWAYS : onReplicas);
            slotUse = present;
        }
        return present;
    }

    public RunsOn runsOn() {
        return runsOn;
    }

    public Routing routing() {
        return Objects.requireNonNull(routing, "the declaration has not ended");
    }

    /** Whether the client of a gateway may use the command in a transaction or script, which runs on one node. */
    public boolean needsOnlyOneNode() {
        return switch (routing().request()) {
            case ANY_NODE, SUBSCRIBERS, BY_KEYS, MULTI_SHARD -> true;
            case CONNECTION -> is(Flag.SELECTS_DATABASE) || is(TransactionRole.UNWATCH);
            case CLUSTER_STATE, BY_CURSOR, ALL_SHARDS, ALL_NODES, UNSUPPORTED -> false;
        };
    }

    /** Whether the {@link #keyPattern} of a request can only match keys of this slot. */
    public boolean searchesOnly(int slot, byte[][] arguments) {
        byte[] pattern = keyPattern.apply(arguments);
        return pattern != null && KeySlot.ofPattern(pattern) == slot;
    }

    /** See {@link #clusterWideIf}. */
    public boolean isClusterWide(byte[][] arguments) {
        return clusterWide.test(arguments);
    }

    /** Null if the command never waits for keys. */
    public @Nullable BlockTimeout blockTimeout() {
        return blockTimeout;
    }

    /** The arguments of a request as MONITOR and the command logs may show them. */
    public byte[][] redacted(byte[][] arguments) {
        return redaction.apply(arguments);
    }

    public TransactionRole transactionRole() {
        return transactionRole;
    }

    public ScriptArgument scriptArgument() {
        return scriptArgument;
    }

    public @Nullable Body aofReplay() {
        return aofReplay;
    }

    public Portability portability() {
        return Objects.requireNonNullElse(portability, module == null ? Portability.ALL : Portability.REDIS_8);
    }

    /** Null if an import can't repeat the command with keys of several slots. */
    public @Nullable CrossSlotWrite crossSlotWrite() {
        return crossSlotWrite;
    }

    public Body body() {
        return body;
    }

    /** The index of the command's counters. */
    public int id() {
        return id;
    }

    public void id(int newId) {
        id = newId;
    }
}
