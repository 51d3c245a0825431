package dev.rondo.server.dispatch;

import static java.util.Objects.requireNonNull;

import dev.rondo.runtime.NodeRuntime;
import dev.rondo.server.client.Client;
import dev.rondo.server.client.session.Transaction;
import dev.rondo.server.command.Call;
import dev.rondo.server.command.CommandSpec;
import dev.rondo.server.command.CommandSpec.TransactionRole;
import dev.rondo.server.command.Errors;
import dev.rondo.server.command.Flag;
import dev.rondo.server.command.SlotUse;
import dev.rondo.server.commit.CommitLedger;
import dev.rondo.server.commit.SlotTransactions;
import dev.rondo.server.dispatch.Admission.Verdict;
import dev.rondo.server.keyspace.Entry;
import dev.rondo.server.keyspace.Key;
import dev.rondo.server.keyspace.KeySlot;
import dev.rondo.server.keyspace.Keyspace;
import dev.rondo.server.keyspace.Slot;
import dev.rondo.server.keyspace.SlotLocks;
import dev.rondo.server.keyspace.StoredKey;
import dev.rondo.server.net.Connection;
import dev.rondo.server.resp.ReplyWriter;
import java.util.Arrays;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Runs requests of a cluster whose keys are in several slots, if the commit mode allows that. The slots are reserved
 * first, perhaps on other nodes. So the client is suspended, and the request runs later, on copies of its keys.
 * Confined to an event loop, like its clients.
 */
final class CrossSlotRunner {

    /** Writes the late reply to a client, when a majority has these commits. */
    @FunctionalInterface
    interface LateReply {
        void write(
                Client client,
                ReplyWriter reply,
                CommitLedger.@Nullable PendingCommits commits,
                Consumer<ReplyWriter> answer);
    }

    private final NodeRuntime runtime;
    private final Node node;
    private final Call call;
    private final Execution execution;
    private final Admission admission;
    private final TransactionRunner runner;
    private final LateReply lateReply;
    private final SlotLocks locks = new SlotLocks();

    CrossSlotRunner(CommandContext context, LateReply lateReply) {
        this.node = context.node();
        this.runtime = node.runtime();
        this.call = context.call();
        this.execution = context.execution();
        this.admission = context.admission();
        this.runner = context.transactions();
        this.lateReply = lateReply;
    }

    // ---- which requests ----

    /**
     * Begins a command with keys in several slots, or sends its client to the node that serves the first key. Returns
     * false if the command can't have keys in several slots.
     */
    boolean begin(Client client, CommandSpec spec, byte[][] arguments, byte[][] keys, ReplyWriter reply) {
        SlotTransactions transactions = node.commitMode().transactions();
        if (transactions == null || !isSuitable(spec)) {
            return false;
        }
        int first = KeySlot.of(keys[0]);
        if (!admission.isServed(client, SlotUse.ofGroup(true, false), first)) {
            reply.error(node.ownership().refusal(first, client));
        } else if (admission.admitGrowth(client, spec, spec.is(Flag.DENYOOM), reply) == Verdict.RUNS) {
            List<byte[]> stored =
                    spec.storedKeys(client.options().database(), arguments, node.databases()::isSelectable);
            begin(transactions, new Request(client, spec, arguments, spec.runsOn(), stored), reply);
        }
        return true;
    }

    /** Whether all commands of a transaction can have keys in several slots. None of them waits there. */
    static boolean isSuitable(Transaction transaction) {
        return !transaction.isWholeKeyspace()
                && transaction.queue().stream()
                        .noneMatch(queued -> queued.spec().is(Flag.NETWORK_IO));
    }

    /** Whether a command can have keys in several slots. */
    static boolean isSuitable(CommandSpec spec) {
        boolean usesKeys = spec.is(Flag.READONLY) || spec.is(Flag.WRITE) || spec.is(TransactionRole.WATCH);
        boolean isScript = spec.runsOn() != CommandSpec.RunsOn.EVENT_LOOP;
        return isScript || usesKeys && !spec.is(Flag.BLOCKING) && !spec.is(Flag.NETWORK_IO);
    }

