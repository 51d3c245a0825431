package dev.rondo.server.command;

import java.util.HashSet;
import java.util.List;

/** Bounds the work of commands that answer each short name with a long description, such as COMMAND DOCS. */
public final class RepeatedNames {
    private static final int MAX_REPETITIONS = 128;

    private RepeatedNames() {}

    /** Refuses a request that names the same commands or clients too often. */
    public static void check(List<?> named) {
        if (named.size() - new HashSet<>(named).size() > MAX_REPETITIONS) {
            throw new CommandException("ERR too much work: the request repeats its arguments too often");
        }
    }
}
