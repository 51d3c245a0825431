package dev.rondo.server.psync;

import static java.util.Objects.requireNonNull;

import dev.rondo.runtime.NodeRuntime;
import dev.rondo.server.command.Arguments;
import dev.rondo.server.command.Call;
import dev.rondo.server.command.CommandException;
import dev.rondo.server.command.CommandSpec;
import dev.rondo.server.command.Faults;
import dev.rondo.server.command.Flag;
import dev.rondo.server.commit.Effects;
import dev.rondo.server.dispatch.CommandSlots;
import dev.rondo.server.dispatch.Node;
import dev.rondo.server.keyspace.Databases;
import dev.rondo.server.keyspace.Keyspace;
import dev.rondo.server.keyspace.SlotLocks;
import dev.rondo.server.metrics.InfoText;
import dev.rondo.server.resp.ReplyWriter;
import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Runs the commands of a source as writes of this server. They pass no gate, and nothing expires for them. Their
 * effects take the way of all others, to the AOF or to the log of the group. For one thread.
 */
final class SourceApplier {
    private static final long WAIT_MS = 5;

    private final NodeRuntime runtime;
    private final Node node;
    private final Databases databases;
    private final ReplicaOf replicaOf;
    private final BooleanSupplier isCancelled;
    private final Call call;
    private final ReplyWriter reply = new ReplyWriter(1024);
    private final SlotLocks locks = new SlotLocks();
    private Source source;
    private @Nullable String failure; // of the present unit

    SourceApplier(Node node, ReplicaOf replicaOf, Source source, BooleanSupplier isCancelled) {
        this.runtime = node.runtime();
        this.node = node;
        this.databases = node.databases();
        this.replicaOf = replicaOf;
        this.source = source;
        this.isCancelled = isCancelled;
        this.call = new Call(
                databases,
                node.commitMode().path(),
                node.commandStats().borrowShard(),
                runtime.newRandom(),
                node.events());
    }

    /** The state after the last commit. */
    Source source() {
        return source;
    }

    /** Checks what can be known before any command of a transaction runs. */
    void check(List<SourceCommand> commands) throws UnfollowableException {
        long bytes = 0;
        for (SourceCommand command : commands) {
            CommandSpec spec = node.commands().named(command.arguments());
            if (spec == null || !spec.acceptsArity(command.arguments().length) || !changesKeys(spec)) {
                throw UnfollowableException.of(command);
            }
            checkDatabase(command.database());
            if (spec.is(Flag.DENYOOM) && databases.memory().policy().isHeapFull()) {
                throw new UnfollowableException("the data of the source does not fit into the heap");
            }
            bytes += Effects.sizeBytes(command.arguments());
        }
        checkSize(bytes);
    }

    void checkSize(long bytes) throws UnfollowableException {
        if (bytes > node.commitMode().maxRequestBytes()) {
            throw new UnfollowableException("the source has a write or transaction of " + bytes
                    + " bytes; the limit is " + node.commitMode().maxRequestBytes());
        }
    }

    void checkDatabase(int number) throws UnfollowableException {
        if (number >= databases.count()) {
            throw new UnfollowableException("the source uses database " + number
                    + ", but the directive databases allows only " + databases.count());
        }
    }

    /** A source must not run scripts or commands on the node here. PFCOUNT is no write, but stores its estimate. */
    private static boolean changesKeys(CommandSpec spec) {
        return (spec.is(Flag.WRITE) || spec.is(Flag.MAY_REPLICATE))
                && (spec.hasRealKeys() || spec.isWholeKeyspace())
                && spec.runsOn() == CommandSpec.RunsOn.EVENT_LOOP
                && !spec.name().equals("migrate");
    }

    /**
     * Runs {@linkplain #check checked} commands, and commits them with the new state as one transaction. Waits while
     * the server takes no writes.
     *
     * @throws CancellationException if this thread may not write any more. Nothing has changed then
     */
    void apply(List<SourceCommand> commands, Source next) throws UnfollowableException {
        failure = null;
        try {
            while (isHeldBack() && !isCancelled.getAsBoolean()) {
                runtime.sleep(TimeUnit.MILLISECONDS.toNanos(WAIT_MS));
            }
            node.scripts().betweenScripts(() -> commit(commands, next));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new CancellationException();
        }
        if (failure != null) {
            throw new UnfollowableException(failure);
        }
    }

    /** Refuses a data set for which the disk is too small. */
    void checkDisk(long dataBytes) throws UnfollowableException {
        long capacityBytes = node.commitMode().diskCapacityBytes();
        if (dataBytes > capacityBytes) {
            throw new UnfollowableException("the data of the source does not fit on the disk: it has "
                    + InfoText.human(dataBytes) + ", and there is room for " + InfoText.human(capacityBytes));
        }
    }

    private boolean isHeldBack() {
        return !node.pauseGate().isOpen()
                || databases.memory().snapshotBudget().holdsWrites()
                || node.storage().hasAofFailed()
                || node.commitMode().writeRefusal(databases.get(0).slot(0)) != null;
    }

    /** REPLICAOF and the log of a group change the state only between scripts, too. */
    private void commit(List<SourceCommand> commands, Source next) {
        if (isCancelled.getAsBoolean() || !databases.source().equals(source.text())) {
            throw new CancellationException();
        }
        chooseSlots(commands);
        locks.lock();
        try {
            call.beginFromSource(locks.first(), reply, node.clock().nowMs());
            for (int i = 0; i < commands.size() && failure == null; i++) {
                run(commands.get(i));
            }
            source = failure == null || next.stage() == Source.Stage.LOADING ? next : next.halted(failure);
            replicaOf.record(call, locks.first(), source);
        } finally {
            try {
                call.commit();
            } finally {
                locks.unlock();
            }
        }
    }

    private void chooseSlots(List<SourceCommand> commands) {
        locks.clear();
        locks.add(databases.get(0).slot(0)); // a commit needs a slot, even if only the state changes
        boolean needsAll = false;
        for (SourceCommand command : commands) {
            byte[][] arguments = command.arguments();
            CommandSpec spec = specOf(command);
            Keyspace keyspace = databases.get(command.database());
            CommandSlots.add(locks, databases, keyspace, node.commands().keysOf(arguments), spec, arguments);
            needsAll |= spec.isWholeKeyspace();
            for (int index : spec.databaseArguments()) {
                Long number = Arguments.longOrNull(arguments[index]);
                if (number != null && number >= 0 && number < databases.count()) {
                    databases.get(number.intValue()); // creates it, so that its slots are locked too
                }
            }
        }
        if (needsAll) {
            locks.clear();
            databases.existing().forEach(locks::addAll);
        }
    }

    private CommandSpec specOf(SourceCommand command) {
        return requireNonNull(node.commands().named(command.arguments()));
    }

    private void run(SourceCommand command) {
        CommandSpec spec = specOf(command);
        reply.reset();
        reply.clearError();
        call.keyspace(databases.get(command.database()));
        call.command(spec, command.arguments());
        try {
            call.run(spec.body());
        } catch (CommandException e) {
            reply.error(e.getMessage());
        } catch (RuntimeException | Error e) {
            call.effects().abort();
            reply.error(Faults.report(command.arguments(), e));
        }
        call.effects().collect();
        call.stats().processed++;
        if (reply.hasError()) {
            failure = "the source has run " + command.name() + ", which fails here: " + reply.lastError();
        }
    }
}
