package dev.rondo.server.dispatch;

import dev.rondo.runtime.NodeRuntime;
import dev.rondo.server.client.Client;
import dev.rondo.server.client.ClientDispatcher;
import dev.rondo.server.client.Clients;
import dev.rondo.server.client.LinkHeaders;
import dev.rondo.server.client.RequestSlots;
import dev.rondo.server.client.UnconfirmedReads;
import dev.rondo.server.client.session.Blocked;
import dev.rondo.server.client.session.ExternalWait;
import dev.rondo.server.client.session.Transaction;
import dev.rondo.server.command.Call;
import dev.rondo.server.command.CommandException;
import dev.rondo.server.command.CommandSpec;
import dev.rondo.server.command.CommandStats;
import dev.rondo.server.command.CommandTable;
import dev.rondo.server.command.DeferredCommand;
import dev.rondo.server.command.Errors;
import dev.rondo.server.command.Faults;
import dev.rondo.server.command.Flag;
import dev.rondo.server.command.KeyspacePass;
import dev.rondo.server.command.SlotParkedException;
import dev.rondo.server.commit.CommitLedger;
import dev.rondo.server.dispatch.Admission.Verdict;
import dev.rondo.server.encoding.ChunkPool;
import dev.rondo.server.encoding.HashTable;
import dev.rondo.server.keyspace.Databases;
import dev.rondo.server.keyspace.KeySlot;
import dev.rondo.server.keyspace.Prefetcher;
import dev.rondo.server.keyspace.Slot;
import dev.rondo.server.keyspace.SlotLocks;
import dev.rondo.server.net.Connection;
import dev.rondo.server.net.Hold;
import dev.rondo.server.net.RequestHandler;
import dev.rondo.server.request.BorrowedValue;
import dev.rondo.server.resp.MemoryBudget;
import dev.rondo.server.resp.ReplyWriter;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Takes each request through the same steps: known command, arity, authentication, permission, subscriber mode, pause,
 * memory, slot owner and queueing in MULTI, slot locks, run, commit. No command repeats a gate. One instance serves one
 * event loop. All event loops share the {@link Node}.
 *
 * <ul>
 *   <li>{@link Admission} has the gates that depend on what the node serves.
 *   <li>{@link TransactionRunner} handles MULTI and EXEC.
 *   <li>{@link Execution} runs the commands.
 *   <li>{@link ScriptStarter} decides where scripts run.
 *   <li>{@link RequestOrder} sees every reply, and keeps later requests behind one that the client will repeat.
 * </ul>
 *
 * @see <a href="https://redis.io/docs/latest/operate/oss_and_stack/reference/cluster-spec/">for the redirections</a>
 */
public final class Dispatcher implements ClientDispatcher, RequestHandler {

    private final NodeRuntime runtime;
    private final Node node;
    private final boolean isAtReplicaPort;
    private final CommandTable commands;
    private final Databases databases;
    private final Ownership ownership;
    private final AccessControl access;
    private final Call call;
    private final HeldReplies held;
    private final KeyWaits waits;
    private final SlotLocks locks;
    private final Prefetcher prefetcher = new Prefetcher();
    private final Execution execution;
    private final Admission admission;
    private final TransactionRunner transactions;
    private final CrossSlotRunner crossSlots;
    private final ScriptStarter scripts;
    private final RequestOrder order;
    private BorrowedValue borrowed = BorrowedValue.NONE; // of the present request
    private RequestInterceptor interceptor = RequestInterceptor.NONE;
    private FormerSlotInterceptor formerSlots = FormerSlotInterceptor.NONE;

    public Dispatcher(Node node) {
        this(node, false);
    }

    /**
     * @param isAtReplicaPort whether the clients are those of the port at which this node is a replica
     */
    public Dispatcher(Node node, boolean isAtReplicaPort) {
        this.runtime = node.runtime();
        this.node = node;
        this.isAtReplicaPort = isAtReplicaPort;
        this.commands = node.commands();
        this.databases = node.databases();
        this.ownership = node.ownership();
        this.access = node.access();
        CommandStats.Shard stats = node.commandStats().newShard();
        this.held = HeldReplies.of(node.commitMode(), runtime::nanoTime, this::countError);
        CommandContext context = CommandContext.of(node, stats, held.ledger(), this::answerLate);
        this.call = context.call();
        this.execution = context.execution();
        this.admission = context.admission();
        this.waits = context.waits();
        this.locks = context.locks();
        this.transactions = context.transactions();
        call.blocker(waits::block);
        this.crossSlots = new CrossSlotRunner(context, this::answerLate);
        this.scripts = new ScriptStarter(node, execution, held);
        this.order = new RequestOrder(commands, execution);
    }

