package dev.rondo.server.command;

import dev.rondo.runtime.Copies;
import dev.rondo.server.resp.Ascii;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;

/**
 * The directive rename-command. A request is translated where it enters the server, so that all other parts know only
 * the real names. Immutable.
 */
public final class RenamedCommands {
    public static final RenamedCommands NONE = new RenamedCommands(Map.of());

    private final Map<String, String> newNames;
    private final Map<String, String> realNames = new HashMap<>();
    /** Bit n is set if a name has n bytes, modulo 64. Most requests need no look-up then. */
    private final long lengths;

    /** @param newNames by real name, all in lower case. An empty one switches the command off */
    public RenamedCommands(Map<String, String> newNames) {
        this.newNames = Copies.mapOf(newNames);
        newNames.forEach((real, name) -> realNames.put(name, real));
        realNames.remove("");
        this.lengths = Stream.concat(newNames.keySet().stream(), realNames.keySet().stream())
                .mapToLong(name -> 1L << name.length())
                .reduce(0, (one, other) -> one | other);
    }

    /** Whether the request has the real or the new name of a renamed command. */
    public boolean concerns(byte[][] request) {
        return (lengths & 1L << request[0].length) != 0
                && (newNames.containsKey(nameOf(request)) || realNames.containsKey(nameOf(request)));
    }

    /**
     * Translates the request of a client or script. A name that was taken away gets a NUL at its end. No command has
     * such a name, and error replies don't show that byte.
     */
    public byte[][] fromClient(byte[][] request) {
        return concerns(request)
                ? named(request, realNames.getOrDefault(nameOf(request), Ascii.string(request[0]) + '\0'))
                : request;
    }

    /** Undoes {@link #fromClient}, for a request that another node will translate. */
    public byte[][] asSent(byte[][] request) {
        return translate(request, newNames);
    }

    /** Translates a command of an AOF or a replication stream. Redis writes both names there. */
    public byte[][] fromLog(byte[][] command) {
        return translate(command, realNames);
    }

    private byte[][] translate(byte[][] request, Map<String, String> names) {
        String name = concerns(request) ? names.get(nameOf(request)) : null;
        return name == null ? request : named(request, name);
    }

    private static String nameOf(byte[][] request) {
        return Ascii.string(request[0]).toLowerCase(Locale.ROOT);
    }

    private static byte[][] named(byte[][] request, String name) {
        byte[][] copy = request.clone();
        copy[0] = Ascii.bytes(name);
        return copy;
    }
}
