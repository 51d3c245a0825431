package dev.rondo.server.console;

import dev.rondo.server.command.CommandSpec;
import dev.rondo.server.command.CommandTable;
import dev.rondo.server.command.Flag;
import dev.rondo.server.command.LinkHeaders;
import dev.rondo.server.resp.Ascii;
import java.util.Arrays;
import java.util.Locale;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The commands that make no sense in the console, because a connection carries only one group of requests and ends with
 * their replies. All other rules are those of the nodes.
 */
final class Refusals {
    /** Commands that change or concern only the connection. */
    private static final Set<String> OF_CONNECTIONS = Set.of(
            "asking",
            "client|caching",
            "client|reply",
            "client|setname",
            "client|tracking",
            "discard",
            "exec",
            "multi",
            "readonly",
            "readwrite",
            "select",
            "unwatch",
            "watch");
    /** Commands whose replies never end. */
    private static final Set<String> ENDLESS =
            Set.of("monitor", "psubscribe", "psync", "ssubscribe", "subscribe", "sync");
    /** Commands that wait only with the word BLOCK. */
    private static final Set<String> WAITING_WITH_BLOCK = Set.of("xread", "xreadgroup");

    private final CommandTable commands;

    Refusals(CommandTable commands) {
        this.commands = commands;
    }

    /** Why the console does not send a request, as a sentence; null if it does. */
    @Nullable String refusal(byte[][] request) {
        CommandSpec spec = commands.named(request);
        if (LinkHeaders.isHeader(request)) { // after a pass, a node would believe it
            return "Only the gateway of a node may send this.";
        }
        if (spec == null) {
            return null; // the node says so
        }
        String name = spec.fullName();
        String shown = name.replace('|', ' ').toUpperCase(Locale.ROOT);
        if (ENDLESS.contains(name)) {
            return shown + " goes on for ever, which the console can't show. Use redis-cli.";
        }
        // The commands that need no login change who is logged in. After a pass, RONDO ACT could name any user.
        if (OF_CONNECTIONS.contains(name) || spec.is(Flag.NO_AUTH)) {
            return shown + " concerns a connection, but each command of the console has its own. Use redis-cli.";
        }
        if (spec.is(Flag.BLOCKING) && (!WAITING_WITH_BLOCK.contains(name) || hasBlock(request))) {
            return shown + " can wait for long, which the console does not do. Use redis-cli.";
        }
        return null;
    }

    private static boolean hasBlock(byte[][] request) {
        return Arrays.stream(request).anyMatch(word -> Ascii.string(word).equalsIgnoreCase("block"));
    }
}