    /** Must be called before the first request. */
    public void interceptor(RequestInterceptor newInterceptor) {
        interceptor = newInterceptor;
    }

    /** Must be called before the first request. */
    public void formerSlotInterceptor(FormerSlotInterceptor newInterceptor) {
        formerSlots = newInterceptor;
    }

    /** Writes the reply of a request that an interceptor has suspended. */
    public void answerIntercepted(Client client, ReplyWriter reply, Consumer<ReplyWriter> answer) {
        KeyspacePass pass = client.request().keyspacePass();
        answerLate(client, reply, pass == null ? null : pass.takeCommits(), answer);
    }

    /** Returns the dispatcher of a client's event loop. */
    static Dispatcher of(Client client) {
        return (Dispatcher) client.home();
    }

    /** Ends BLPOP, WAIT and their like with an error, because the node has become a replica. Thread-safe. */
    public static void unblockWriters(Node node, Predicate<Client> chosen) {
        for (Client client : node.clients().all()) {
            Blocked blocked = client.blocking().current();
            if (blocked != null && chosen.test(client)) {
                blocked.demoted();
            }
        }
    }

    /** Lets the clients that wait for a point in time look again, because the clock has jumped. Thread-safe. */
    public static void remindBlockedClients(Node node) {
        for (Client client : node.clients().all()) {
            if (client.blocking().current() instanceof BlockedClient blocked) {
                blocked.remindNow();
            }
        }
    }

    private void countError(String error) {
        execution.countError(error);
    }

    /** Whether {@code cross-slot-transactions yes} lets this command have keys of several slots. */
    public static boolean couldCrossSlots(CommandSpec spec) {
        return CrossSlotRunner.isSuitable(spec);
    }

    /** Whether {@code cross-slot-transactions yes} lets this transaction have keys of several slots. */
    public static boolean couldCrossSlots(Transaction transaction) {
        return CrossSlotRunner.isSuitable(transaction);
    }

    /** Answers a request that a gate of the caller has refused. */
    public void reject(Client client, CommandSpec spec, ReplyWriter reply, String error) {
        int start = reply.size();
        execution.reject(client, spec, reply, error);
        answered(client, null, reply, start, held.ledger().size());
    }

    /** Whether a reply that waits can still become a redirection, such as MOVED. */
    public boolean redirectsLate() {
        return node.commitMode().redirectsLate();
    }

    @Override
    public MemoryBudget budget() {
        return databases.memory().reservations();
    }

    @Override
    public ChunkPool chunks() {
        return databases.memory().allocator().chunks();
    }

    @Override
    public void beginBatch() {
        execution.beginBatch(node.clock().nowMs());
        if (databases.tracking().isOverfull()) {
            databases.tracking().shrink(databases);
        }
        held.beginBatch();
    }

    @Override
    public void upcoming(Connection connection, List<byte[][]> requests) {
        if (requests.size() >= Prefetcher.MIN_KEYS) {
            prefetcher.fetch(databases.get(Client.of(connection).options().database()), requests);
        }
    }

    @Override
    public @Nullable Hold hold(Connection connection, ReplyWriter reply) {
        return held.hold(connection, reply);
    }

    @Override
    public Object opened(Connection connection) {
        return serve(node.clients().opened(connection));
    }

    /** Makes this dispatcher serve a new client, and returns that client. */
    public Client serve(Client client) {
        client.home(this);
        if (isAtReplicaPort) {
            client.atReplicaPort();
        }
        return client;
    }

    /**
     * Gives up what Redis gives up too: commands that block, and requests held back by CLIENT PAUSE. Redis never delays
     * any other request, so those still run when they may.
     */
    @Override
    public boolean abandon(Connection connection) {
        Blocked wait = Client.of(connection).blocking().current();
        if (wait == ExternalWait.PAUSE) {
            return !node.pauseGate().hidesRequests();
        }
        return wait instanceof BlockedClient blocked ? blocked.claim() : wait != null;
    }

    /**
     * A node closes its link to give the requests up. A client that has stopped reading can leave a gigabyte of
     * requests, and no output limit would end their work.
     */
    @Override
    public boolean finishesPipelines(Connection connection) {
        return !connection.isFromNode() && !connection.waitsForClient();
    }

