package dev.rondo.server.cli.transfer;

import java.io.IOException;
import java.io.PrintStream;
import redis.clients.jedis.Jedis;

/** Restores something other than keys. Its constructor checks what it can, and changes nothing. */
sealed interface RestoreStep permits SettingsRestore, UsersRestore {
    default void beforeKeys(Jedis target, PrintStream out) {}

    void afterKeys(Jedis target) throws IOException;

    /** Says what has changed and what has not. Called only if the whole restore has succeeded. */
    void report(PrintStream out);
}
