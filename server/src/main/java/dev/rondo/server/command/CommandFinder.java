package dev.rondo.server.command;

import jdk.internal.vm.annotation.Contended;
import org.jspecify.annotations.Nullable;

/**
 * Finds commands in the {@link CommandTable}, and remembers the last one. Requests of a pipeline often have the same
 * command, and then they share the array of its name. Confined to one thread.
 */
@Contended
public final class CommandFinder {
    private final CommandTable table;
    private byte @Nullable [] lastName;
    private @Nullable CommandSpec last;

    public CommandFinder(CommandTable table) {
        this.table = table;
    }

    /** As {@link CommandTable#find(byte[])}. The array must not be changed afterwards. */
    public @Nullable CommandSpec find(byte[] name) {
        if (name != lastName) {
            last = table.find(name);
            lastName = last == null ? null : name; // an unknown name can be huge
        }
        return last;
    }

    /** As {@link CommandTable#named}. */
    public @Nullable CommandSpec named(byte[][] arguments) {
        return CommandTable.orSubcommand(find(arguments[0]), arguments);
    }
}
