package dev.rondo.server.dispatch;

import dev.rondo.server.client.Client;
import dev.rondo.server.command.Call;
import dev.rondo.server.command.CommandException;
import dev.rondo.server.command.CommandSpec;
import dev.rondo.server.command.Errors;
import dev.rondo.server.keyspace.SlotLocks;
import dev.rondo.server.resp.ReplyWriter;
import dev.rondo.server.scripting.Interpreter;
import dev.rondo.server.scripting.LibraryFunction;
import dev.rondo.server.scripting.Script;
import dev.rondo.server.scripting.ScriptFlag;
import dev.rondo.server.scripting.ScriptHost;
import dev.rondo.server.scripting.ScriptMovesException;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Runs the code of EVAL and FCALL, within the limits that its flags declare. It has the interpreter of one
 * {@link ScriptRunner}, and moves between threads with it.
 */
public final class ScriptEvaluator {
    /** Code of a script or function. */
    @FunctionalInterface
    private interface Code {
        void run(byte[][] arguments, ScriptHost host, ReplyWriter to);
    }

    private final Node node;
    private final Call call;
    private final Admission admission;
    private final SlotLocks locks;
    private final Interpreter interpreter;
    private final boolean isFirst;
    private @Nullable Code unfinished; // rest of a script that continues in another thread

    /** @param isFirst whether it belongs to the first script thread, which runs scripts that may touch any slot */
    ScriptEvaluator(CommandContext context, Interpreter interpreter, boolean isFirst) {
        this.node = context.node();
        this.call = context.call();
        this.admission = context.admission();
        this.locks = context.locks();
        this.interpreter = interpreter;
        this.isFirst = isFirst;
    }

    /** The evaluator for a command that runs on the threads for scripts or functions. */
    public static ScriptEvaluator of(Call call) {
        return ScriptRun.of(call).evaluator();
    }

    /**
     * Runs a script for the present command, and writes the reply.
     *
     * @param keys number of keys, which begin at the fourth argument
     * @param onlyReads whether the command must not write
     */
    public void evaluate(Script script, int keys, boolean onlyReads) {
        Set<ScriptFlag> flags = script.flags();
        check(flags, onlyReads);
        boolean mayGrow = flags != null && flags.contains(ScriptFlag.ALLOW_OOM);
        boolean mayCrossSlots = flags == null || flags.contains(ScriptFlag.ALLOW_CROSS_SLOT_KEYS);
        if (!isFirst
                && (script.profile().keepsAll()
                        || mayCrossSlots && !script.profile().isLocal())) {
            throw new NeedsFirstThreadException();
        }
        ScriptRun run = ScriptRun.of(call);
        run(onlyReads || !script.mayWrite(), mayGrow, mayCrossSlots, (arguments, host, to) -> {
            interpreter.run(script, arguments, keys, host, to);
            ScriptCalls calls = run.calls();
            boolean wasShort = interpreter.wasShort() && !(call.isCluster() && calls.hasUsedUnnamedSlots());
            script.profile().record(calls.isLocal(), wasShort, run.slots().keepsAll());
        });
    }

    /** As {@link #evaluate}, for a function. Called only on the first script thread, which has the functions. */
    public void call(LibraryFunction function, int keys, boolean onlyReads) {
        check(function.flags(), onlyReads);
        boolean mustNotWrite = onlyReads || function.flags().contains(ScriptFlag.NO_WRITES);
        boolean mayGrow = function.flags().contains(ScriptFlag.ALLOW_OOM);
        boolean mayCrossSlots = function.flags().contains(ScriptFlag.ALLOW_CROSS_SLOT_KEYS);
        run(
                mustNotWrite,
                mayGrow,
                mayCrossSlots,
                (arguments, host, to) -> node.scripts().functions().call(function, arguments, keys, host, to));
    }

    /**
     * Checks whether a script with these flags may run here. {@code flags} is null if the script declares none.
     *
     * @throws CommandException if it may not
     */
    private void check(@Nullable Set<ScriptFlag> flags, boolean onlyReads) {
        if (flags == null) {
            return;
        }
        boolean writes = !flags.contains(ScriptFlag.NO_WRITES);
        if (call.isCluster() && flags.contains(ScriptFlag.NO_CLUSTER)) {
            throw new CommandException("ERR Can not run script on cluster, 'no-cluster' flag is set.");
        }
        if (writes && onlyReads) {
            throw new CommandException("ERR Can not execute a script with write flag using *_ro command.");
        }
        if (writes && locks.count() > 0) {
            locks.lock();
            try {
                if (!node.commitMode().mayWrite(locks.first())) {
                    throw new CommandException(Errors.NOT_ENOUGH_REPLICAS);
                }
            } finally {
                locks.unlock();
            }
        }
        if (writes && isOutOfMemory() && !flags.contains(ScriptFlag.ALLOW_OOM)) {
            throw new CommandException(
                    Client.of(call).isInTransaction() ? Errors.SCRIPT_WITHOUT_ALLOW_OOM : Errors.OUT_OF_MEMORY);
        }
    }

    private boolean isOutOfMemory() {
        return admission.isOutOfMemory() || ScriptRun.of(call).request().isElsewhereFull();
    }

    private void run(boolean mustNotWrite, boolean mayGrow, boolean mayCrossSlots, Code code) {
        if (!mustNotWrite) {
            call.markAsWrite();
        }
        ScriptRun.of(call).calls().beginScript(mustNotWrite, mayGrow || !isOutOfMemory(), mayCrossSlots);
        run(code);
    }

    /** Runs or continues the code of the present command. */
    private void run(Code code) {
        ScriptCalls calls = ScriptRun.of(call).calls();
        CommandSpec spec = call.spec();
        byte[][] arguments = call.arguments();
        ReplyWriter outer = call.reply();
        boolean moves = false;
        try {
            code.run(arguments, calls, outer);
        } catch (ScriptMovesException e) {
            moves = true;
            unfinished = code;
            throw new OtherThreadException();
        } finally {
            if (!moves) {
                calls.endScript();
            }
            call.reply(outer);
            call.command(spec, arguments); // only the commands in the script have effects
        }
    }

    /**
     * Counts a change of the function libraries, and waits until it is as safe as other writes.
     *
     * @throws CommandException if it is not
     */
    public void commitLibraries() {
        call.stats().changes++;
        String error = node.commitMode().confirmLibraries();
        if (error != null) {
            throw new CommandException(error);
        }
    }

    /** Continues the script that has left its event loop. */
    void resume() {
        run(Objects.requireNonNull(unfinished));
    }

    /** Called at the end of a request. Drops a script that has not ended. */
    void reset() {
        unfinished = null;
        interpreter.giveUp();
    }
}
