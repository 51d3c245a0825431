package dev.rondo.server.command.admin;

import static dev.rondo.server.command.CommandSpec.command;
import static dev.rondo.server.command.CommandSpec.subcommand;

import dev.rondo.server.command.Call;
import dev.rondo.server.command.Category;
import dev.rondo.server.command.CommandException;
import dev.rondo.server.command.CommandSpec;
import dev.rondo.server.command.CommandTable;
import dev.rondo.server.command.Flag;
import dev.rondo.server.command.Help;
import dev.rondo.server.command.RedisModule;
import dev.rondo.server.command.Routing;
import java.util.List;
import java.util.function.Supplier;

/** MODULE. Rondo's modules are built in, and it can't load others. */
public final class ModuleCommands {
    private static final String MODULE = "module";

    private ModuleCommands() {}

    public static List<CommandSpec> commands(Supplier<CommandTable> table) {
        return List.of(command(MODULE, -2)
                .subcommands(
                        Help.of(MODULE, new Category[0], "LIST", "Show the built-in modules."),
                        subcommand(MODULE, "list", 2)
                                .flags(Flag.ADMIN, Flag.NOSCRIPT)
                                .tips("nondeterministic_output_order")
                                .routing(Routing.ANY_NODE)
                                .runs(call -> RedisModule.reply(
                                        call.reply(), table.get().modules())),
                        loading("load", -3),
                        loading("loadex", -3),
                        loading("unload", 3))
                .container());
    }

    private static CommandSpec loading(String name, int arity) {
        return subcommand(MODULE, name, arity)
                .flags(Flag.ADMIN, Flag.NOSCRIPT, Flag.NO_ASYNC_LOADING)
                .routing(Routing.ANY_NODE)
                .runs(ModuleCommands::refuse);
    }

    private static void refuse(Call call) {
        throw new CommandException("ERR Modules of Redis can't run here");
    }
}
