package dev.rondo.server.dispatch;

import dev.rondo.server.client.Client;
import dev.rondo.server.command.Call;
import dev.rondo.server.command.CommandException;
import dev.rondo.server.command.CommandSpec;
import dev.rondo.server.command.Errors;
import dev.rondo.server.command.Flag;
import dev.rondo.server.command.SlotParkedException;
import dev.rondo.server.encoding.ObjectSize;
import dev.rondo.server.keyspace.Slot;
import dev.rondo.server.keyspace.SlotLocks;
import dev.rondo.server.resp.ReplyWriter;
import dev.rondo.server.scripting.ScriptException;
import dev.rondo.server.scripting.ScriptHost;
import dev.rondo.server.scripting.ScriptMovesException;
import org.jspecify.annotations.Nullable;

/**
 * Runs the commands that one {@link ScriptRun} calls. They have passed none of the {@link Dispatcher}'s gates, so this
 * class has the gates for them, with the errors that Redis gives to scripts. A slot is locked only during a command.
 * Confined to the thread of the script.
 */
final class ScriptCalls implements ScriptHost {
    private static final String NOT_HERE = "Script attempted to access a non local key in a cluster node";
    private static final String NOT_NAMED =
            "Script with keys in several slots attempted to access a key that its request does not name";
    private static final String WITH_SEVERAL_SLOTS =
            "This Redis command is not allowed from a script with keys in several slots";
    private static final String ONE_NODE =
            "This command would reach only one node from a script. Send it to the gateway directly";
    private static final String OTHER_SLOT = "Script attempted to access keys that do not hash to the same slot";
    private static final String STRAY_WRITE =
            OTHER_SLOT + ". In commit mode raft, a write can't depend on a slot that is not reserved";
    /** Not TRYAGAIN, because many clients would repeat a script that has already written. */
    private static final String TAKEN =
            "-BUSY another script keeps a slot that this one needs, or the slot changes its primary";

    private final Node node;
    private final Call call;
    private final Execution execution;
    private final TransactionRunner transactions;
    private final ScriptRun run;
    private final ScriptRequest request;
    private final Client client;
    private final SlotLocks locks = new SlotLocks();
    private @Nullable Slot home; // in a cluster, the first slot with keys that the script has touched
    private boolean isLocal = true; // the script has touched no other slot
    private boolean hasUsedUnnamedSlots;
    private boolean inScript;
    private boolean readOnly;
    private boolean mayGrow;
    private boolean mayCrossSlots;
    private long writtenBytes; // other threads may see an old value

    ScriptCalls(CommandContext context, ScriptRun run, ScriptRequest request) {
        this.node = context.node();
        this.call = context.call();
        this.execution = context.execution();
        this.transactions = context.transactions();
        this.run = run;
        this.request = request;
        this.client = request.client();
    }

    /** The error for a client, from a refusal as {@link ScriptHost#call} returns it. */
    static String errorOf(String refusal) {
        return refusal.startsWith("-") ? refusal.substring(1) : "ERR " + refusal;
    }

    /** Sets the slot of the keys that the request names, for the checks in a cluster. */
    void home(Slot slot) {
        home = slot;
    }

    /** Called before the commands of a script. */
    void beginScript(boolean mustNotWrite, boolean mayUseMoreMemory, boolean mayUseOtherSlots) {
        inScript = true;
        mayCrossSlots = mayUseOtherSlots;
        readOnly = mustNotWrite;
        mayGrow = mayUseMoreMemory;
    }

    void endScript() {
        inScript = false;
    }

    /** Whether the script has touched keys in at most one slot. */
    boolean isLocal() {
        return isLocal;
    }

    /** Whether the script has touched other slots than those of the keys that its request names. */
    boolean hasUsedUnnamedSlots() {
        return hasUsedUnnamedSlots;
    }

    /** Approximate bytes of the effects that wait for the end of the script. */
    long writtenBytes() {
        return writtenBytes;
    }

    /** False between the scripts of a transaction. */
    boolean isInScript() {
        return inScript;
    }

    // ---- for the interpreter ----

    @Override
    public void begins(Runnable interrupt) {
        run.interruptWith(interrupt);
    }

