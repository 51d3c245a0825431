package dev.rondo.server.types.generic;

import dev.rondo.server.command.CommandFamily;
import dev.rondo.server.command.CommandSpec;
import java.util.List;

/** The commands on keys of any type. */
public final class GenericFamily implements CommandFamily {
    @Override
    public List<CommandSpec> commands() {
        return CommandFamily.concat(
                KeyCommands.commands(),
                ExpiryCommands.commands(),
                KeyspaceCommands.commands(),
                ScanCommands.commands(),
                ObjectCommands.commands(),
                DumpCommands.commands(),
                SortCommands.commands());
    }

    @Override
    public List<String> docGroups() {
        return List.of("generic");
    }
}
