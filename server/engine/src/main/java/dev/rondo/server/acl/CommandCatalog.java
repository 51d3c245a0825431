package dev.rondo.server.acl;

import static java.util.Objects.requireNonNull;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** The commands and categories that rules can name. Immutable. */
public final class CommandCatalog {
    /** All ids are smaller than this, as in Redis. */
    public static final int MAX_COMMANDS = 1024;

    /** Search, time series, vector sets, slot migration, and commands of Redis 6. */
    private static final Pattern OF_OTHER_SERVERS =
            Pattern.compile("@search|@timeseries|(_?ft|ts|search|timeseries)\\.[\\w|]+"
                    + "|v(add|card|dim|emb|getattr|info|ismember|links|randmember|range|rem|setattr|sim)"
                    + "|trimslots|sflush|cluster\\|syncslots|stralgo|post|host:");

    private final Map<String, CommandMetadata> byName = new HashMap<>();
    private final @Nullable CommandMetadata[] byId = new CommandMetadata[MAX_COMMANDS];
    private final Map<String, List<CommandMetadata>> subcommands = new HashMap<>();
    private final Map<String, List<CommandMetadata>> byCategory = new HashMap<>();

    /** {@code categories} must contain all categories, even those without commands. */
    public CommandCatalog(Collection<String> categories, Collection<CommandMetadata> commands) {
        categories.forEach(name -> byCategory.put(name, new ArrayList<>()));
        for (CommandMetadata command : commands) {
            byName.put(command.name(), command);
            byId[command.id()] = command;
            command.categories()
                    .forEach(name -> requireNonNull(byCategory.get(name), name).add(command));
            if (command.isSubcommand()) {
                String container = command.name().substring(0, command.name().indexOf('|'));
                subcommands
                        .computeIfAbsent(container, name -> new ArrayList<>())
                        .add(command);
            }
        }
    }

    /** Finds a command or subcommand by its lower-case name. Returns null if there is none. */
    @Nullable CommandMetadata find(String name) {
        return byName.get(name);
    }

    /** Whether Rondo lacks a command or "@category" that files of Redis or Valkey can name. Its rule has no effect. */
    boolean isOnlyInOtherServers(String name) {
        return OF_OTHER_SERVERS.matcher(name).matches() && find(name) == null && category(name.substring(1)) == null;
    }

    /** The command or subcommand with that id. */
    public CommandMetadata of(int id) {
        CommandMetadata command = byId[id];
        if (command == null) {
            throw new IllegalArgumentException("no command has the id " + id);
        }
        return command;
    }

    /** The subcommands of a container command; empty for any other command. */
    List<CommandMetadata> subcommandsOf(CommandMetadata command) {
        return subcommands.getOrDefault(command.name(), List.of());
    }

    /** The commands in a category, by its lower-case name. Null if there is no such category. */
    @Nullable List<CommandMetadata> category(String name) {
        return byCategory.get(name);
    }
}
