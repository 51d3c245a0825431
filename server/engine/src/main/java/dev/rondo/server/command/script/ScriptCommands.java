package dev.rondo.server.command.script;

import static dev.rondo.server.command.CommandSpec.command;

import dev.rondo.server.client.Client;
import dev.rondo.server.command.Arguments;
import dev.rondo.server.command.Call;
import dev.rondo.server.command.Category;
import dev.rondo.server.command.CommandException;
import dev.rondo.server.command.CommandSpec;
import dev.rondo.server.command.CommandSpec.ScriptArgument;
import dev.rondo.server.command.Errors;
import dev.rondo.server.command.Flag;
import dev.rondo.server.command.Help;
import dev.rondo.server.command.Routing;
import dev.rondo.server.command.Routing.ResponsePolicy;
import dev.rondo.server.dispatch.ScriptEvaluator;
import dev.rondo.server.dispatch.Scripts;
import dev.rondo.server.dispatch.SharedState;
import dev.rondo.server.resp.Ascii;
import dev.rondo.server.scripting.Script;
import dev.rondo.server.scripting.ScriptException;
import java.util.List;

/** EVAL, its variants, and SCRIPT. */
public final class ScriptCommands {
    /** Memory needed to compile a script, for each byte of its source. */
    private static final long BYTES_PER_SOURCE_BYTE = 100;

    private static final String SCRIPT = "script";
    private static final Category[] SCRIPTING = {Category.SCRIPTING};

    private final Scripts scripts;
    private final SharedState shared;

    public ScriptCommands(Scripts scripts, SharedState shared) {
        this.shared = shared;
        this.scripts = scripts;
    }

    public List<CommandSpec> commands() {
        return List.of(
                writing("eval").scriptArgument(ScriptArgument.SOURCE).runs(call -> eval(call, false)),
                writing("evalsha").scriptArgument(ScriptArgument.DIGEST).runs(call -> evalSha(call, false)),
                reading("eval_ro").scriptArgument(ScriptArgument.SOURCE).runs(call -> eval(call, true)),
                reading("evalsha_ro").scriptArgument(ScriptArgument.DIGEST).runs(call -> evalSha(call, true)),
                command(SCRIPT, -2)
                        .subcommands(
                                help(),
                                sub("flush", -2)
                                        .tips("request_policy:all_nodes", "response_policy:all_succeeded")
                                        .routing(Routing.CLUSTER_STATE)
                                        .runs(this::flush),
                                sub("exists", -3)
                                        .tips("request_policy:all_shards", "response_policy:agg_logical_and")
                                        .routing(Routing.allNodes(ResponsePolicy.AGG_LOGICAL_OR))
                                        .runs(this::exists),
                                sub("kill", 2)
                                        .flags(Flag.ALLOW_BUSY)
                                        .tips("request_policy:all_shards", "response_policy:one_succeeded")
                                        .runs(this::kill),
                                sub("show", 3)
                                        .flags(Flag.STALE)
                                        .routing(Routing.CLUSTER_STATE)
                                        .runs(this::show),
                                sub("debug", 3).routing(Routing.CONNECTION).runs(ScriptCommands::debug),
                                sub("load", 3)
                                        .flags(Flag.STALE)
                                        .tips("request_policy:all_nodes", "response_policy:all_succeeded")
                                        .on(CommandSpec.RunsOn.SCRIPTS)
                                        .scriptArgument(ScriptArgument.SOURCE_TO_LOAD)
                                        .routing(Routing.CLUSTER_STATE)
                                        .runs(this::load))
                        .container());
    }

    /** A command that runs scripts. How a script uses its keys is not known beforehand. */
    private static CommandSpec running(String name) {
        return command(name, -3)
                .flags(Flag.NOSCRIPT, Flag.STALE, Flag.SKIP_MONITOR, Flag.NO_MANDATORY_KEYS, Flag.MOVABLEKEYS)
                .acl(Category.SCRIPTING)
                .on(CommandSpec.RunsOn.SCRIPTS);
    }

    private static CommandSpec writing(String name) {
        return running(name).flags(Flag.MAY_REPLICATE).countedKeys(2, "RW", "access", "update");
    }

    private static CommandSpec reading(String name) {
        return running(name).flags(Flag.READONLY).countedKeys(2, "RO", "access");
    }

