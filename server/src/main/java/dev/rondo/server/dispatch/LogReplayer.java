package dev.rondo.server.dispatch;

import dev.rondo.server.command.Arguments;
import dev.rondo.server.command.Call;
import dev.rondo.server.command.CommandException;
import dev.rondo.server.command.CommandSpec;
import dev.rondo.server.command.CommandTable;
import dev.rondo.server.disk.LoadException;
import dev.rondo.server.disk.Storage;
import dev.rondo.server.keyspace.Databases;
import dev.rondo.server.keyspace.Keyspace;
import dev.rondo.server.keyspace.Slot;
import dev.rondo.server.keyspace.SlotLocks;
import dev.rondo.server.pubsub.Broker;
import dev.rondo.server.pubsub.KeyspaceEvents;
import dev.rondo.server.pubsub.Relay;
import dev.rondo.server.rdb.FunctionPayload;
import dev.rondo.server.resp.Ascii;
import dev.rondo.server.resp.ReplyWriter;
import dev.rondo.server.script.FunctionLibraries;
import dev.rondo.server.script.FunctionLibraries.Restoring;
import dev.rondo.server.script.ScriptException;
import java.util.BitSet;
import java.util.List;
import java.util.Locale;
import java.util.SplittableRandom;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the commands of an append-only log when a server without a cluster starts. Nothing expires meanwhile, since the
 * log has the deletions too. Used by one thread.
 */
public final class LogReplayer implements Storage.Replay {
    private static final Logger log = LoggerFactory.getLogger(LogReplayer.class);

    private final CommandTable commands;
    private final Databases databases;
    private final ScriptLanes scripts;
    private final Call call;
    private final ReplyWriter reply = new ReplyWriter(1024);
    private final SlotLocks locks = new SlotLocks();
    private long failed;

    public LogReplayer(Node node) {
        this.commands = node.commands();
        this.databases = node.databases();
        this.scripts = node.scripts();
        this.call = new Call(
                databases,
                (effects, nowMs) -> {},
                node.commandStats().newShard(),
                new SplittableRandom(),
                new KeyspaceEvents(new Broker(Relay.NONE)));
    }

    @Override
    public void load(List<byte[]> libraries) throws LoadException {
        if (!libraries.isEmpty()) {
            change(all -> all.restore(libraries, Restoring.FLUSH));
        }
    }

    private void change(LibraryChanges.Work work) throws LoadException {
        try {
            scripts.libraryChanges().run(work);
        } catch (ScriptException e) {
            throw new LoadException("a function library that can't be loaded: " + e.getMessage());
        }
    }

    @Override
    public void run(int database, byte[][] arguments, long nowMs) throws LoadException {
        if (database >= databases.count()) {
            throw new LoadException("a command in database " + database + ", but the directive databases allows only "
                    + databases.count() + " databases");
        }
        Keyspace keyspace = databases.get(database);
        switch (Ascii.string(arguments[0]).toLowerCase(Locale.ROOT)) {
            case "flushall" -> databases.existing().forEach(each -> flush(each, nowMs));
            case "flushdb" -> flush(keyspace, nowMs);
            case "swapdb" ->
                swap(databases.get(Arguments.toInt(arguments[1])), databases.get(Arguments.toInt(arguments[2])));
            case "function" -> changeLibraries(arguments);
            default -> runOnKeys(keyspace, arguments, nowMs);
        }
    }

    private void changeLibraries(byte[][] arguments) throws LoadException {
        byte[] last = arguments[arguments.length - 1];
        switch (Ascii.string(arguments[1]).toLowerCase(Locale.ROOT)) {
            case "load" -> change(libraries -> libraries.load(last, arguments.length > 3));
            case "delete" -> change(libraries -> libraries.delete(Ascii.string(last)));
            case "flush" -> change(FunctionLibraries::flush);
            case "restore" -> {
                Restoring how = arguments.length > 3
                        ? Restoring.valueOf(Ascii.string(last).toUpperCase(Locale.ROOT))
                        : Restoring.APPEND;
                List<byte[]> codes;
                try {
                    codes = FunctionPayload.parse(arguments[2]);
                } catch (FunctionPayload.FormatException e) {
                    throw new LoadException("FUNCTION RESTORE with a damaged payload");
                }
                change(libraries -> libraries.restore(codes, how));
            }
            default -> throw new LoadException("FUNCTION " + Ascii.string(arguments[1]) + ", which can't be replayed");
        }
    }

    private static void flush(Keyspace keyspace, long nowMs) {
        for (Slot slot = keyspace.nextWithKeys(0); slot != null; slot = keyspace.nextWithKeys(slot.index() + 1)) {
            slot.lock();
            slot.flush(slot.nextVersion(nowMs), true);
            slot.unlock();
        }
    }

    /** Visits only slots with keys. Empty ones have nothing to exchange, since no snapshot runs during a load. */
    private static void swap(Keyspace one, Keyspace other) {
        BitSet filled = new BitSet();
        for (Keyspace each : List.of(one, other)) {
            for (Slot slot = each.nextWithKeys(0); slot != null; slot = each.nextWithKeys(slot.index() + 1)) {
                filled.set(slot.index());
            }
        }
        SlotLocks both = new SlotLocks();
        for (int i = filled.nextSetBit(0); i >= 0; i = filled.nextSetBit(i + 1)) {
            both.clear();
            both.add(one.slot(i));
            both.add(other.slot(i));
            both.lock();
            one.slot(i).swap(other.slot(i));
            both.unlock();
        }
    }

    private void runOnKeys(Keyspace keyspace, byte[][] arguments, long nowMs) throws LoadException {
        CommandSpec spec = commands.named(arguments);
        byte[][] keys = spec == null || !spec.hasKeys() ? null : spec.keys(arguments);
        if (spec == null || keys == null || spec.lane() != CommandSpec.Lane.EVENT_LOOP) {
            throw new LoadException("the command " + Ascii.string(arguments[0]) + ", which can't be replayed");
        }
        locks.clear();
        TransactionRunner.addSlots(locks, databases, keyspace, keys, spec, arguments);
        locks.lock();
        try {
            reply.reset();
            reply.clearError();
            call.beginLoading(keyspace, locks.first(), reply, nowMs);
            call.command(spec, arguments);
            spec.body().run(call);
        } catch (CommandException e) {
            failed++;
            log.debug("The command {} in the log fails: {}", spec.fullName(), e.getMessage());
        } finally {
            locks.unlock();
        }
    }

    /** The number of commands that have returned an error. They have failed for the client, too. */
    public long failed() {
        return failed;
    }
}
