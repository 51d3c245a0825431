package dev.rondo.server.dispatch;

import dev.rondo.runtime.NodeRuntime;
import dev.rondo.server.client.Client;
import dev.rondo.server.client.session.Transaction;
import dev.rondo.server.command.Arguments;
import dev.rondo.server.command.Call;
import dev.rondo.server.command.CommandSpec;
import dev.rondo.server.command.Errors;
import dev.rondo.server.command.Flag;
import dev.rondo.server.command.SlotUse;
import dev.rondo.server.commit.Effects;
import dev.rondo.server.dispatch.Admission.Verdict;
import dev.rondo.server.keyspace.Databases;
import dev.rondo.server.keyspace.KeySlot;
import dev.rondo.server.keyspace.Keyspace;
import dev.rondo.server.keyspace.Slot;
import dev.rondo.server.keyspace.SlotLocks;
import dev.rondo.server.resp.MemoryBudget;
import dev.rondo.server.resp.ReplyWriter;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Queues the commands of transactions, and runs them under the locks of all their slots, with one commit. In a cluster,
 * a transaction has one slot. Not thread-safe: each event loop and each {@link ScriptRunner} has its own instance.
 */
final class TransactionRunner {
    private static final String UNRESERVABLE = "CROSSSLOT In commit mode raft, a transaction with MIGRATE or a command"
            + " on all keys can write only to the slot that it watches";

    private final NodeRuntime runtime;
    private final Databases databases;
    private final AccessControl access;
    private final boolean cluster;
    private final boolean allowsWritesToOtherSlots;
    private final Call call;
    private final Execution execution;
    private final Admission admission;
    private final KeyWaits waits;
    private final SlotLocks locks;

    /** {@code locks} belongs to the caller, which runs one request at a time. */
    TransactionRunner(Node node, Call call, Execution execution, Admission admission, KeyWaits waits, SlotLocks locks) {
        this.runtime = node.runtime();
        this.databases = node.databases();
        this.access = node.access();
        this.cluster = node.ownership().isCluster();
        this.allowsWritesToOtherSlots = node.commitMode().allowsWritesToOtherSlots();
        this.call = call;
        this.execution = execution;
        this.admission = admission;
        this.waits = waits;
        this.locks = locks;
    }

    /** Queues a command for EXEC, if it may be part of a transaction. */
    void enqueue(Client client, CommandSpec spec, byte[][] arguments, ReplyWriter reply) {
        if (spec.is(Flag.NO_MULTI)) {
            execution.reject(client, spec, reply, "ERR Command not allowed inside a transaction");
            return;
        }
        String refusal = admission.refusalWhenQueued(client, spec, arguments);
        if (refusal != null) {
            execution.reject(client, spec, reply, refusal);
            return;
        }
        long queuedBytes = client.transaction().argumentBytes() + Effects.sizeBytes(arguments);
        boolean grows = spec.is(Flag.DENYOOM) || queuedBytes > MemoryBudget.UNRESERVED_BYTES;
        if (admission.admitGrowth(client, spec, grows, reply) != Verdict.RUNS) {
            return;
        }
        client.request().received(spec, execution.nowMs());
        client.transaction().queue(spec, arguments);
        reply.queued();
    }

    /** Runs EXEC on an event loop. */
    void run(Client client, CommandSpec exec, byte[][] arguments, ReplyWriter reply) {
        client.request().received(exec, execution.nowMs());
        call.begin(client, databases.get(client.options().database()), reply, execution.nowMs());
        run(exec, arguments, null);
    }

    /**
     * Runs EXEC for the client of the call.
     *
     * @param scripts null unless the transaction has scripts. Then this run occupies the slots, each command locks them
     *     for itself, and the caller must commit the effects
     * @return false if the client is suspended and EXEC will come again
     */
    boolean run(CommandSpec exec, byte[][] arguments, @Nullable ScriptRun scripts) {
        Client client = Client.of(call);
        boolean comesAgain = false;
        try {
            comesAgain = !runOrSuspend(client, exec, arguments, scripts);
            return !comesAgain;
        } finally { // even after a fault, the commands must not run twice
            if (!comesAgain) {
                client.transaction().close();
            }
        }
    }

    private boolean runOrSuspend(Client client, CommandSpec exec, byte[][] arguments, @Nullable ScriptRun scripts) {
        if (scripts != null && scripts.request().isOnCopies()) { // the slots are reserved already
            runWithScripts(scripts, false);
            return true;
        }
        Transaction transaction = client.transaction();
        int keySlots = chooseSlots(transaction, exec, arguments);
        if (keySlots < 0) {
            return true;
        }
        boolean isTouched;
        locks.lock();
        try {
            Verdict verdict = admit(client, exec, arguments, keySlots);
            if (verdict != Verdict.RUNS) {
                return verdict == Verdict.ANSWERED;
            }
            isTouched = isTouched(transaction);
            if (scripts == null) {
                runLocked(client, isTouched);
                execution.executed(exec, arguments);
                return true;
            }
            occupySlots(scripts, transaction, keySlots);
        } finally {
            locks.unlock();
        }
        runWithScripts(scripts, isTouched);
        return true;
    }

