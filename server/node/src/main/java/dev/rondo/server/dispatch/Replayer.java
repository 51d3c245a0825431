package dev.rondo.server.dispatch;

import dev.rondo.server.command.Call;
import dev.rondo.server.command.CommandException;
import dev.rondo.server.command.CommandSpec;
import dev.rondo.server.command.CommandStats;
import dev.rondo.server.command.CommandTable;
import dev.rondo.server.command.KeyspaceEvents;
import dev.rondo.server.commit.CommitPath;
import dev.rondo.server.commit.DatabaseEffects;
import dev.rondo.server.keyspace.Databases;
import dev.rondo.server.keyspace.SelectiveRemoval;
import dev.rondo.server.keyspace.Slot;
import dev.rondo.server.pubsub.Broker;
import dev.rondo.server.pubsub.Relay;
import dev.rondo.server.resp.Ascii;
import dev.rondo.server.resp.ReplyWriter;
import java.util.SplittableRandom;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Applies the effects of a primary. Runs them as commands without a client, without gates and without new effects.
 * Thread-safe: each thread has its own call, and the caller holds the lock of the slot.
 */
public final class Replayer {
    private static final Logger log = LoggerFactory.getLogger(Replayer.class);
    private static final CommitPath NO_COMMIT = (effects, nowMs) -> {
        throw new IllegalStateException("a replayed effect had effects");
    };

    /** What each thread has for itself. */
    private record Tools(Call call, CommandTable commands, ReplyWriter reply) {}

    private final ThreadLocal<Tools> tools;

    public Replayer(Databases databases, Supplier<CommandTable> table, CommandStats stats) {
        KeyspaceEvents noEvents = new KeyspaceEvents(new Broker(Relay.NONE));
        this.tools = ThreadLocal.withInitial(() -> new Tools(
                new Call(databases, NO_COMMIT, stats.borrowShard(), new SplittableRandom(), noEvents),
                table.get(),
                new ReplyWriter(1024)));
    }

    /**
     * Runs one command on a locked slot.
     *
     * @param version version for the keys that the command writes
     * @param nowMs time at which the primary ran the command
     * @return false if the command failed, for example because the replica does not have the key yet
     */
    public boolean apply(Slot slot, long version, long nowMs, byte[][] effect) {
        int database = DatabaseEffects.databaseOf(effect);
        if (DatabaseEffects.isFlush(effect)) {
            SelectiveRemoval.flush(slot, database, version, false);
            return true;
        }
        byte[][] command = DatabaseEffects.commandOf(effect);
        Tools own = tools.get();
        CommandSpec spec = own.commands.named(command);
        if (spec == null) {
            throw new IllegalArgumentException("unknown effect " + Ascii.string(command[0]));
        }
        ReplyWriter reply = own.reply;
        reply.reset();
        reply.clearError();
        Call call = own.call;
        call.beginApplying(slot, version, reply, nowMs);
        call.use(slot.database() + database);
        call.command(spec, command);
        try {
            spec.body().run(call);
            return reply.lastError() == null;
        } catch (CommandException e) {
            log.debug("Slot {}: effect {} fails", slot.index(), spec.fullName());
            return false;
        }
    }
}
