package dev.rondo.server.dispatch;

import dev.rondo.server.client.Client;
import dev.rondo.server.command.Call;
import dev.rondo.server.command.CommandSpec;
import dev.rondo.server.command.CommandSpec.ScriptArgument;
import dev.rondo.server.command.Flag;
import dev.rondo.server.commit.CommitLedger;
import dev.rondo.server.keyspace.Databases;
import dev.rondo.server.keyspace.Key;
import dev.rondo.server.keyspace.Keyspace;
import dev.rondo.server.resp.Ascii;
import dev.rondo.server.scripting.LibraryFunction;
import dev.rondo.server.scripting.Script;
import dev.rondo.server.scripting.ScriptCache;
import dev.rondo.server.scripting.ScriptException;
import dev.rondo.server.scripting.ScriptFlag;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** A request that runs a script. The client is suspended while a script thread has the request. Immutable. */
public final class ScriptRequest implements ScriptTask {
    /**
     * An event loop compiles a script up to this size itself. That is faster than the way to a script thread and back.
     */
    private static final int MAX_INLINE_SOURCE_BYTES = 1024;

    private final Client client;
    private final CommandSpec spec;
    private final byte[][] arguments;
    private final CommandSpec.RunsOn runsOn;
    private final @Nullable Copies copies;

    /**
     * Copies of the keys of a request whose keys are in several slots.
     *
     * @param keys all keys that were copied. Others look as if they did not exist, even in the same slots
     * @param isFull whether a node with some of the keys has no memory for more
     * @param ended gets the reply; null if the request has not run, so that the copies don't count
     */
    record Copies(Keyspace keyspace, Set<Key> keys, boolean isFull, Consumer<@Nullable List<byte[]>> ended) {}

    /** {@code runsOn} is the kind of script thread that the request needs. */
    ScriptRequest(Client client, CommandSpec spec, byte[][] arguments, CommandSpec.RunsOn runsOn) {
        this(client, spec, arguments, runsOn, null);
    }

    /** As the other constructor, for a request that runs on copies of its keys. */
    ScriptRequest(
            Client client, CommandSpec spec, byte[][] arguments, CommandSpec.RunsOn runsOn, @Nullable Copies copies) {
        this.copies = copies;
        this.client = client;
        this.spec = spec;
        this.arguments = arguments;
        this.runsOn = runsOn;
    }

    @Override
    public void runOn(ScriptRunner runner) {
        runner.serve(this);
    }

    /** Disconnects the client, because there may be no memory for an error reply. */
    @Override
    public void failed() {
        leftScriptThread(null, null);
        client.connection().close();
    }

    /** Sends the request through all gates again, on the event loop of its client. */
    void retryLater() {
        leftScriptThread(null, null);
        client.connection().retry(arguments);
    }

    /**
     * Called when a script thread has finished with the request.
     *
     * @param pieces the reply; null if the thread has not answered the request
     */
    void leftScriptThread(@Nullable List<byte[]> pieces, CommitLedger.@Nullable PendingCommits commits) {
        if (copies == null) {
            Dispatcher.of(client).leftScriptThread(this, pieces, commits);
        } else {
            Dispatcher.of(client).leftScriptThread(this, null, null);
            copies.ended.accept(pieces);
        }
    }

    boolean isOnCopies() {
        return copies != null;
    }

    /** Whether another node with keys of the request has no memory for more. */
    boolean isElsewhereFull() {
        return copies != null && copies.isFull;
    }

    /** The keys that the request uses. */
    Keyspace keyspace(Databases databases) {
        return copies == null ? databases.get(client.options().database()) : copies.keyspace;
    }

    /** Whether the request may use the keys of a command. If it runs on copies, it has only those that it has named. */
    boolean mayUse(Call call, CommandSpec command, byte[][] words) {
        return copies == null || CrossSlotRunner.isCopied(copies.keys, call, command, words);
    }

    /** Returns the script that the request names by digest or text; null if the cache does not have it. */
    private @Nullable Script script(ScriptCache cache) {
        return namesDigest() ? cache.find(Ascii.string(arguments[1])) : cache.find(arguments[1]);
    }

    private boolean namesDigest() {
        return spec.scriptArgument() == ScriptArgument.DIGEST;
    }

    /** Whether the request loads a small script, or runs one that will probably end soon. */
    boolean isShort(ScriptCache cache) {
        if (needsFirstThread()) {
            return false;
        }
        if (spec.scriptArgument() == ScriptArgument.SOURCE_TO_LOAD) {
            return arguments[2].length <= MAX_INLINE_SOURCE_BYTES;
        }
        Script script = script(cache);
        return script != null && script.profile().isShort();
    }

    /** Whether the request uses functions, or is a transaction. */
    boolean needsFirstThread() {
        return runsOn == CommandSpec.RunsOn.FUNCTIONS || client.isInTransaction();
    }

    /** Whether the script declares that it may write. A script without flags declares nothing. */
    boolean declaresWrites(Scripts scripts) {
        Set<ScriptFlag> flags = spec.is(Flag.READONLY) ? null : flags(scripts);
        return flags != null && !flags.contains(ScriptFlag.NO_WRITES);
    }

    /** Whether the script or function has the flag no-writes. */
    boolean declaresNoWrites(Scripts scripts) {
        Set<ScriptFlag> flags = flags(scripts);
        return flags != null && flags.contains(ScriptFlag.NO_WRITES);
    }

    /** The flags of the script or function that the request names; null if it has none. */
    private @Nullable Set<ScriptFlag> flags(Scripts scripts) {
        if (arguments.length < 2) {
            return null;
        }
        if (spec.scriptArgument() == ScriptArgument.FUNCTION) {
            LibraryFunction function = scripts.functions().find(Ascii.string(arguments[1]));
            return function == null ? null : function.flags();
        }
        if (namesDigest()) {
            Script script = script(scripts.cache());
            return script == null ? null : script.flags();
        }
        try {
            return spec.scriptArgument() == ScriptArgument.SOURCE ? Script.flags(arguments[1]) : null;
        } catch (ScriptException e) {
            return null; // the command will return the error
        }
    }

    Client client() {
        return client;
    }

    CommandSpec spec() {
        return spec;
    }

    public byte[][] arguments() {
        return arguments;
    }

    CommandSpec.RunsOn runsOn() {
        return runsOn;
    }
}