    private void runLocked(Client client, boolean isTouched) {
        if (isTouched) {
            call.reply().nullArray();
            call.commit(); // the reply shows that a key has changed
            return;
        }
        try {
            runQueued(client, call.reply(), queued -> {
                call.keyspace(databases.get(client.options().database())); // an earlier command may be SELECT
                execution.run(queued.spec(), queued.arguments(), runtime.nanoTime());
            });
        } finally {
            call.commit();
        }
        waits.serve(locks.all(), execution.nowMs());
    }

    private void occupySlots(ScriptRun scripts, Transaction transaction, int keySlots) {
        locks.all().forEach(scripts::keep);
        if (keySlots > 0) {
            scripts.calls().home(keySlot(transaction));
        } else if (!allowsWritesToOtherSlots && !transaction.watchedSlots().isEmpty()) {
            scripts.calls().home(transaction.watchedSlots().get(0)); // its scripts can write only there
        }
    }

    private void runWithScripts(ScriptRun scripts, boolean isTouched) {
        ScriptRequest request = scripts.request();
        ReplyWriter reply = call.reply();
        if (isTouched) {
            reply.nullArray();
        } else {
            runQueued(request.client(), reply, queued -> runBesideScripts(scripts, queued, reply));
        }
        execution.executed(request.spec(), request.arguments());
    }

    private void runBesideScripts(ScriptRun scripts, Transaction.Queued queued, ReplyWriter reply) {
        call.keyspace(scripts.request().keyspace(databases)); // an earlier command may be SELECT
        if (queued.spec().runsOn() != CommandSpec.RunsOn.EVENT_LOOP) {
            execution.run(queued.spec(), queued.arguments(), runtime.nanoTime());
            return;
        }
        String refusal = scripts.calls().run(queued.spec(), queued.arguments(), reply);
        if (refusal != null) {
            execution.refuse(reply, ScriptCalls.errorOf(refusal));
        }
    }

    /**
     * Whether a transaction can write to one slot while it watches a key of another one, and the commit mode needs both
     * slots reserved for that. This node may have lost the watched slot without knowing it, and the write would still
     * be committed.
     */
    boolean writesBesideWatchedKeys(Transaction transaction) {
        if (allowsWritesToOtherSlots || !transaction.writes() || !transaction.isWatching()) {
            return false;
        }
        Set<Integer> slots = new HashSet<>(transaction.slots());
        transaction.watchedSlots().forEach(slot -> slots.add(slot.index()));
        return slots.size() > 1
                || transaction.queue().stream().anyMatch(queued -> queued.spec().writesWholeKeyspace());
    }

    /** Whether a watched key has changed, or may have changed on another node that serves its slot now. */
    private boolean isTouched(Transaction transaction) {
        List<Slot> watched = transaction.watchedSlots();
        if (cluster && watched.stream().anyMatch(slot -> mayHaveOtherPrimary(slot, transaction))) {
            return true;
        }
        watched.forEach(call::seen);
        return transaction.isTouched(databases.expiryTimeMs(execution.nowMs()));
    }

    /** The new primary of a parked slot takes writes before its answer arrives. A reader may watch a replica. */
    private static boolean mayHaveOtherPrimary(Slot slot, Transaction transaction) {
        return slot.role() == Slot.Role.PARKED || transaction.writes() && !slot.isPrimary();
    }

    /** Runs the queued commands one after the other. Those that the client may not run any more get an error. */
    void runQueued(Client client, ReplyWriter reply, Consumer<Transaction.Queued> run) {
        List<Transaction.Queued> queue = client.transaction().queue();
        reply.array(queue.size());
        for (Transaction.Queued queued : queue) {
            String forbidden = access.refusalAtExec(client, queued.spec(), queued.arguments(), execution.nowMs());
            if (forbidden == null) {
                run.accept(queued);
            } else {
                execution.refuse(reply, forbidden);
            }
        }
    }

    /**
     * Collects the slots to lock.
     *
     * @return number of slots with keys of commands; -1 if the transaction can't run and its client has received an
     *     error
     */
    private int chooseSlots(Transaction transaction, CommandSpec exec, byte[][] arguments) {
        locks.clear();
        int keySlots = addSlots(transaction);
        boolean crossesSlots =
                cluster && (keySlots > 1 || !transaction.watchedVersions().isEmpty());
        if (crossesSlots && !(transaction.isBroken() && admission.mayCrossSlots())) {
            execution.refused(exec);
            call.reply().error(Errors.CROSS_SLOT);
            return -1;
        }
        if (transaction.isBroken()) {
            if (admission.admitGrowth(Client.of(call), exec, transaction.grows(), call.reply()) == Verdict.RUNS) {
                call.reply().error("EXECABORT Transaction discarded because of previous errors.");
                execution.executed(exec, arguments);
            }
            return -1;
        }
        return keySlots;
    }

