package dev.rondo.server.command.admin;

import static dev.rondo.server.command.CommandSpec.command;

import dev.rondo.server.command.Arguments;
import dev.rondo.server.command.Call;
import dev.rondo.server.command.Category;
import dev.rondo.server.command.CommandException;
import dev.rondo.server.command.CommandSpec;
import dev.rondo.server.command.Flag;
import dev.rondo.server.command.Help;
import dev.rondo.server.command.Routing;
import dev.rondo.server.dispatch.NodeParts;
import dev.rondo.server.metrics.CommandLog;
import dev.rondo.server.resp.ReplyWriter;
import java.util.List;

/** SLOWLOG, and COMMANDLOG of Valkey, which also has logs of large requests and replies. */
final class CommandLogCommands {
    private static final Category[] NONE = {};
    private static final String SLOWLOG = "slowlog";
    private static final String COMMANDLOG = "commandlog";
    /** Number of entries that SLOWLOG GET returns by default. */
    private static final long ENTRIES = 10;

    private final NodeParts parts;

    CommandLogCommands(NodeParts parts) {
        this.parts = parts;
    }

    List<CommandSpec> commands() {
        return List.of(
                command(SLOWLOG, -2)
                        .subcommands(
                                getter(SLOWLOG, -2).runs(this::getSlow),
                                Help.of(
                                        SLOWLOG,
                                        NONE,
                                        "GET [<count>]",
                                        "Show the latest slow commands (10 unless told, -1 for all): id, Unix time,"
                                                + " microseconds, arguments, address and name of the client.",
                                        "LEN",
                                        "Tell how many slow commands are kept.",
                                        "RESET",
                                        "Forget them."),
                                counter(SLOWLOG, 2).runs(call -> count(call, CommandLog.Kind.SLOW)),
                                resetter(SLOWLOG, 2).runs(call -> reset(call, CommandLog.Kind.SLOW)))
                        .container(),
                command(COMMANDLOG, -2)
                        .subcommands(
                                getter(COMMANDLOG, 4)
                                        .runs(call -> get(call, countArgument(call), kindArgument(call, 3))),
                                Help.of(
                                        COMMANDLOG,
                                        NONE,
                                        "GET <count> <type>",
                                        "Show the latest commands of a log (-1 for all): id, Unix time, microseconds or"
                                                + " bytes, arguments, address and name of the client.",
                                        "LEN <type>",
                                        "Tell how many commands a log has.",
                                        "RESET <type>",
                                        "Forget them. The types are slow, large-request and large-reply."),
                                counter(COMMANDLOG, 3).runs(call -> count(call, kindArgument(call, 2))),
                                resetter(COMMANDLOG, 3).runs(call -> reset(call, kindArgument(call, 2))))
                        .container());
    }

    private static CommandSpec getter(String container, int arity) {
        return sub(container, "get", arity).tips("request_policy:all_nodes", "nondeterministic_output");
    }

    private static CommandSpec counter(String container, int arity) {
        return sub(container, "len", arity)
                .tips("request_policy:all_nodes", "response_policy:agg_sum", "nondeterministic_output");
    }

    private static CommandSpec resetter(String container, int arity) {
        return sub(container, "reset", arity).tips("request_policy:all_nodes", "response_policy:all_succeeded");
    }

    private static CommandSpec sub(String container, String name, int arity) {
        return CommandSpec.subcommand(container, name, arity)
                .flags(Flag.ADMIN, Flag.LOADING, Flag.STALE)
                .routing(Routing.ONE_NODE);
    }

    private CommandLog log(CommandLog.Kind kind) {
        return parts.node().get().observers().log(kind);
    }

    private static CommandLog.Kind kindArgument(Call call, int index) {
        for (CommandLog.Kind kind : CommandLog.Kind.values()) {
            if (Arguments.is(call.argument(index), kind.label())) {
                return kind;
            }
        }
        throw new CommandException("ERR type should be one of the following: slow, large-request, large-reply");
    }

    private static long countArgument(Call call) {
        return Arguments.toLong(
                call.argument(2), -1, Long.MAX_VALUE, "ERR count should be greater than or equal to -1");
    }

    private void getSlow(Call call) {
        if (call.count() > 3) {
            throw new CommandException(
                    "ERR unknown subcommand or wrong number of arguments for 'get'." + " Try SLOWLOG HELP.");
        }
        get(call, call.count() == 3 ? countArgument(call) : ENTRIES, CommandLog.Kind.SLOW);
    }

    /** A negative {@code count} means all entries. */
    private void get(Call call, long count, CommandLog.Kind kind) {
        List<CommandLog.Entry> entries = log(kind).latest(count < 0 ? Long.MAX_VALUE : count);
        ReplyWriter reply = call.reply();
        reply.array(entries.size());
        for (CommandLog.Entry entry : entries) {
            reply.array(6);
            reply.integer(entry.id());
            reply.integer(entry.second());
            reply.integer(entry.cost());
            reply.array(entry.arguments().size());
            entry.arguments().forEach(reply::bulk);
            reply.bulk(entry.address());
            reply.bulk(entry.clientName());
        }
    }

    private void count(Call call, CommandLog.Kind kind) {
        call.reply().integer(log(kind).size());
    }

    private void reset(Call call, CommandLog.Kind kind) {
        log(kind).reset();
        call.reply().ok();
    }
}
