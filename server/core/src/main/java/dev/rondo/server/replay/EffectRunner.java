package dev.rondo.server.replay;

import static java.util.Objects.requireNonNullElse;

import dev.rondo.runtime.NodeRuntime;
import dev.rondo.server.command.Call;
import dev.rondo.server.command.CommandException;
import dev.rondo.server.command.CommandSpec;
import dev.rondo.server.command.CommandStats;
import dev.rondo.server.command.KeyspaceEvents;
import dev.rondo.server.commit.CommitPath;
import dev.rondo.server.keyspace.Databases;
import dev.rondo.server.keyspace.Keyspace;
import dev.rondo.server.keyspace.Slot;
import dev.rondo.server.request.BorrowedValue;
import dev.rondo.server.resp.ReplyWriter;
import java.util.HashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The one place that runs an effect again: for replication streams, both kinds of Raft logs, the AOF and
 * {@code rondo recover}. An effect runs without a client, without gates, and without new effects or events. Nothing
 * expires meanwhile, because deletions are effects too.
 *
 * <p>An effect fails if it replies with an error or throws. Its keys may then be half changed. The slots can still
 * remove or replace them, and the runner can go on.
 *
 * <p>Not thread-safe. The caller holds the locks of the slots, and decides what a failure means.
 */
public final class EffectRunner {
    private static final Logger log = LoggerFactory.getLogger(EffectRunner.class);
    private static final CommitPath NO_COMMIT = (effects, nowMs) -> {
        throw new IllegalStateException("a replayed effect had effects");
    };

    private static final String FAULT = "ERR the effect throws ";

    private final Call call;
    private final Set<CommandSpec> haveThrown = new HashSet<>();
    private final ReplyWriter reply = new ReplyWriter(1024);

    public EffectRunner(Databases databases, CommandStats.Shard stats) {
        NodeRuntime runtime = databases.runtime();
        this.call = new Call(
                databases, NO_COMMIT, stats, runtime.newRandom(), new KeyspaceEvents(KeyspaceEvents.Channels.NONE));
    }

    /**
     * Runs an effect on one slot of a sharded cluster.
     *
     * @param version the version of the keys that the effect writes
     * @param nowMs the time at which the primary ran the command
     * @param value the bytes of the argument that is null in the command
     * @return the error; null if there is none
     */
    public @Nullable String runInSlot(
            Slot slot,
            int database,
            long version,
            long nowMs,
            CommandSpec spec,
            byte[][] command,
            BorrowedValue value) {
        call.beginApplying(slot, version, reply, nowMs);
        call.borrow(value);
        call.use(slot.database() + database);
        return run(spec, spec.body(), command);
    }

    /**
     * Runs an effect on a server without shards.
     *
     * @param first the first locked slot; any slot if the effect has no keys
     * @param nowMs the time at which the command ran
     * @param value the bytes of the argument that is null in the command
     * @return the error; null if there is none
     */
    public @Nullable String runInKeyspace(
            Keyspace keyspace, Slot first, long nowMs, CommandSpec spec, byte[][] command, BorrowedValue value) {
        call.beginLoading(keyspace, first, reply, nowMs);
        call.borrow(value);
        return run(spec, requireNonNullElse(spec.aofReplay(), spec.body()), command);
    }

    /** Whether an error of this class stands for an exception, and not for a reply of the command. */
    public static boolean isFault(String error) {
        return error.startsWith(FAULT);
    }

    private @Nullable String run(CommandSpec spec, CommandSpec.Body body, byte[][] command) {
        reply.reset();
        reply.clearError();
        call.command(spec, command);
        try {
            call.run(body);
        } catch (CommandException e) {
            reply.error(e.getMessage());
        } catch (RuntimeException | StackOverflowError | AssertionError e) {
            if (haveThrown.add(spec)) { // a bug can repeat with every write
                log.error("The effect {} throws", spec.fullName(), e);
            }
            return FAULT + e;
        }
        return reply.lastError();
    }
}
