package dev.rondo.server.types.generic;

import static dev.rondo.server.command.CommandSpec.command;
import static dev.rondo.server.command.CommandSpec.subcommand;

import dev.rondo.server.command.Call;
import dev.rondo.server.command.Category;
import dev.rondo.server.command.CommandException;
import dev.rondo.server.command.CommandSpec;
import dev.rondo.server.command.Flag;
import dev.rondo.server.command.Routing;
import dev.rondo.server.datatype.DataType;
import dev.rondo.server.keyspace.Entry;
import dev.rondo.server.keyspace.LruLfuClock;
import dev.rondo.server.memory.EvictionRules;
import dev.rondo.server.resp.ReplyWriter;
import java.util.List;

/** OBJECT: information about the representation and the use of a value. */
final class ObjectCommands {
    private static final String AFTER_A_SWITCH = " Please note that when switching between policies at runtime LRU and"
            + " LFU data will take some time to adjust.";

    private static final String[] HELP = {
        "OBJECT <subcommand> [<arg> [value] [opt] ...]. Subcommands are:",
        "ENCODING <key>",
        "    Return the kind of internal representation used in order to store the value",
        "    associated with a <key>.",
        "FREQ <key>",
        "    Return the access frequency index of the <key>. The returned integer is",
        "    proportional to the logarithm of the recent access frequency of the key.",
        "IDLETIME <key>",
        "    Return the idle time of the <key>, that is the approximated number of",
        "    seconds elapsed since the last access to the key.",
        "REFCOUNT <key>",
        "    Return the number of references of the value associated with the specified",
        "    <key>.",
        "HELP",
        "    Print this help."
    };

    private ObjectCommands() {}

    static List<CommandSpec> commands() {
        return List.of(command("object", -2)
                .subcommands(
                        subcommand("object", "encoding", 3)
                                .flags(Flag.READONLY)
                                .acl(Category.KEYSPACE)
                                .keys(2, 2, 1, "RO")
                                .tips("nondeterministic_output")
                                .runs(ObjectCommands::encoding),
                        subcommand("object", "freq", 3)
                                .flags(Flag.READONLY)
                                .acl(Category.KEYSPACE)
                                .keys(2, 2, 1, "RO")
                                .tips("nondeterministic_output")
                                .runs(ObjectCommands::frequency),
                        subcommand("object", "idletime", 3)
                                .flags(Flag.READONLY)
                                .acl(Category.KEYSPACE)
                                .keys(2, 2, 1, "RO")
                                .tips("nondeterministic_output")
                                .runs(ObjectCommands::idleTime),
                        subcommand("object", "refcount", 3)
                                .flags(Flag.READONLY)
                                .acl(Category.KEYSPACE)
                                .keys(2, 2, 1, "RO")
                                .tips("nondeterministic_output")
                                .runs(ObjectCommands::references),
                        subcommand("object", "help", 2)
                                .flags(Flag.LOADING, Flag.STALE)
                                .acl(Category.KEYSPACE)
                                .routing(Routing.ANY_NODE)
                                .runs(ObjectCommands::help))
                .container());
    }

    private static void encoding(Call call) {
        Entry entry = call.keys().inspect(call.argument(2));
        if (entry == null) {
            call.reply().nullBulk();
        } else {
            call.reply().bulk(DataType.encoding(entry.value(), entry.name().length));
        }
    }

    private static void frequency(Call call) {
        Entry entry = call.keys().inspect(call.argument(2));
        if (entry == null) {
            call.reply().nullBulk();
            return;
        }
        EvictionRules rules = call.databases().memory().rules();
        if (!rules.policy().countsUses()) {
            throw new CommandException(
                    "ERR An LFU maxmemory policy is not selected, access frequency not tracked." + AFTER_A_SWITCH);
        }
        call.reply().integer(call.databases().memory().eviction().frequency(entry, call.nowMs()));
    }

    private static void idleTime(Call call) {
        Entry entry = call.keys().inspect(call.argument(2));
        if (entry == null) {
            call.reply().nullBulk();
            return;
        }
        if (call.databases().memory().rules().policy().countsUses()) {
            throw new CommandException(
                    "ERR An LFU maxmemory policy is selected, idle time not tracked." + AFTER_A_SWITCH);
        }
        call.reply().integer(LruLfuClock.idleSeconds(entry.lruField(), call.nowMs()));
    }

    /** Keys share no values. */
    private static void references(Call call) {
        if (call.keys().inspect(call.argument(2)) == null) {
            call.reply().nullBulk();
        } else {
            call.reply().integer(1);
        }
    }

    private static void help(Call call) {
        ReplyWriter reply = call.reply();
        reply.array(HELP.length);
        for (String line : HELP) {
            reply.simple(line);
        }
    }
}