    @Override
    public void closed(Connection connection) {
        Client client = Client.of(connection);
        client.gone();
        node.clients().closed(client);
        if (!client.request().isOnScriptThread()) { // otherwise the script could subscribe the client after this
            client.release();
        }
    }

    /** Avoids a copy of the value if the command stores that argument, and is neither queued nor suspended. */
    @Override
    public void request(Connection connection, byte[][] arguments, BorrowedValue value, ReplyWriter reply) {
        CommandSpec spec = commands.find(arguments[0]);
        if (spec == null
                || spec.storedArgument() != value.index()
                || Client.of(connection).isInTransaction()) {
            request(connection, value.copyIntoAndEnd(arguments), reply);
            return;
        }
        borrowed = value;
        try {
            request(connection, arguments, reply);
        } finally {
            borrowed = BorrowedValue.NONE;
        }
        if (connection.isSuspended()) { // the request comes again, when the buffer has other bytes
            value.copyIntoAndEnd(arguments);
        }
    }

    @Override
    public void request(Connection connection, byte[][] arguments, ReplyWriter reply) {
        Client client = Client.of(connection);
        int start = reply.size();
        int firstCommit = held.ledger().size();
        reply.resp3(client.options().isResp3());
        reply.clearError();
        List<Transaction.Queued> queued = client.transaction().queue();
        try {
            if (client.request().keyspacePass() != null) {
                client.request().keyspacePass().returnCommits(held.ledger());
            }
            dispatch(client, arguments, reply);
            if (reply.size() - start > LinkHeaders.MAX_SHARED_BYTES
                    && client.gateway().isSharedLink()) {
                relieveSharedLink(client, reply, start, firstCommit);
            }
        } catch (CommandException e) {
            reply.truncate(start);
            reply.error(e.getMessage());
        } catch (RuntimeException | Error e) { // from a gate: Execution handles those of commands
            reply.truncate(start);
            reply.error(Faults.report(arguments, e));
        }
        if (connection.isSuspended() && reply.size() > start) { // the fault came after the request had begun to wait
            connection.giveUpRequest();
        }
        boolean isSuspended = connection.isSuspended();
        RequestSlots request = isSuspended || reply.errorAt(start) != null ? order.describe(arguments, queued) : null;
        client.request().swapSuspended(isSuspended ? request : null);
        answered(client, request, reply, start, firstCommit);
    }

    /**
     * Handles a reply that would delay the other clients of a gateway. A read is sent back, and comes again over a link
     * of its own. A write can't run twice, so only the requests of its client that follow it are sent back.
     */
    private void relieveSharedLink(Client link, ReplyWriter reply, int start, int firstCommit) {
        if (Objects.requireNonNull(link.request().lastCommand()).is(Flag.READONLY)) {
            reply.truncate(start);
            held.ledger().truncate(firstCommit);
            Admission.sendBack(reply);
        } else {
            Objects.requireNonNull(link.gateway().headers()).endTurn();
        }
    }

    /**
     * Finishes a request. Its reply starts at {@code start}, unless the request has to wait.
     *
     * @param request may be null if the request has succeeded at once
     */
    private void answered(
            Client client, @Nullable RequestSlots request, ReplyWriter reply, int start, int firstCommit) {
        reply.replaceIfCut(start, Errors.REPLY_TOO_LARGE);
        if (client.request().awaitsConfirmation() && !client.connection().isSuspended() && !reply.isCut()) {
            client.request().swapSuspended(request);
            holdUntilConfirmed(client, reply, start, firstCommit);
            return;
        }
        KeyspacePass pass = client.request().keyspacePass();
        if (pass != null) {
            endAttempt(client, pass, reply, start, firstCommit);
        }
        if (reply.hasError()) { // from a gate: Execution has counted the errors of commands
            execution.countError(reply);
        }
        if (!client.replyMode().isOn() && !client.connection().isSuspended()) {
            reply.truncate(start);
            client.replyMode().replyDropped();
        }
        String error = request == null ? null : reply.errorAt(start);
        if (request != null && error != null) {
            RequestOrder.failed(client, request, error);
        }
        if (client.readsLocally()) {
            held.ledger().readLocally(firstCommit);
        }
        if (held.ledger().size() > firstCommit) {
            UnconfirmedReads.Read read =
                    RequestOrder.committed(client, request, held.ledger(), firstCommit, reply.size() > start);
            held.answered(start, reply.size(), firstCommit, read);
        }
        if (!client.connection().isSuspended()) {
            client.tracking().answered(reply);
        }
    }

