package dev.rondo.server.command.migrate;

import dev.rondo.server.command.Arguments;
import dev.rondo.server.command.Call;
import dev.rondo.server.command.CommandException;
import dev.rondo.server.command.KeySpec;
import dev.rondo.server.resp.Ascii;
import java.util.Objects;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The arguments of MIGRATE. Immutable.
 *
 * @param port the port of the target; 0 if the argument is not a valid port
 * @param database the number of the database on the target
 * @param timeoutMs maximum time without a sign of life from the target, in milliseconds
 * @param copy whether the keys also stay here
 * @param replace whether the keys replace existing keys on the target
 * @param username the user to log in as; null for a login with the password alone
 * @param password the password for the login; null for no login
 * @param keys the keys to send
 */
record MigrateOptions(
        String host,
        int port,
        long database,
        int timeoutMs,
        boolean copy,
        boolean replace,
        byte @Nullable [] username,
        byte @Nullable [] password,
        byte[][] keys) {
    private static final int KEY = 3;
    private static final int FIRST = 6;
    private static final int DEFAULT_TIMEOUT_MS = 1000;
    private static final int MAX_PORT = 65_535;

    static MigrateOptions parse(Call call) {
        boolean copy = false;
        boolean replace = false;
        byte[] username = null;
        byte[] password = null;
        for (int i = FIRST; i < call.count(); i++) {
            byte[] option = call.argument(i);
            int following = call.count() - i - 1;
            if (Arguments.is(option, "copy")) {
                copy = true;
            } else if (Arguments.is(option, "replace")) {
                replace = true;
            } else if (Arguments.is(option, "auth") && following >= 1) {
                password = call.argument(++i);
            } else if (Arguments.is(option, "auth2") && following >= 2) {
                username = call.argument(++i);
                password = call.argument(++i);
            } else if (Arguments.is(option, "keys")) {
                if (call.argument(KEY).length != 0) {
                    throw new CommandException("ERR When using MIGRATE KEYS option, the key argument must be set to the"
                            + " empty string");
                }
                break;
            } else {
                throw CommandException.syntax();
            }
        }
        long timeoutMs = call.longArgument(5);
        long database = call.longArgument(4);
        return new MigrateOptions(
                Ascii.cString(call.argument(1)),
                port(call.argument(2)),
                database,
                timeoutMs <= 0 ? DEFAULT_TIMEOUT_MS : (int) Math.min(Integer.MAX_VALUE, timeoutMs),
                copy,
                replace,
                username,
                password,
                Objects.requireNonNull(KeySpec.at(keyPositions(call.arguments()), call.arguments())));
    }

    private static int port(byte[] text) {
        Long port = Arguments.longOrNull(text);
        return port == null || port < 0 || port > MAX_PORT ? 0 : (int) (long) port;
    }

    /** The number of secret arguments that follow a word. */
    static int secretsBehind(byte[] word) {
        if (Arguments.is(word, "auth2")) {
            return 2;
        }
        return Arguments.is(word, "auth") ? 1 : 0;
    }

    /** The key argument or, if it is empty, the keys after the word KEYS. */
    static int[] keyPositions(byte[][] arguments) {
        int[] one = {KEY};
        for (int i = FIRST; i < arguments.length; i++) {
            if (Arguments.is(arguments[i], "keys")) {
                return arguments[KEY].length > 0
                        ? one
                        : IntStream.range(i + 1, arguments.length).toArray();
            }
            if (Arguments.is(arguments[i], "auth")) {
                i++;
            } else if (Arguments.is(arguments[i], "auth2")) {
                i += 2;
            }
        }
        return one;
    }
}