    /** Checks whether the transaction may run now. Its slots are locked. */
    private Verdict admit(Client client, CommandSpec exec, byte[][] arguments, int keySlots) {
        Transaction transaction = client.transaction();
        SlotUse use = SlotUse.ofGroup(transaction.writes(), transaction.grows());
        Slot home = keySlots == 0 ? null : keySlot(transaction);
        Verdict verdict = admission.admit(client, exec, use, locks.all(), home, arguments, call.reply());
        if (verdict != Verdict.RUNS) {
            return verdict;
        }
        if (writesBesideWatchedKeys(transaction)) { // its slots could not be reserved
            execution.refused(exec);
            call.reply().error(UNRESERVABLE);
            return Verdict.ANSWERED;
        }
        if (cluster && home != null) {
            call.locked(home, home);
        } else if (locks.count() > 0) {
            call.locked(locks.only(), locks.first());
        }
        return transaction.isWholeKeyspace() ? admitAll(client, exec, arguments) : verdict;
    }

    /** Checks whether commands on the whole keyspace may run now. Every slot is locked. */
    private Verdict admitAll(Client client, CommandSpec exec, byte[][] arguments) {
        Verdict verdict = admission.admitUnslotted(client, true, arguments);
        if (verdict != Verdict.RUNS) {
            return verdict;
        }
        Slot parked = parkedSlot();
        boolean waits = parked != null && admission.park(client, parked, arguments);
        if (waits || admission.awaitsSlot(client, arguments)) {
            return Verdict.SUSPENDED;
        }
        for (Transaction.Queued queued : client.transaction().queue()) {
            List<Slot> flushed = queued.spec().wholeSlotsWritten(call.keyspace(), queued.arguments());
            if (admission.admitFlush(client, exec, flushed, call.reply()) != Verdict.RUNS) {
                return Verdict.ANSWERED;
            }
        }
        return Verdict.RUNS;
    }

    /**
     * Adds the slots to lock. Returns the number of slots with keys of commands. A SELECT fails if the user has lost
     * the right for it. So a command may run in any database that was selected before it.
     */
    private int addSlots(Transaction transaction) {
        List<Keyspace> possible = new ArrayList<>(List.of(call.keyspace()));
        for (Transaction.Queued queued : transaction.queue()) {
            byte[][] keys = queued.spec().hasKeys() ? queued.spec().keys(queued.arguments()) : null;
            if (keys != null) {
                possible.forEach(keyspace -> addSlots(locks, keyspace, keys, queued.spec(), queued.arguments()));
            } else if (queued.spec().is(Flag.SELECTS_DATABASE)) {
                Keyspace selected = database(queued.arguments()[1]);
                if (selected != null && !possible.contains(selected)) {
                    possible.add(selected);
                }
            }
            for (int argument : queued.spec().databaseArguments()) {
                database(queued.arguments()[argument]); // creates the database, so that its slots are locked too
            }
        }
        int keySlots = locks.count();
        transaction.watchedSlots().forEach(locks::add);
        if (transaction.isWholeKeyspace()) {
            for (Keyspace each : databases.existing()) {
                locks.addAll(each);
            }
        }
        return keySlots;
    }

    /**
     * Adds the slots of a command's keys. On a server without a cluster, some commands need more slots:
     *
     * <ul>
     *   <li>If the command uses another database, the same slots there.
     *   <li>If the data of the command names further keys, all slots of the database.
     * </ul>
     */
    void addSlots(SlotLocks to, Keyspace keyspace, byte[][] keys, CommandSpec spec, byte[][] arguments) {
        if (cluster) {
            to.add(keyspace, keys, null);
        } else {
            CommandSlots.add(to, databases, keyspace, keys, spec, arguments);
        }
    }

    /**
     * Returns the database with this number; null if there is none. In a cluster this is always null, because all
     * databases share their slots.
     */
    private @Nullable Keyspace database(byte[] text) {
        Long number = Arguments.longOrNull(text);
        if (cluster || number == null || number < 0 || number >= databases.count()) {
            return null;
        }
        return databases.get(number.intValue());
    }

    /** Returns a slot that is being handed over; null if there is none. All slots are locked. */
    private @Nullable Slot parkedSlot() {
        for (int i = 0; i < KeySlot.SLOTS; i++) {
            Slot slot = databases.get(0).slot(i);
            if (slot.role() == Slot.Role.PARKED) {
                return slot;
            }
        }
        return null;
    }

    private Slot keySlot(Transaction transaction) {
        return call.keyspace().slotOf(transaction.keys().get(0));
    }
}
