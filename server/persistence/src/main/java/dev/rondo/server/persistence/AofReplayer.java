package dev.rondo.server.persistence;

import dev.rondo.server.command.Arguments;
import dev.rondo.server.command.CommandSpec;
import dev.rondo.server.command.CommandTable;
import dev.rondo.server.dispatch.CommandSlots;
import dev.rondo.server.dispatch.Node;
import dev.rondo.server.dispatch.Scripts;
import dev.rondo.server.keyspace.Databases;
import dev.rondo.server.keyspace.Keyspace;
import dev.rondo.server.keyspace.SlotLocks;
import dev.rondo.server.persistence.aof.LostKeys;
import dev.rondo.server.persistence.aof.file.AofCommand;
import dev.rondo.server.persistence.snapshot.LoadException;
import dev.rondo.server.replay.EffectRunner;
import dev.rondo.server.request.BorrowedValue;
import dev.rondo.server.resp.Ascii;
import dev.rondo.server.scripting.FunctionLibraries.Restoring;
import dev.rondo.server.scripting.ScriptException;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the commands of an AOF when a server without a cluster starts. Nothing expires meanwhile, since the
 * AOF has the deletions too. Used by one thread.
 */
public final class AofReplayer implements Storage.Replay {
    private static final Logger log = LoggerFactory.getLogger(AofReplayer.class);

    private static final String AS_EFFECTS = "; on the old server, set lua-replicate-commands yes and run BGREWRITEAOF";

    private final CommandTable commands;
    private final Databases databases;
    private final Scripts scripts;
    private final EffectRunner runner;
    private final SlotLocks locks = new SlotLocks();
    private final LostKeys lost;
    private long failed;

    public AofReplayer(Node node) {
        this(node, node.databases());
    }

    /** Fills other databases than those of the node. The node still gets the function libraries. */
    public AofReplayer(Node node, Databases databases) {
        this.commands = node.commands();
        this.databases = databases;
        this.scripts = node.scripts();
        this.runner = new EffectRunner(databases, node.commandStats().newShard());
        this.lost = new LostKeys(name -> {
            byte[] key = name.key().bytes();
            databases.get(name.database()).slotOf(key).remove(key, 0);
        });
    }

    @Override
    public void load(List<byte[]> libraries) throws LoadException {
        if (libraries.isEmpty()) {
            return;
        }
        try {
            scripts.libraryChanges().run(all -> all.restore(libraries, Restoring.FLUSH));
        } catch (ScriptException e) {
            throw new LoadException("a function library that can't be loaded: " + e.getMessage());
        }
    }

    @Override
    public void run(AofCommand logged, long nowMs) throws LoadException {
        byte[][] arguments = commands.renamed().fromLog(logged.arguments());
        int database = logged.database();
        requireDatabase(database);
        if (runForeign(arguments, nowMs)) {
            return;
        }
        Keyspace keyspace = databases.get(database);
        CommandSpec spec = commands.named(arguments);
        if (spec != null && !spec.acceptsArity(arguments.length) && !(logged.isOwn() && spec.hasKeys())) {
            throw new LoadException("an invalid " + Ascii.string(arguments[0]));
        }
        if (spec == null || spec.aofReplay() == null) {
            runOnKeys(logged, keyspace, spec, arguments, nowMs);
            return;
        }
        String error = runner.runInKeyspace(keyspace, keyspace.slot(0), nowMs, spec, arguments, BorrowedValue.NONE);
        if (error != null) {
            throw new LoadException("the command " + spec.fullName() + ", which fails: " + error);
        }
        switch (spec.fullName()) {
            case "flushall" -> lost.flushed(name -> true);
            case "flushdb" -> lost.flushed(name -> name.database() == database);
            case "swapdb" -> lost.swapped(Arguments.toInt(arguments[1]), Arguments.toInt(arguments[2]));
            default -> {}
        }
    }

    /** A wrong directive must not cost keys. */
    private void requireDatabase(int database) throws LoadException {
        if (database >= databases.count()) {
            throw new LoadException("a command in database " + database + ", but the directive databases allows only "
                    + databases.count() + " databases");
        }
    }

    @Override
    public List<LostKeys.Name> lostKeys() {
        return lost.all();
    }

    /** Runs a command without keys that only other servers log. Returns false for any other command. */
    private boolean runForeign(byte[][] command, long nowMs) {
        if (Arguments.is(command[0], "trimslots")) { // RANGES count first last ...
            for (int i = 3; i < command.length; i += 2) {
                flushSlots(Arguments.toInt(command[i]), Arguments.toInt(command[i + 1]), nowMs);
            }
            return true;
        }
        if (Arguments.is(command[0], "cluster")) {
            if (Arguments.is(command[1], "flushslot")) {
                flushSlots(Arguments.toInt(command[2]), Arguments.toInt(command[2]), nowMs);
                return true;
            }
            return Arguments.is(command[1], "setslot") || Arguments.is(command[1], "syncslots");
        }
        return Arguments.is(command[0], "script"); // Redis 5 and 6 log it, although scripts come as their effects
    }

    private void flushSlots(int first, int last, long nowMs) {
        for (Keyspace keyspace : databases.existing()) {
            keyspace.replayFlush(nowMs, slot -> slot.index() >= first && slot.index() <= last);
        }
    }

    private void runOnKeys(
            AofCommand logged, Keyspace keyspace, @Nullable CommandSpec spec, byte[][] arguments, long nowMs)
            throws LoadException {
        byte[][] keys = spec == null || !spec.hasKeys() ? null : spec.keys(arguments);
        if (spec == null || keys == null || spec.runsOn() != CommandSpec.RunsOn.EVENT_LOOP) {
            throw new LoadException("the command " + Ascii.string(arguments[0]) + ", which can't be replayed"
                    + (spec != null && spec.name().startsWith("eval") ? AS_EFFECTS : ""));
        }
        if (logged.isOwn()) {
            requireDatabase(spec.otherDatabase(arguments));
        }
        locks.clear();
        CommandSlots.add(locks, databases, keyspace, keys, spec, arguments);
        locks.lock();
        try {
            String error = lost.admits(logged.database(), spec, arguments)
                    ? runner.runInKeyspace(keyspace, locks.first(), nowMs, spec, arguments, BorrowedValue.NONE)
                    : null;
            if (error != null && (logged.isOwn() || EffectRunner.isFault(error))) {
                log.error("{} at offset {} of the append-only log fails: {}", spec.fullName(), logged.offset(), error);
                lost.lose(logged.database(), spec, arguments);
            } else if (error != null) {
                failed++;
                log.debug("The command {} in the log fails", spec.fullName());
            }
        } finally {
            locks.unlock();
        }
    }

    /** The number of Redis's commands that have returned an error. Redis ignores them too. */
    public long failed() {
        return failed;
    }
}
