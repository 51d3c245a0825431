package dev.rondo.server.engine;

import dev.rondo.server.command.CommandFamily;
import dev.rondo.server.command.CommandSpec;
import dev.rondo.server.command.admin.AclCommands;
import dev.rondo.server.command.admin.ConfigCommands;
import dev.rondo.server.command.admin.DebugCommands;
import dev.rondo.server.command.admin.IntrospectionCommands;
import dev.rondo.server.command.admin.LatencyCommands;
import dev.rondo.server.command.admin.MemoryCommands;
import dev.rondo.server.command.admin.ModuleCommands;
import dev.rondo.server.command.admin.ObserverCommands;
import dev.rondo.server.command.admin.ServerCommands;
import dev.rondo.server.command.connection.ClientCommands;
import dev.rondo.server.command.connection.ConnectionCommands;
import dev.rondo.server.command.connection.PubSubCommands;
import dev.rondo.server.command.connection.TransactionCommands;
import dev.rondo.server.command.migrate.MigrateCommand;
import dev.rondo.server.command.script.FunctionCommands;
import dev.rondo.server.command.script.ScriptCommands;
import dev.rondo.server.dispatch.NodeParts;
import java.util.ArrayList;
import java.util.List;

/** The commands that an {@link Engine} can run by itself, without files and without other nodes. */
public final class EngineCommands {
    private EngineCommands() {}

    /** The commands of some families, and those of transactions. */
    public static List<CommandSpec> ofData(List<CommandFamily> families) {
        List<CommandSpec> all = new ArrayList<>(CommandFamily.commandsOf(families));
        all.addAll(TransactionCommands.commands());
        return all;
    }

    /** The commands about connections and the node itself. */
    public static List<CommandSpec> ofNode(NodeParts parts, List<CommandFamily> families) {
        List<CommandSpec> all = new ArrayList<>();
        all.addAll(new ConnectionCommands(parts).commands());
        all.addAll(new ClientCommands(parts).commands());
        all.addAll(new ServerCommands(parts).commands());
        all.addAll(new ConfigCommands(parts).commands());
        all.addAll(new IntrospectionCommands(parts, families).commands());
        all.addAll(new PubSubCommands(parts).commands());
        all.addAll(new AclCommands(parts).commands());
        all.addAll(new DebugCommands(parts).commands());
        all.addAll(new MemoryCommands(parts).commands());
        all.addAll(ModuleCommands.commands(() -> parts.node().get().commands()));
        all.addAll(new MigrateCommand(parts).commands());

        all.addAll(new ObserverCommands(parts).commands());
        all.addAll(new LatencyCommands(parts).commands());
        all.addAll(new ScriptCommands(parts.scripts(), parts.shared()).commands());
        all.addAll(new FunctionCommands(parts.scripts(), parts.shared()).commands());
        return all;
    }
}
