package dev.rondo.server.command;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Commands on keys that belong together, with their documentation. */
public interface CommandFamily {
    /** Declares the commands. Each call returns new objects, because a {@link CommandTable} numbers them. */
    List<CommandSpec> commands();

    /** The groups of COMMAND DOCS. The text of each is the file {@code <group>.txt} in the folder of this class. */
    List<String> docGroups();

    /** The module that has these commands in Redis; null if they belong to Redis itself. */
    default @Nullable RedisModule module() {
        return null;
    }

    /** Joins the declarations of several classes. */
    @SafeVarargs
    static List<CommandSpec> concat(List<CommandSpec>... parts) {
        List<CommandSpec> all = new ArrayList<>();
        for (List<CommandSpec> part : parts) {
            all.addAll(part);
        }
        return all;
    }

    /** The commands of some families. Each knows the module that it belongs to. */
    static List<CommandSpec> commandsOf(List<CommandFamily> families) {
        List<CommandSpec> all = new ArrayList<>();
        for (CommandFamily family : families) {
            List<CommandSpec> commands = family.commands();
            RedisModule module = family.module();
            if (module != null) {
                commands.forEach(spec -> spec.belongsTo(module));
            }
            all.addAll(commands);
        }
        return all;
    }
}