    private static CommandSpec sub(String name, int arity) {
        return CommandSpec.subcommand(SCRIPT, name, arity).flags(Flag.NOSCRIPT).acl(Category.SCRIPTING);
    }

    private static CommandSpec help() {
        return Help.of(
                SCRIPT,
                SCRIPTING,
                "DEBUG NO",
                "Scripts can not be debugged here.",
                "EXISTS <sha1> [<sha1> ...]",
                "Tell which scripts the cache has.",
                "FLUSH [ASYNC|SYNC]",
                "Empty the cache of scripts.",
                "KILL",
                "End the scripts that take too long and have not written.",
                "LOAD <script>",
                "Put a script into the cache without running it.",
                "SHOW <sha1>",
                "Return the source of a script in the cache.");
    }

    // ---- EVAL ----

    private void eval(Call call, boolean onlyReads) {
        int keys = keys(call);
        ScriptEvaluator.of(call).evaluate(define(call, call.argument(1), false), keys, onlyReads);
    }

    private Script define(Call call, byte[] body, boolean stays) {
        Script known = stays ? null : scripts.cache().find(body);
        if (known != null) {
            return known;
        }
        if (!call.databases().memory().policy().mayScriptsGrow()) {
            throw new CommandException(Errors.OUT_OF_MEMORY);
        }
        call.memory().requireWorkingRoom(BYTES_PER_SOURCE_BYTE * body.length);
        try {
            return scripts.cache().define(body, stays);
        } catch (ScriptException e) {
            throw new CommandException("ERR " + e.getMessage());
        }
    }

    private void evalSha(Call call, boolean onlyReads) {
        byte[] sha1 = call.argument(1);
        if (sha1.length != Script.SHA1_CHARS) {
            throw new CommandException(Errors.NO_SCRIPT);
        }
        int keys = keys(call);
        Script script = scripts.cache().find(Ascii.string(sha1));
        if (script == null) {
            byte[] source = scripts.cache().source(Ascii.string(sha1));
            if (source == null) {
                throw new CommandException(Errors.NO_SCRIPT);
            }
            script = define(call, source, false);
        }
        ScriptEvaluator.of(call).evaluate(script, keys, onlyReads);
    }

    /** The number of keys, as given in argument 2. */
    private static int keys(Call call) {
        return checkKeys(call, call.longArgument(2));
    }

    /** Returns the number of keys. Fails if it is negative or if there are fewer arguments. */
    static int checkKeys(Call call, long keys) {
        if (keys > call.count() - 3) {
            throw new CommandException("ERR Number of keys can't be greater than number of args");
        }
        if (keys < 0) {
            throw new CommandException("ERR Number of keys can't be negative");
        }
        return (int) keys;
    }

    // ---- SCRIPT ----

    private void load(Call call) {
        byte[] body = call.argument(2);
        shared.checkScript(body);
        String sha1 = define(call, body, true).sha1();
        shared.scriptLoaded(Client.of(call), sha1, body);
        call.reply().bulk(sha1);
    }

    private void exists(Call call) {
        call.reply().array(call.count() - 2);
        for (int i = 2; i < call.count(); i++) {
            call.reply().integer(scripts.cache().source(Ascii.string(call.argument(i))) == null ? 0 : 1);
        }
    }

    private void show(Call call) {
        byte[] source = scripts.cache().source(Ascii.string(call.argument(2)));
        if (source == null) {
            throw new CommandException("NOSCRIPT No matching script.");
        }
        call.reply().bulk(source);
    }

    private void flush(Call call) {
        boolean known = call.count() == 3
                && (Arguments.is(call.argument(2), "sync") || Arguments.is(call.argument(2), "async"));
        if (call.count() > 2 && !known) {
            throw new CommandException("ERR SCRIPT FLUSH only support SYNC|ASYNC option");
        }
        scripts.cache().flush();
        shared.scriptsFlushed(Client.of(call));
        call.reply().ok();
    }

    private void kill(Call call) {
        scripts.kill(false);
        call.reply().ok();
    }

    private static void debug(Call call) {
        if (!Arguments.is(call.argument(2), "no")) {
            throw new CommandException(
                    Arguments.is(call.argument(2), "yes") || Arguments.is(call.argument(2), "sync")
                            ? "ERR Scripts can not be debugged here"
                            : "ERR Use SCRIPT DEBUG YES/SYNC/NO");
        }
        call.reply().ok();
    }
}