    @Override
    public boolean isKilled() {
        return run.isKilled();
    }

    @Override
    public long freeBytes() {
        return node.databases().memory().policy().maxScriptBytes();
    }

    @Override
    public boolean mayRun(byte[][] words) throws ScriptException {
        byte[][] command = node.commands().renamed().fromClient(words);
        CommandSpec spec = node.commands().named(command);
        if (spec == null) {
            throw new ScriptException("Invalid command passed to redis.acl_check_cmd()");
        }
        if (!spec.acceptsArity(command.length)) {
            throw new ScriptException("Wrong number of args for redis.acl_check_cmd()");
        }
        return node.access().mayRun(client.login().user(), call.database().number(), spec, command);
    }

    @Override
    public @Nullable String call(byte[][] words, ReplyWriter reply) {
        byte[][] command = node.commands().renamed().fromClient(words);
        reply.budget(node.databases().memory().reservations());
        CommandSpec spec = node.commands().named(command);
        String refusal = refusal(spec, command);
        if (spec != null && refusal == null) {
            refusal = run(spec, command, reply);
        }
        if (refusal != null) {
            execution.countError(errorOf(refusal));
            if (spec != null) {
                execution.refused(spec);
            }
        }
        return refusal;
    }

    private @Nullable String refusal(@Nullable CommandSpec spec, byte[][] command) {
        if (spec == null) {
            return "Unknown Redis command called from script";
        }
        if (!spec.acceptsArity(command.length)) {
            return "Wrong number of args calling Redis command from script";
        }
        if (spec.is(Flag.NOSCRIPT)) {
            return "This Redis command is not allowed from script";
        }
        if (request.isOnCopies() && spec.isWholeKeyspace()) {
            return WITH_SEVERAL_SLOTS;
        }
        if (client.gateway().isInUse() && !answersForCluster(spec, command)) {
            return spec.routing().error().isEmpty()
                    ? ONE_NODE
                    : "-" + spec.routing().error();
        }
        if (spec.writesWholeKeyspace()
                && client.transaction().isWatching()
                && client.isInTransaction()
                && !node.commitMode().allowsWritesToOtherSlots()) {
            return STRAY_WRITE;
        }
        if (spec.writesWholeKeyspace() && home != null && client.fence().isUp()) {
            return NOT_HERE; // the gates have checked only the slot that the request names
        }
        String forbidden =
                node.access().refusalInScript(client, call.database().number(), spec, command, execution.nowMs());
        if (forbidden != null) {
            return forbidden;
        }
        if (readOnly && (spec.is(Flag.WRITE) || spec.is(Flag.MAY_REPLICATE))) {
            return "Write commands are not allowed from read-only scripts.";
        }
        if (client.isAtReplicaPort() && spec.is(Flag.WRITE)) {
            return "-" + Errors.READ_ONLY_REPLICA;
        }
        String unable = spec.is(Flag.WRITE) ? node.storage().refusal() : null;
        if (unable != null) {
            return "-" + unable;
        }
        if (!node.commitMode().mayFlush(spec.wholeSlotsWritten(node.databases().get(0), command))) {
            return "-" + Errors.NOT_ENOUGH_REPLICAS;
        }
        if (spec.is(Flag.DENYOOM)
                && (!mayGrow || !node.databases().memory().policy().mayScriptsGrow())) {
            return "-" + Errors.OUT_OF_MEMORY;
        }
        mayGrow |= spec.is(Flag.WRITE); // a script that has begun to write may finish
        return null;
    }

    /**
     * Whether this node alone gives the reply that the whole cluster would give. That includes a search for the other
     * keys with the script's hash tag.
     */
    private boolean answersForCluster(CommandSpec spec, byte[][] command) {
        return spec.needsOnlyOneNode() || home != null && spec.searchesOnly(home.index(), command);
    }

    // ---- running ----

