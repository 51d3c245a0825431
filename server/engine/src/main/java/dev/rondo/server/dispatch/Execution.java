package dev.rondo.server.dispatch;

import dev.rondo.runtime.Guard;
import dev.rondo.runtime.NodeRuntime;
import dev.rondo.server.client.Client;
import dev.rondo.server.client.session.Tracking;
import dev.rondo.server.command.Arguments;
import dev.rondo.server.command.Call;
import dev.rondo.server.command.Category;
import dev.rondo.server.command.CommandException;
import dev.rondo.server.command.CommandSpec;
import dev.rondo.server.command.CommandSpec.TransactionRole;
import dev.rondo.server.command.CommandStats;
import dev.rondo.server.command.DeferredCommand;
import dev.rondo.server.command.ErrorStats;
import dev.rondo.server.command.Errors;
import dev.rondo.server.command.Faults;
import dev.rondo.server.command.Flag;
import dev.rondo.server.command.RetryCommandException;
import dev.rondo.server.dispatch.observer.Observers;
import dev.rondo.server.keyspace.Databases;
import dev.rondo.server.request.BorrowedValue;
import dev.rondo.server.request.RequestDecoder;
import dev.rondo.server.resp.ReplyWriter;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs commands on a {@link Call}, one after the other, and counts the result of each: processed, failed or rejected.
 * The caller has already taken the command through the gates and locked its slots. Not thread-safe: each event loop and
 * each {@link ScriptRunner} has its own instance.
 */
final class Execution {
    private static final Logger log = LoggerFactory.getLogger(Execution.class);

    private final NodeRuntime runtime;
    private final Databases databases;
    private final Call call;
    private final CommandStats.Shard stats;
    private final ErrorStats errors;
    private final Observers observers;
    private final Quarantine quarantine;
    private long nowMs; // time of the batch: all commands of one read have the same time

    Execution(Node node, Call call) {
        this.runtime = node.runtime();
        this.databases = node.databases();
        this.call = call;
        this.quarantine = new Quarantine(databases);
        this.stats = call.stats();
        this.errors = node.errorStats();
        this.observers = node.observers();
    }

    void beginBatch(long newNowMs) {
        nowMs = newNowMs;
    }

    /** Unix time of the present batch in milliseconds. */
    long nowMs() {
        return nowMs;
    }

    boolean isExec(CommandSpec spec) {
        return spec.is(TransactionRole.EXEC);
    }

    /**
     * Runs one command of the call, counts it, and collects its effects. Turns every exception into an error reply,
     * except {@link RetryCommandException}.
     */
    void run(CommandSpec spec, byte[][] arguments, long startNs) {
        showEarly(spec, arguments);
        run(spec, spec.body(), arguments, startNs, false);
    }

    /**
     * As {@link #run(CommandSpec, byte[][], long)}, for the only command of a call. Commits its effects too, and
     * the time for that counts as a part of the command.
     */
    void runAndCommit(CommandSpec spec, byte[][] arguments, long startNs) {
        int replyStart = call.reply().size();
        showEarly(spec, arguments);
        try {
            perform(spec, spec.body(), arguments, replyStart, false);
        } finally { // even the error reply can fail, if there is no memory for it
            call.commit();
        }
        finish(spec, arguments, replyStart, startNs);
    }

    /** MONITOR shows a script before its commands. */
    private void showEarly(CommandSpec spec, byte[][] arguments) {
        if (spec.is(Flag.SKIP_MONITOR)) {
            observers.show(call, spec, arguments, false);
        }
    }

    /** Continues a command that has begun in another thread. {@code rest} is the remaining part. */
    void resumeRun(CommandSpec spec, CommandSpec.Body rest, byte[][] arguments, long startNs) {
        run(spec, rest, arguments, startNs, false);
    }

    /** As {@link #run(CommandSpec, byte[][], long)}, for a command of a script. */
    void runInScript(CommandSpec spec, byte[][] arguments) {
        run(spec, spec.body(), arguments, runtime.nanoTime(), true);
    }

    private void run(CommandSpec spec, CommandSpec.Body body, byte[][] arguments, long startNs, boolean inScript) {
        int replyStart = call.reply().size();
        perform(spec, body, arguments, replyStart, inScript);
        finish(spec, arguments, replyStart, startNs);
    }

    /** Runs a command and collects its effects. Its reply begins at {@code replyStart}. */
    private void perform(
            CommandSpec spec, CommandSpec.Body body, byte[][] arguments, int replyStart, boolean inScript) {
        ReplyWriter reply = call.reply();
        call.command(spec, arguments);
        try {
            boolean wasCut = reply.isCut(); // by an earlier command of the transaction
            runBody(body, replyStart);
            if (!wasCut) {
                call.memory().replaceCutReply(spec, replyStart);
            }
            call.effects().collect();
            if (spec.is(Flag.READONLY)) {
                remember(spec);
            }
        } catch (RetryCommandException e) {
            throw e;
        } catch (RuntimeException | Error e) {
            call.effects().abort();
            reply.truncate(replyStart);
            reply.error(Faults.report(arguments, e));
        }
        if (!spec.is(Flag.SKIP_MONITOR)) {
            observers.show(call, spec, arguments, inScript);
        }
    }

