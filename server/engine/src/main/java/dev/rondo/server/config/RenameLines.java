package dev.rondo.server.config;

import dev.rondo.server.command.CommandSpec;
import dev.rondo.server.command.RenamedCommands;
import dev.rondo.server.resp.Ascii;
import java.util.Collection;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/** The "rename-command" lines. New names serve as passwords, so neither CONFIG GET nor an error shows them. */
public final class RenameLines {
    static final String NAME = "rename-command";

    private final Map<String, String> newNames = new HashMap<>();

    RenameLines() {}

    /** @param value the command, a blank, and the new name, which may be empty */
    void add(byte[] value) throws ConfigException {
        String[] names = Ascii.string(value).toLowerCase(Locale.ROOT).split(" ", -1);
        if (names.length != 2) {
            throw new ConfigException("wrong number of arguments");
        }
        if (!names[1].isEmpty() && newNames.containsValue(names[1])) {
            throw new ConfigException("Target command name already exists");
        }
        if (newNames.putIfAbsent(names[0], names[1]) != null) {
            throw new ConfigException("the command is renamed twice");
        }
    }

    /** Checks the lines against the commands of a node. A typo must not leave a command open. */
    public RenamedCommands of(Collection<CommandSpec> commands) throws StartException {
        Set<String> known = commands.stream().map(CommandSpec::name).collect(Collectors.toSet());
        for (Map.Entry<String, String> each : newNames.entrySet()) {
            if (!known.contains(each.getKey())) {
                throw new StartException(NAME + " " + each.getKey() + ": there is no such command");
            }
            if (known.contains(each.getValue()) && !each.getValue().equals(each.getKey())) {
                throw new StartException(NAME + " " + each.getKey() + ": another command has the new name");
            }
        }
        return new RenamedCommands(newNames);
    }
}