    /** Runs a command of a script, or of a transaction with scripts. Returns the error if it can't run, else null. */
    @Nullable String run(CommandSpec spec, byte[][] command, ReplyWriter reply) {
        String refusal = run.admit(spec);
        if (refusal != null) {
            return refusal;
        }
        int start = reply.size();
        byte[][] keys = spec.hasKeys() ? spec.keys(command) : null;
        while (true) {
            Slot busy;
            try {
                run.slots().awaitLease();
                if (keys == null || keys.length == 0) {
                    busy = busyWithoutKeys(spec, command);
                    if (busy == null) {
                        execute(spec, command, reply);
                        return null;
                    }
                } else if (!request.mayUse(call, spec, command)) {
                    return NOT_NAMED;
                } else {
                    locks.clear();
                    transactions.addSlots(locks, call.keyspace(), keys, spec, command);
                    locks.lock();
                    try {
                        busy = run.slots().firstBusy(locks.all());
                        if (busy == null) {
                            return runLocked(spec, command, reply);
                        }
                    } finally {
                        locks.unlock();
                    }
                }
            } catch (CommandException e) {
                return "-" + e.getMessage();
            } catch (SlotParkedException e) {
                reply.truncate(start);
                busy = e.slot();
            }
            if (run.isInline()) {
                throw new ScriptMovesException();
            }
            if (!run.slots().awaitVacancy(busy)) {
                return TAKEN;
            }
        }
    }

    /** A slot that a command without keys must wait for; null if there is none. Outside a script, EXEC has waited. */
    private @Nullable Slot busyWithoutKeys(CommandSpec spec, byte[][] command) {
        Slot missing = inScript && spec.isWholeKeyspace() ? run.slots().missing() : null;
        return missing == null && readsAllSlots(spec, command) ? run.slots().keepAll(call.keyspace()) : missing;
    }

    private boolean readsAllSlots(CommandSpec spec, byte[][] command) {
        return spec.isWholeKeyspace()
                && spec.is(Flag.READONLY)
                && !(home != null && spec.searchesOnly(home.index(), command));
    }

    private @Nullable String runLocked(CommandSpec spec, byte[][] command, ReplyWriter reply) {
        Slot first = locks.first();
        if (node.ownership().isCluster() && !request.isOnCopies()) {
            if (locks.count() > 1 || !isServed(first, spec)) {
                return NOT_HERE;
            }
            boolean crosses = home != null && home != first;
            boolean writesOtherSlot = spec.is(Flag.WRITE) && (crosses || !isLocal);
            if (crosses && !mayCrossSlots) {
                return OTHER_SLOT;
            } else if (writesOtherSlot && !node.commitMode().allowsWritesToOtherSlots()) {
                return STRAY_WRITE;
            }
            if (crosses && client.fence().error(first.index()) != null) {
                return NOT_HERE; // the gates have checked only the slot that the request names
            }
            isLocal &= !crosses;
        }
        if (spec.is(Flag.WRITE) && !node.commitMode().mayWrite(first)) {
            return "-" + Errors.NOT_ENOUGH_REPLICAS;
        }
        boolean beginsToWrite = inScript && spec.is(Flag.WRITE) && writtenBytes == 0; // later writes may finish
        String noRoom =
                beginsToWrite && !request.isOnCopies() ? node.commitMode().writeRefusal(first) : null;
        if (noRoom != null) {
            return "-" + noRoom;
        }
        home = home == null ? first : home;
        for (Slot slot : locks.all()) {
            hasUsedUnnamedSlots |= slot.slotReservation() != run;
            if (!run.kept().keep(slot)) {
                return "-" + ScriptRun.CHANGED;
            }
        }
        call.locked(locks.only(), first);
        execute(spec, command, reply);
        if (spec.is(Flag.WRITE)) {
            writtenBytes += ObjectSize.ofArrays(command);
        }
        return null;
    }

    private boolean isServed(Slot slot, CommandSpec spec) {
        boolean readsReplica = client.options().isReadOnly() && !spec.is(Flag.WRITE);
        boolean isPrimary = slot.isPrimary() && !client.isAtReplicaPort();
        return isPrimary || slot.role() == Slot.Role.REPLICA && slot.isInSync() && readsReplica;
    }

    private void execute(CommandSpec spec, byte[][] command, ReplyWriter reply) {
        ReplyWriter outer = call.reply();
        call.reply(reply);
        try {
            execution.runInScript(spec, command);
        } finally {
            call.reply(outer);
        }
    }
}
