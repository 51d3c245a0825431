package dev.rondo.server.relay.sentinel;

import dev.rondo.server.command.CommandException;
import dev.rondo.server.command.CommandSpec;
import dev.rondo.server.command.Errors;
import dev.rondo.server.resp.Ascii;
import dev.rondo.server.resp.ReplyWriter;
import java.util.List;
import java.util.Locale;

/** One request at the sentinel port. */
record SentinelRequest(SentinelClient client, List<byte[]> arguments, ReplyWriter reply) {

    int count() {
        return arguments.size();
    }

    String text(int index) {
        return Ascii.string(arguments.get(index));
    }

    /** An argument in lower case. */
    String word(int index) {
        return text(index).toLowerCase(Locale.ROOT);
    }

    void checkCount(int least, int most) {
        if (count() < least || count() > most) {
            throw CommandException.wrongArity(word(0));
        }
    }

    void checkCountOfSubcommand(int expected) {
        if (count() != expected) {
            throw CommandException.wrongArity(word(0) + "|" + word(1));
        }
    }

    CommandException unknownSubcommand() {
        return new CommandException(Errors.unknownSubcommand(CommandSpec.command(word(0), -2), arguments.get(1)));
    }
}
