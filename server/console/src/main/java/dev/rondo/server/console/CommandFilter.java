package dev.rondo.server.console;

import dev.rondo.server.client.LinkHeaders;
import dev.rondo.server.command.BlockTimeout;
import dev.rondo.server.command.CommandSpec;
import dev.rondo.server.command.CommandTable;
import dev.rondo.server.command.Flag;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * The commands that make no sense in the console, because a connection carries only one group of requests and ends with
 * their replies. All other rules are those of the nodes.
 */
final class CommandFilter {

    private final CommandTable commands;

    CommandFilter(CommandTable commands) {
        this.commands = commands;
    }

    /**
     * Why the console does not send a request, as a sentence; null if it does.
     *
     * @param isInGroup whether other requests share the connection, so that SELECT has a use
     */
    @Nullable String refusal(byte[][] request, boolean isInGroup) {
        CommandSpec spec = commands.named(request);
        if (LinkHeaders.isHeader(request)) { // on a link, a node would believe it
            return "Only the gateway of a node may send this.";
        }
        if (commands.renamed().concerns(request)) { // a link would take the real name
            return "This command is renamed or switched off by rename-command.";
        }
        if (spec == null) {
            return null; // the node says so
        }
        if (isInGroup && spec.is(Flag.SELECTS_DATABASE)) {
            return null;
        }
        String shown = spec.fullName().replace('|', ' ').toUpperCase(Locale.ROOT);
        if (spec.is(Flag.ENDLESS_REPLY)) {
            return shown + " goes on for ever, which the console can't show. Use redis-cli.";
        }
        // The commands that need no login change who is logged in. On a link, RONDO ACT could name any user.
        if (spec.is(Flag.CONNECTION_STATE) || spec.is(Flag.NO_AUTH)) {
            return shown + " concerns a connection, but each command of the console has its own. Use redis-cli.";
        }
        BlockTimeout timeout = spec.blockTimeout();
        if (timeout != null && timeout.isPresent(request)) {
            return shown + " can wait for long, which the console does not do. Use redis-cli.";
        }
        return null;
    }
}