    /** As the other method, for a script or function. Returns false if it has keys in only one slot, or none. */
    boolean beginScript(Client client, CommandSpec spec, byte[][] arguments, ReplyWriter reply) {
        if (node.commitMode().transactions() == null || execution.isExec(spec) || !spec.hasKeys()) {
            return false;
        }
        byte[][] keys = spec.keys(arguments);
        return keys != null
                && Arrays.stream(keys).mapToInt(KeySlot::of).distinct().count() > 1
                && begin(client, spec, arguments, keys, reply);
    }

    /**
     * Begins EXEC if the commands need several slots, or a slot of another node, or if a write depends on a watched key
     * of another slot. Returns false if the transaction must run in the usual way, or be refused.
     */
    boolean beginExec(Client client, CommandSpec exec, byte[][] arguments, ReplyWriter reply) {
        Transaction transaction = client.transaction();
        SlotTransactions forAnyKeys = node.commitMode().transactions();
        boolean isForWatches = runner.writesBesideWatchedKeys(transaction);
        SlotTransactions transactions = isForWatches ? node.commitMode().transactionsForWatches() : forAnyKeys;
        if (transactions == null || transaction.isBroken() || !isSuitable(transaction)) {
            return false;
        }
        List<byte[]> keys = transaction.storedKeys(client.options().database(), node.databases());
        boolean isUsual = isForWatches
                ? forAnyKeys == null && !isForOneSlot(client, keys, true) // it gets CROSSSLOT or MOVED
                : transaction.watchedVersions().isEmpty() && isForOneSlot(client, keys, transactions.mayBegin());
        if (isUsual) {
            return false;
        }
        if (admission.admitGrowth(client, exec, transaction.grows(), reply) == Verdict.RUNS) {
            keys.addAll(transaction.watchedKeys());
            begin(transactions, new Request(client, exec, arguments, transaction.runsOn(), keys), reply);
        }
        return true;
    }

    /** Whether a transaction has keys in at most one slot, and this node serves the slot or must refuse the keys. */
    private boolean isForOneSlot(Client client, List<byte[]> keys, boolean mayBegin) {
        if (keys.isEmpty()) {
            return true;
        }
        int first = StoredKey.slotOf(keys.get(0));
        SlotUse use = SlotUse.ofGroup(client.transaction().writes(), false);
        return keys.stream().allMatch(key -> StoredKey.slotOf(key) == first)
                && (!mayBegin || admission.isServed(client, use, first));
    }

    /**
     * Begins a request, unless its script thread is busy. Otherwise the slots would be reserved until a slow script
     * ends.
     */
    private void begin(SlotTransactions transactions, Request request, ReplyWriter reply) {
        Client client = request.client;
        if (client.fence().isUp() && request.keys.stream().anyMatch(key -> isFenced(client, key))) {
            request.refuse(Errors.BEHIND_ANOTHER, reply);
            return;
        }
        String refusal =
                request.isForScriptThread() ? node.scripts().threads().refusal(request.asScriptRequest(null)) : null;
        if (refusal != null) {
            execution.reject(client, request.spec, reply, refusal);
            return;
        }
        client.request().received(request.spec, execution.nowMs());
        client.connection().suspend();
        client.connection().keepPushes(); // messages that the request publishes follow its reply
        transactions.begin(request);
    }

    private static boolean isFenced(Client client, Key key) {
        return client.fence().error(StoredKey.slotOf(key.bytes())) != null;
    }

    // ---- a request ----

