package dev.rondo.compat.differential.commands;

import dev.rondo.compat.testkit.ServerProcess;
import dev.rondo.compat.testkit.resp.Reply;
import dev.rondo.compat.testkit.resp.RespConnection;
import java.util.Map;
import java.util.TreeMap;

/** Replies to COMMAND, by the full names of commands and subcommands. */
public final class CommandTables {
    private static final int SUBCOMMANDS = 9;

    private CommandTables() {}

    public static Map<String, Reply> of(ServerProcess server) {
        return of(server.ask("COMMAND"));
    }

    /** Returns the table of the server on this port of loopback. */
    public static Map<String, Reply> of(int port) {
        try (RespConnection connection = RespConnection.to(port)) {
            return of(connection.command("COMMAND"));
        }
    }

    static Map<String, Reply> of(Reply command) {
        Map<String, Reply> entries = new TreeMap<>();
        for (Reply entry : command.asList()) {
            entries.put(name(entry), entry);
            for (Reply subcommand : entry.asList().get(SUBCOMMANDS).asList()) {
                entries.put(name(subcommand), subcommand);
            }
        }
        return entries;
    }

    private static String name(Reply entry) {
        return entry.asList().get(0).asText();
    }
}