    /** Takes a reply back until the other nodes have the changes of its request; see {@link SharedState}. */
    private void holdUntilConfirmed(Client client, ReplyWriter reply, int start, int firstCommit) {
        byte[] answer = Arrays.copyOfRange(reply.toByteArray(), start, reply.size());
        reply.truncate(start);
        CommitLedger.PendingCommits commits =
                held.ledger().size() == firstCommit ? null : held.ledger().handOver(firstCommit);
        client.connection().suspend();
        client.connection().keepPushes();
        client.request()
                .takeConfirmation()
                .thenAccept(error -> client.connection().resumeAnswered(late -> {
                    answerLate(client, late, commits, error.isEmpty() ? to -> to.raw(answer) : to -> to.error(error));
                    Clients.closeIfDeleted(client);
                }));
    }

    /** Called when a command on all keys has its reply, or waits for a slot. */
    private void endAttempt(Client client, KeyspacePass pass, ReplyWriter reply, int start, int firstCommit) {
        if (!client.connection().isSuspended()) {
            client.request().keyspacePass(null);
            String error = pass.hasChanges() ? reply.errorAt(start) : null;
            if (error != null) { // a refusal would say that nothing was changed
                reply.truncate(start);
                reply.error(PartialErrors.ofFlush(error));
            }
        } else {
            pass.keepCommits(held.ledger(), firstCommit);
        }
    }

    /**
     * Writes the reply of a request that had to wait.
     *
     * @param commits commits that another thread made for the request; null if there are none
     */
    void answerLate(
            Client client,
            ReplyWriter reply,
            CommitLedger.@Nullable PendingCommits commits,
            Consumer<ReplyWriter> answer) {
        int start = reply.size();
        int firstCommit = held.ledger().size();
        if (commits != null) {
            held.ledger().adopt(commits);
        }
        reply.resp3(client.options().isResp3());
        reply.clearError();
        answer.accept(reply);
        answered(client, client.request().swapSuspended(null), reply, start, firstCommit);
    }

    @Override
    public void answerLate(DeferredCommand late, ReplyWriter reply, Consumer<ReplyWriter> answer) {
        answerLate(late, reply, null, answer);
    }

    /** As {@link #answerLate(DeferredCommand, ReplyWriter, Consumer)}, with the commits of another thread. */
    void answerLate(
            DeferredCommand late,
            ReplyWriter reply,
            CommitLedger.@Nullable PendingCommits commits,
            Consumer<ReplyWriter> answer) {
        answerLate(Client.of(late.caller()), reply, commits, writer -> {
            int start = writer.size();
            answer.accept(writer);
            execution.finished(late, writer, start);
        });
    }