    /** A request whose client is suspended. */
    private final class Request implements SlotTransactions.Work {
        final Client client;
        final CommandSpec spec;
        final byte[][] arguments;
        final CommandSpec.RunsOn runsOn;
        private final int database;
        private final Set<Key> keys;
        private final boolean isWatching;
        private volatile Map<Key, Long> versions = Map.of(); // of the keys, once they are copied
        private volatile List<byte[]> pieces = List.of(); // of the reply

        Request(Client client, CommandSpec spec, byte[][] arguments, CommandSpec.RunsOn runsOn, List<byte[]> keys) {
            this.client = client;
            this.spec = spec;
            this.arguments = arguments;
            this.runsOn = runsOn;
            this.database = client.options().database();
            this.keys = keys.stream().map(Key::new).collect(Collectors.toCollection(LinkedHashSet::new));
            this.isWatching = spec.is(TransactionRole.WATCH)
                    || isExec() && !client.transaction().watchedVersions().isEmpty();
        }

        @Override
        public boolean isWatching() {
            return isWatching;
        }

        @Override
        public Set<Key> keys() {
            return keys;
        }

        boolean isForScriptThread() {
            return runsOn != CommandSpec.RunsOn.EVENT_LOOP;
        }

        /** The request as a script thread takes it. */
        ScriptRequest asScriptRequest(ScriptRequest.@Nullable Copies copies) {
            return new ScriptRequest(client, spec, arguments, runsOn, copies);
        }

        boolean grows() {
            return isExec() ? client.transaction().grows() : spec.is(Flag.DENYOOM);
        }

        boolean isExec() {
            return execution.isExec(spec);
        }

        @Override
        public void run(Keyspace copies, Map<Key, Long> ofCopies, boolean isFull, Consumer<Boolean> done) {
            versions = ofCopies;
            Consumer<@Nullable List<byte[]>> ended = reply -> {
                pieces = reply == null ? List.of() : reply;
                done.accept(reply != null);
            };
            Connection.unlessStopped(() -> client.connection().execute(() -> {
                if (client.isGone()) {
                    ended.accept(null);
                    return;
                }
                try {
                    CrossSlotRunner.this.run(this, copies, isFull, ended);
                } catch (RuntimeException | Error e) {
                    ended.accept(null); // otherwise the slots would stay reserved
                    throw e;
                }
            }));
        }

        @Override
        public void ended(CommitLedger.@Nullable PendingCommits commits) {
            answer(commits, writer -> pieces.forEach(writer::raw));
        }

        @Override
        public void refused(String error) {
            answer(null, writer -> refuse(error, writer));
        }

        void refuse(String error, ReplyWriter reply) {
            if (isExec()) {
                client.transaction().close();
                client.options().database(database); // a SELECT may have run on the copies
            }
            reply.error(error);
        }

        private void answer(CommitLedger.@Nullable PendingCommits commits, Consumer<ReplyWriter> answer) {
            Connection.unlessStopped(
                    () -> client.connection().resumeAnswered(late -> lateReply.write(client, late, commits, answer)));
        }
    }

    // ---- running ----

    /**
     * Runs a request on copies of its keys, or passes it to a script thread. The call does not commit, since the
     * copies tell the effects.
     */
    private void run(Request request, Keyspace copies, boolean isFull, Consumer<@Nullable List<byte[]>> ended) {
        execution.beginBatch(node.clock().nowMs());
        ReplyWriter reply = ReplyWriter.referring(1024);
        reply.resp3(request.client.options().isResp3());
        call.begin(request.client, copies, reply, execution.nowMs());
        boolean isTouched = request.isExec() && isTouched(request, copies);
        ScriptRequest script = request.isForScriptThread() && !isTouched
                ? request.asScriptRequest(new ScriptRequest.Copies(copies, request.keys, isFull, ended))
                : null;
        String busy = script == null ? null : node.scripts().threads().refusal(script);
        String refusal = isFull && request.grows() ? Errors.OUT_OF_MEMORY : busy;
        if (refusal != null) {
            execution.reject(request.client, request.spec, reply, refusal);
            execution.countError(reply);
        } else if (script != null) {
            request.client.request().entersScriptThread(script);
            node.scripts().threads().submit(script);
            return;
        }
        reply.budget(node.databases().memory().reservations());
        try {
            if (refusal == null) {
                runHere(request, copies, reply, isTouched);
            }
            reply.replaceIfCut(0, Errors.REPLY_TOO_LARGE);
            ended.accept(reply.pieces());
        } finally {
            reply.reset();
        }
    }

