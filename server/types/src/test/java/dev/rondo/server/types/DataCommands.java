package dev.rondo.server.types;

import dev.rondo.server.command.CommandFamily;
import dev.rondo.server.command.CommandSpec;
import dev.rondo.server.command.CommandTable;
import dev.rondo.server.command.CommandTester;
import dev.rondo.server.command.TypeDefinition;
import dev.rondo.server.types.generic.PieceCommands;
import java.util.ArrayList;
import java.util.List;

/** The commands that need only the keys. */
public final class DataCommands {
    private static final long MAX_STRING_BYTES = 512L << 20;

    private DataCommands() {}

    /** Those of the classic types, and of further ones. */
    public static List<CommandSpec> with(List<TypeDefinition<?>> further) {
        List<TypeDefinition<?>> types = new ArrayList<>(BuiltIns.DEFINITIONS);
        types.addAll(further);
        List<CommandSpec> all =
                new ArrayList<>(CommandFamily.commandsOf(BuiltIns.families(types, () -> MAX_STRING_BYTES)));
        all.add(CommandSpec.command("rondo", -2)
                .subcommands(PieceCommands.subcommands().toArray(CommandSpec[]::new))
                .container());
        return all;
    }

    /** Those of the classic types. */
    public static List<CommandSpec> classic() {
        return with(List.of());
    }

    /** Runs the classic commands, at a time in the year 2023. */
    public static CommandTester newTester() {
        CommandTester tester = new CommandTester(new CommandTable(classic()), BuiltIns.TYPES);
        tester.nowMs(1_700_000_000_000L);
        return tester;
    }
}