    /**
     * Counts the command that was performed last, unless it replies later. A failure is only logged, because the
     * command has run, and the rest of its transaction must run too.
     */
    private void finish(CommandSpec spec, byte[][] arguments, int replyStart, long startNs) {
        ReplyWriter reply = call.reply();
        DeferredCommand late = call.late();
        long tookNs = runtime.nanoTime() - startNs;
        if (late != null) {
            late.took(tookNs);
            return;
        }
        try {
            Client client = Client.orNull(call);
            count(client, spec, arguments, call.borrowed(), tookNs, reply);
            if (client != null && !call.isInScript()) {
                observers.served(
                        client, call.keyspace(), spec, arguments, call.borrowed(), tookNs, reply.size() - replyStart);
            }
        } catch (RuntimeException | Error e) {
            Guard.tell(log, "A command can't be counted", e);
        }
    }

    /** Runs the command. After a client's mistake, an error reply replaces what was written so far. */
    private void runBody(CommandSpec.Body body, int replyStart) {
        try {
            quarantine.check(call);
            call.memory().requireRoomInGroup();
            call.run(body);
        } catch (CommandException e) {
            call.reply().truncate(replyStart);
            call.reply().error(e.getMessage());
        }
    }

    /** Counts a finished command, and its error if there is one. Its reply must be the last thing in {@code reply}. */
    private void count(
            @Nullable Client client,
            CommandSpec spec,
            byte[][] arguments,
            BorrowedValue value,
            long tookNs,
            ReplyWriter reply) {
        int id = spec.id();
        stats.processed++;
        stats.countCall(id, tookNs);
        if (observers.isTimingCommands()) {
            stats.took(id, tookNs);
        }
        if (reply.hasError()) {
            stats.countFailure(id);
            countError(reply);
        }
        observers.took(client, spec, arguments, value, tookNs);
    }

    /** Counts a command that is answered later than it ran. Its reply begins at {@code replyStart}. */
    void finished(DeferredCommand late, ReplyWriter reply, int replyStart) {
        if (late.isRefused()) {
            stats.countRejection(late.spec().id());
        } else {
            Client client = Client.of(late.caller());
            count(client, late.spec(), late.arguments(), BorrowedValue.NONE, late.tookNs(), reply);
            stats.elsewhereNs += late.elsewhereNs();
            observers.served(
                    client,
                    databases.get(client.options().database()),
                    late.spec(),
                    late.arguments(),
                    BorrowedValue.NONE,
                    late.tookNs(),
                    reply.size() - replyStart);
        }
    }

    /** Counts an EXEC that has run or refused its commands, and shows it to MONITOR. */
    void executed(CommandSpec spec, byte[][] arguments) {
        stats.processed++;
        stats.countCall(spec.id(), 0);
        if (call.reply().hasError()) {
            stats.countFailure(spec.id());
        }
        observers.show(call, spec, arguments, false);
    }

    /** Counts the last error in the reply, if there is one, and clears it so that it counts only once. */
    void countError(ReplyWriter reply) {
        if (reply.lastError() != null) {
            countError(reply.lastError());
        }
        reply.clearError();
    }

    void countError(String error) {
        stats.errorReplies++;
        errors.count(error);
    }

    /**
     * Remembers what a client with client-side caching has read, to notify it of changes. Skips the commands that run
     * scripts, because each command in a script is remembered by itself.
     */
    @SuppressWarnings("ReferenceEquality")
    private void remember(CommandSpec spec) {
        Client client = Client.orNull(call);
        Tracking tracking = client == null ? Tracking.NONE : client.tracking();
        if (tracking != Tracking.NONE && !spec.categories().contains(Category.SCRIPTING)) {
            tracking.remember(call);
        }
    }

    /** Writes and counts the error of a command in a transaction that may not run. */
    void refuse(ReplyWriter reply, String error) {
        reply.error(error);
        countError(reply);
    }

    /** Counts a command that was not run. */
    void refused(CommandSpec spec) {
        stats.countRejection(spec.id());
    }

    /**
     * Refuses a command at a gate, and thereby the transaction that the command belongs to. {@code spec} is null for an
     * unknown command.
     */
    void reject(Client client, @Nullable CommandSpec spec, ReplyWriter reply, String error) {
        if (spec != null) {
            stats.countRejection(spec.id());
            client.request().received(spec, nowMs);
        }
        if (spec != null && isExec(spec)) {
            client.transaction().close();
            reply.error(Errors.execAborted(error));
        } else {
            client.transaction().markBroken();
            reply.error(error);
        }
    }

    /**
     * Refuses an unknown command. Any web page can make a browser send an HTTP request to this port, with commands in
     * its body. So a line of HTTP ends the connection without a reply, as in Redis.
     */
    void rejectUnknown(Client client, byte[][] arguments, ReplyWriter reply) {
        if (Arguments.is(arguments[0], "post") || Arguments.is(arguments[0], "host:")) {
            client.connection().closeForProtocolError("it has sent HTTP, which can be an attack through a browser");
        } else if (RequestDecoder.wasSkipped(arguments)) {
            reject(client, null, reply, Errors.OUT_OF_MEMORY);
        } else {
            reject(client, null, reply, Errors.unknownCommand(arguments));
        }
    }
}