    private void dispatch(Client client, byte[][] arguments, ReplyWriter reply) {
        CommandSpec spec = commands.find(arguments[0]);
        if (spec != null && spec.isContainer() && arguments.length > 1) {
            CommandSpec container = spec;
            spec = container.subcommand(arguments[1]);
            if (spec == null) {
                execution.reject(client, container, reply, Errors.unknownSubcommand(container, arguments[1]));
                return;
            }
        }
        if (spec == null) {
            if (client.gateway().isLink() && LinkHeaders.isHeader(arguments)) {
                LinkHeaders.apply(client, arguments);
            } else {
                execution.rejectUnknown(client, arguments, reply);
            }
            return;
        }
        if (!spec.acceptsArity(arguments.length)) {
            execution.reject(client, spec, reply, Errors.wrongArity(spec.fullName()));
            return;
        }
        if (!client.login().isAuthenticated() && access.users().isLoginNeeded() && !spec.is(Flag.NO_AUTH)) {
            execution.reject(client, spec, reply, "NOAUTH Authentication required.");
            return;
        }
        if (!client.login().user().isUnrestricted()) {
            String refusal = access.refusal(client, spec, arguments, execution.nowMs());
            if (refusal != null) {
                execution.reject(client, spec, reply, refusal);
                return;
            }
        }
        if (client.subscriptions().isSubscribed()
                && client.options().protocol() == 2
                && !spec.is(Flag.ALLOW_SUBSCRIBED)) {
            execution.reject(client, spec, reply, Errors.notWhileSubscribed(spec));
            return;
        }
        if (client.subscriptions().isMonitor()
                && (spec.is(Flag.READONLY) || spec.is(Flag.WRITE) || spec.is(Flag.MAY_REPLICATE))) {
            execution.reject(client, spec, reply, "ERR Replica can't interact with the keyspace");
            return;
        }
        if (admission.isWriteToReplica(client, spec)) {
            execution.reject(client, spec, reply, Errors.READ_ONLY_REPLICA);
            return;
        }
        if (interceptor.intercepts(client, spec, arguments, reply)) {
            return;
        }
        String unable = admission.refusalOfStorage(client, spec, arguments);
        if (unable != null) {
            execution.reject(client, spec, reply, unable);
            return;
        }
        if (admission.isHeldBack(client, spec, arguments)) {
            return;
        }
        if (admitToMemory(client, spec, arguments, reply) != Verdict.RUNS) {
            return;
        }
        if (client.isInTransaction() && !spec.isNotQueued()) {
            transactions.enqueue(client, spec, arguments, reply);
            return;
        }
        boolean executes = client.isInTransaction() && execution.isExec(spec);
        CommandSpec.RunsOn runsOn = executes ? client.transaction().runsOn() : spec.runsOn();
        if (client.fence().isUp() && staysBehindFence(client, spec, arguments, reply)) {
            return;
        }
        if (executes && crossSlots.beginExec(client, spec, arguments, reply)) {
            return;
        }
        if (runsOn != CommandSpec.RunsOn.EVENT_LOOP) {
            if (!crossSlots.beginScript(client, spec, arguments, reply)) {
                scripts.start(new ScriptRequest(client, spec, arguments, runsOn), reply);
            }
        } else if (executes) {
            transactions.run(client, spec, arguments, reply);
        } else if (!client.options().isReadOnly() || !formerSlots.interceptsRead(client, spec, arguments)) {
            runCommand(client, spec, arguments, reply);
        }
    }

    /** Refuses a request that can use any slot while one is fenced, and returns whether it has. */
    private boolean staysBehindFence(Client client, CommandSpec spec, byte[][] arguments, ReplyWriter reply) {
        Transaction transaction = client.transaction();
        boolean isExec = execution.isExec(spec);
        RequestSlots slots = new RequestSlots(spec, arguments, isExec ? transaction.queue() : List.of());
        boolean isRefused = slots.mayUseAll() && admission.isAnyFenced(client, reply);
        if (isRefused && isExec) {
            transaction.close();
        }
        return isRefused;
    }

    /** Makes room for a request, or lets it wait for room. A small write without room is refused by a later gate. */
    private Verdict admitToMemory(Client client, CommandSpec spec, byte[][] arguments, ReplyWriter reply) {
        long bytes = borrowed.sizeOf(arguments);
        if (admission.needsRoom()) {
            admission.makeRoom(spec, bytes);
        }
        String tooLarge = admission.refusalOfSize(client, spec, bytes);
        if (admission.isOutOfMemory() || Errors.OUT_OF_MEMORY.equals(tooLarge)) {
            if (admission.awaitsAllowance(client, spec, arguments, bytes)) {
                return Verdict.SUSPENDED;
            }
        } else if (client.request().lacksAllowanceSinceNs() != 0 && AllowanceGate.needsMemory(client, spec)) {
            client.request().lacksAllowanceSinceNs(0);
        }
        if (tooLarge == null) {
            return Verdict.RUNS;
        }
        execution.reject(client, spec, reply, tooLarge);
        return Verdict.ANSWERED;
    }

    // ---- scripts ----

    /**
     * Called by any thread when a script thread has finished with a request.
     *
     * @param pieces the reply; null if the thread has not answered the request
     * @param commits commits made for the request; null if there are none
     */
    void leftScriptThread(
            ScriptRequest request, @Nullable List<byte[]> pieces, CommitLedger.@Nullable PendingCommits commits) {
        Client client = request.client();
        waits.schedule(client, () -> {
            client.request().leavesScriptThread(request);
            if (client.isGone()) {
                client.release();
            }
        });
        if (pieces == null) {
            return;
        }
        Connection.unlessStopped(() -> client.connection()
                .resumeAnswered(late -> answerLate(client, late, commits, writer -> pieces.forEach(writer::raw))));
    }

    // ---- single commands ----

