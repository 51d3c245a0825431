package dev.rondo.server.persistence;

import static dev.rondo.server.command.CommandSpec.command;

import dev.rondo.server.client.Client;
import dev.rondo.server.client.DiskWork;
import dev.rondo.server.command.Arguments;
import dev.rondo.server.command.Call;
import dev.rondo.server.command.Category;
import dev.rondo.server.command.CommandException;
import dev.rondo.server.command.CommandSpec;
import dev.rondo.server.command.Flag;
import dev.rondo.server.command.Routing;
import dev.rondo.server.net.Connection;
import dev.rondo.server.persistence.aof.Aof;
import dev.rondo.server.persistence.snapshot.Snapshots;
import java.io.IOException;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** BGREWRITEAOF, BGSAVE, LASTSAVE and SAVE. */
public final class SnapshotCommands {
    private static final Logger log = LoggerFactory.getLogger(SnapshotCommands.class);
    private static final String IN_PROGRESS = "ERR Background save already in progress";
    private static final String IN_REWRITE =
            "ERR Another child process is active (AOF?): can't BGSAVE right now. Use BGSAVE SCHEDULE in order to"
                    + " schedule a BGSAVE whenever possible.";
    private static final String AT_GATEWAY =
            "ERR A snapshot has only the slots of one node. Ask the client port of that node, or save the whole"
                    + " cluster with 'rondo backup' or 'rondo export'.";
    private static final long MS_PER_S = 1000;

    private final Storage storage;

    public SnapshotCommands(Storage storage) {

        this.storage = storage;
    }

    public List<CommandSpec> commands() {
        return List.of(
                saving("bgrewriteaof", 1).runs(this::rewriteLog),
                saving("bgsave", -1).runs(this::saveInBackground),
                saving("save", 1).flags(Flag.NO_MULTI).runs(this::save),
                command("lastsave", 1)
                        .flags(Flag.LOADING, Flag.STALE, Flag.FAST)
                        .acl(Category.ADMIN, Category.DANGEROUS)
                        .tips("nondeterministic_output")
                        .routing(Routing.unsupported(AT_GATEWAY))
                        .runs(this::lastSave));
    }

    private static CommandSpec saving(String name, int arity) {
        return command(name, arity)
                .flags(Flag.ADMIN, Flag.NOSCRIPT, Flag.NO_ASYNC_LOADING)
                .routing(Routing.unsupported(AT_GATEWAY));
    }

    private Snapshots snapshots() {
        return storage.snapshots();
    }

    private Aof aof() {
        return storage.aof();
    }

    private void rewriteLog(Call call) {
        Aof aof = aof();
        if (!aof.isEnabled()) {
            throw new CommandException("ERR There is no append-only file to rewrite: appendonly is no");
        }
        if (aof.rewrites().isRunning()) {
            throw new CommandException("ERR Background append only file rewriting already in progress");
        }
        if (Client.of(call).isInTransaction()) {
            aof.rewrites().schedule();
        } else if (aof.rewrites().runInBackground()) {
            call.reply().simple("Background append only file rewriting started");
            return;
        }
        call.reply().simple("Background append only file rewriting scheduled");
    }

    private void cancel(Call call) {
        if (snapshots().cancel()) {
            call.reply().simple("Background saving cancelled");
        } else if (snapshots().unschedule()) {
            call.reply().simple("Scheduled background saving cancelled");
        } else {
            throw new CommandException("ERR Background saving is currently not in progress or scheduled");
        }
    }

    private void saveInBackground(Call call) {
        if (call.count() == 2 && Arguments.is(call.argument(1), "cancel")) {
            cancel(call);
            return;
        }
        if (call.count() > 2 || call.count() == 2 && !Arguments.is(call.argument(1), "schedule")) {
            throw CommandException.syntax();
        }
        boolean isInTransaction = Client.of(call).isInTransaction();
        Connection connection = Client.of(call).connection();
        // As after the fork of Redis, no write that follows the reply is in the file.
        Runnable answer = () -> connection.resume(reply -> reply.simple("Background saving started"));
        if (!isInTransaction && snapshots().saveInBackground(answer)) {
            connection.suspend();
        } else if (snapshots().isSaving()) {
            throw new CommandException(IN_PROGRESS);
        } else if (isInTransaction || call.count() == 2) {
            snapshots().schedule();
            call.reply().simple("Background saving scheduled");
        } else { // without a rewrite, a snapshot was in the way and has just ended
            throw new CommandException(aof().rewrites().isRunning() ? IN_REWRITE : IN_PROGRESS);
        }
    }

    /** Other clients are served meanwhile, unlike in Redis. */
    private void save(Call call) {
        DiskWork.answer(call, "save", () -> {
            try {
                boolean saved = snapshots().save();
                return reply -> {
                    if (saved) {
                        reply.ok();
                    } else {
                        reply.error(IN_PROGRESS);
                    }
                };
            } catch (IOException e) {
                log.error("SAVE has failed", e);
                return reply -> reply.error("ERR " + e.getMessage());
            }
        });
    }

    /** Returns the start time before the first save, as Redis does. */
    private void lastSave(Call call) {
        call.reply().integer(snapshots().savedAtMs() / MS_PER_S);
    }
}
