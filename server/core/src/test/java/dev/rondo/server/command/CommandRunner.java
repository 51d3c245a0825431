package dev.rondo.server.command;

import dev.rondo.server.commit.CommitPath;
import dev.rondo.server.keyspace.Databases;
import dev.rondo.server.keyspace.Slot;
import dev.rondo.server.resp.Ascii;
import dev.rondo.server.resp.ReplyWriter;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Runs commands as a cluster node does, but without clients and without checks. All keys have the hash tag {@code {t}}.
 * Confined to one thread.
 */
public final class CommandRunner {
    private final CommandTable table;
    private final Databases databases;
    private final Slot slot;
    final Call call;

    /** @param commitPath receives the effects */
    public CommandRunner(CommandTable table, Databases databases, CommitPath commitPath) {
        this.table = table;
        this.databases = databases;
        this.slot = databases.get(0).slotOf(Ascii.bytes("{t}"));
        this.call = new Call(
                databases,
                commitPath,
                new CommandStats(table.size()).newShard(),
                new SplittableRandom(1),
                new KeyspaceEvents(KeyspaceEvents.Channels.NONE),
                true);
    }

    /** Runs a command, and returns the reply. */
    public String run(long nowMs, String... words) {
        slot.lock();
        try {
            String reply = execute(null, nowMs, words);
            call.commit();
            return reply;
        } finally {
            slot.unlock();
        }
    }

    /** Begins a script with one command. The script keeps the slot. */
    public void begin(IdleScript script, long nowMs, String... words) {
        slot.lock();
        try {
            script.keep(slot);
            execute(script, nowMs, words);
        } finally {
            slot.unlock();
        }
    }

    /** Ends the script that was begun last. */
    public void end(IdleScript script) {
        slot.lock();
        try {
            call.commit();
            slot.release(script);
        } finally {
            slot.unlock();
        }
    }

    private String execute(@Nullable IdleScript script, long nowMs, String... words) {
        byte[][] arguments = Stream.of(words).map(Ascii::bytes).toArray(byte[][]::new);
        CommandSpec spec = Objects.requireNonNull(table.named(arguments));
        ReplyWriter reply = new ReplyWriter();
        call.begin(null, databases.get(0), reply, nowMs);
        if (script != null) {
            call.group(script);
        }
        if (spec.hasKeys()) {
            call.locked(slot, slot);
        }
        call.command(spec, arguments);
        try {
            call.run(spec.body());
        } catch (CommandException e) {
            reply.error(e.getMessage());
        }
        call.effects().collect();
        return Ascii.string(reply.toByteArray());
    }
}