    private void runHere(Request request, Keyspace copies, ReplyWriter reply, boolean isTouched) {
        SlotLocks all = new SlotLocks();
        copies.slots().forEach(all::add);
        all.lock();
        try {
            if (isTouched) {
                reply.nullArray();
            } else if (request.isExec()) {
                runner.runQueued(
                        request.client, reply, queued -> run(request, copies, queued.spec(), queued.arguments()));
            } else if (request.spec.is(TransactionRole.WATCH)) {
                watch(request, copies, reply);
            } else {
                run(request, copies, request.spec, request.arguments);
            }
        } finally {
            all.unlock();
        }
        if (request.isExec()) {
            execution.executed(request.spec, request.arguments);
            request.client.transaction().close();
        }
    }

    private void watch(Request request, Keyspace copies, ReplyWriter reply) {
        Transaction transaction = request.client.transaction();
        if (transaction.isOpen()) {
            reply.error(Errors.WATCH_INSIDE_MULTI);
            return;
        }
        request.keys.forEach(key -> transaction.watch(key.bytes(), version(request, copies, key)));
        reply.ok();
    }

    /** A number that changes with every write to the key, and when the key expires. */
    private long version(Request request, Keyspace copies, Key key) {
        long version = requireNonNull(request.versions.get(key));
        Slot slot = copies.slotOfStored(key.bytes());
        slot.lock();
        try {
            Entry entry = slot.find(key.bytes());
            long nowMs = node.databases().expiryTimeMs(execution.nowMs());
            return entry != null && entry.isExpired(nowMs) ? -version : version;
        } finally {
            slot.unlock();
        }
    }

    /** Whether a watched key has changed, or may have changed on another node. All watched slots are reserved. */
    private boolean isTouched(Request request, Keyspace copies) {
        Transaction transaction = request.client.transaction();
        locks.clear();
        transaction.watchedSlots().forEach(locks::add);
        locks.lock();
        try {
            if (!locks.all().stream().allMatch(Slot::isServed)
                    || transaction.isTouched(node.databases().expiryTimeMs(execution.nowMs()))) {
                return true;
            }
        } finally {
            locks.unlock();
        }
        return transaction.watchedVersions().entrySet().stream()
                .anyMatch(watch -> version(request, copies, watch.getKey()) != watch.getValue());
    }

    private void run(Request request, Keyspace copies, CommandSpec spec, byte[][] arguments) {
        byte[][] keys = spec.hasKeys() ? spec.keys(arguments) : null;
        locks.clear();
        if (keys != null) {
            locks.add(copies, keys, null);
        }
        call.keyspace(copies); // an earlier command may be SELECT
        if (!isCopied(
                request.keys, call, spec, arguments)) { // the user has lost the right to SELECT since it was queued
            execution.refuse(call.reply(), "ERR The transaction has not reserved this key in the selected database");
            return;
        }
        call.locked(locks.only(), locks.count() == 0 ? copies.slots().get(0) : locks.first());
        execution.run(spec, arguments, runtime.nanoTime());
    }

    /** Whether all keys that a command would use in the selected database are among the copied ones. */
    static boolean isCopied(Set<Key> copied, Call call, CommandSpec spec, byte[][] arguments) {
        return spec.storedKeys(call.database().number(), arguments, call.databases()::isSelectable).stream()
                .allMatch(key -> copied.contains(new Key(key)));
    }
}