    private void runCommand(Client client, CommandSpec spec, byte[][] arguments, ReplyWriter reply) {
        client.request().received(spec, execution.nowMs());
        call.begin(client, databases.get(client.options().database()), reply, execution.nowMs());
        if (spec.hasSingleKey(arguments)) {
            runInSlot(client, spec, arguments, reply);
            return;
        }
        byte[][] keys = spec.hasKeys() ? spec.keys(arguments) : null;
        if (keys == null || keys.length == 0) {
            runWithoutKeys(client, spec, arguments, reply);
        } else {
            runOnKeys(client, spec, arguments, keys, reply);
        }
    }

    private void runInSlot(Client client, CommandSpec spec, byte[][] arguments, ReplyWriter reply) {
        byte[] key = arguments[1];
        int place = prefetcher.placeOf(key);
        boolean isKnown = place != Prefetcher.NOWHERE;
        Slot slot = call.keyspace().slot(isKnown ? prefetcher.slotAt(place) : KeySlot.of(key));
        call.keys().hashed(key, isKnown ? prefetcher.hashAt(place) : HashTable.hash(key));
        slot.lock();
        try {
            long beginNs = runtime.nanoTime();
            if (admission.admit(client, spec, slot, arguments, reply, beginNs) == Verdict.RUNS) {
                call.locked(slot, slot);
                call.borrow(borrowed);
                execution.runAndCommit(spec, arguments, beginNs);
                if (slot.listeners().hasTouchedQueues()) {
                    waits.serve(slot, execution.nowMs());
                }
            }
        } finally {
            slot.unlock();
        }
    }

    private void runOnKeys(Client client, CommandSpec spec, byte[][] arguments, byte[][] keys, ReplyWriter reply) {
        locks.clear();
        transactions.addSlots(locks, call.keyspace(), keys, spec, arguments);
        if (ownership.isCluster() && locks.count() > 1) {
            if (admission.isResubscription(spec, locks.all())) {
                runWithoutKeys(client, spec, arguments, reply);
            } else if (!crossSlots.begin(client, spec, arguments, keys, reply)) {
                execution.reject(client, spec, reply, Errors.CROSS_SLOT);
            }
            return;
        }
        locks.lock();
        try {
            Verdict verdict =
                    admission.admit(client, spec, spec.slotUse(), locks.all(), locks.first(), arguments, reply);
            if (verdict == Verdict.RUNS) {
                call.locked(locks.only(), locks.first());
                execution.runAndCommit(spec, arguments, admission.admittedAtNs());
                waits.serve(locks.all(), execution.nowMs());
            }
        } finally {
            locks.unlock();
        }
    }

    /**
     * Runs a command without keys. It starts again if it needs a slot that is parked or occupied by a script, or if it
     * has missed a slot that has left meanwhile.
     */
    private void runWithoutKeys(Client client, CommandSpec spec, byte[][] arguments, ReplyWriter reply) {
        if (spec.isWholeKeyspace() && client.request().keyspacePass() == null) {
            formerSlots.noteRequest(client, spec);
            client.request().keyspacePass(new KeyspacePass(runtime.nanoTime()));
        }
        boolean needsLease = spec.is(Flag.WRITE)
                || spec.isWholeKeyspace() && client.gateway().headers() != null;
        List<Slot> flushed = spec.wholeSlotsWritten(call.keyspace(), arguments);
        int start = reply.size();
        while (true) {
            if (admission.admitUnslotted(client, needsLease, arguments) != Verdict.RUNS
                    || spec.isWholeKeyspace() && admission.awaitsSlot(client, arguments)
                    || admission.admitFlush(client, spec, flushed, reply) != Verdict.RUNS) {
                return;
            }
            if (formerSlots.isNeeded(client, spec, arguments)) {
                formerSlots.intercept(client, spec, arguments, reply);
                return;
            }
            try {
                call.servedSlots().checkComplete();
                execution.runAndCommit(spec, arguments, admission.admittedAtNs());
                if (reply.errorAt(start) != null || !formerSlots.isNeeded(client, spec, arguments)) {
                    return;
                }
                reply.truncate(start);
            } catch (SlotParkedException e) {
                reply.truncate(start);
                if (admission.admitVacant(client, spec, e.slot(), arguments, reply) != Verdict.RUNS
                        || admission.park(client, e.slot(), arguments)) {
                    return;
                }
            }
        }
    }
}
