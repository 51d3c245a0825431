package dev.rondo.server.command.admin;

import static dev.rondo.server.command.CommandSpec.command;
import static java.util.Objects.requireNonNullElse;

import dev.rondo.server.command.Arguments;
import dev.rondo.server.command.Call;
import dev.rondo.server.command.Category;
import dev.rondo.server.command.CommandException;
import dev.rondo.server.command.CommandFamily;
import dev.rondo.server.command.CommandSpec;
import dev.rondo.server.command.CommandTable;
import dev.rondo.server.command.Flag;
import dev.rondo.server.command.Help;
import dev.rondo.server.command.KeySpec;
import dev.rondo.server.command.Redaction;
import dev.rondo.server.command.RepeatedNames;
import dev.rondo.server.command.Routing;
import dev.rondo.server.dispatch.NodeParts;
import dev.rondo.server.encoding.Glob;
import dev.rondo.server.resp.Ascii;
import dev.rondo.server.resp.ReplyWriter;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** COMMAND and its subcommands: the command table, for clients that use it for routing or completion. */
public final class IntrospectionCommands {
    private static final String COMMAND = "command";
    private static final Category[] CONNECTION = {Category.CONNECTION};

    private final NodeParts parts;
    private final List<CommandFamily> families;
    private volatile @Nullable CommandDocs docs;

    public IntrospectionCommands(NodeParts parts, List<CommandFamily> families) {
        this.parts = parts;
        this.families = families;
    }

    public List<CommandSpec> commands() {
        return List.of(command(COMMAND, -1)
                .flags(Flag.LOADING, Flag.STALE)
                .acl(Category.CONNECTION)
                .tips("nondeterministic_output_order")
                .subcommands(
                        sub("count", 2)
                                .runs(call ->
                                        call.reply().integer(table().commands().size())),
                        sub("docs", -2).tips("nondeterministic_output_order").runs(this::docs),
                        sub("getkeys", -3).redacts(Redaction.from(3)).runs(call -> keys(call, false)),
                        sub("getkeysandflags", -3).redacts(Redaction.from(3)).runs(call -> keys(call, true)),
                        help(),
                        sub("info", -2).tips("nondeterministic_output_order").runs(this::info),
                        sub("list", -2).tips("nondeterministic_output_order").runs(this::list))
                .routing(Routing.ANY_NODE)
                .runs(this::describeAll));
    }

    private static CommandSpec sub(String name, int arity) {
        return CommandSpec.subcommand(COMMAND, name, arity)
                .flags(Flag.LOADING, Flag.STALE)
                .acl(Category.CONNECTION)
                .routing(Routing.ANY_NODE);
    }

    private static CommandSpec help() {
        return Help.of(
                COMMAND,
                CONNECTION,
                "(no subcommand)",
                "Describe every command: arity, flags, keys, categories.",
                "COUNT",
                "Tell how many commands there are.",
                "DOCS [<command> ...]",
                "Document the commands named, or all.",
                "GETKEYS <command> [<arg> ...]",
                "Pick the keys out of a full command.",
                "GETKEYSANDFLAGS <command> [<arg> ...]",
                "Pick the keys out of a full command, with what it does to them.",
                "INFO [<command> ...]",
                "Describe the commands named, or all.",
                "LIST [FILTERBY (ACLCAT <category> | PATTERN <pattern> | MODULE <name>)]",
                "List the names of the commands.");
    }

    private CommandTable table() {
        return parts.node().get().commands();
    }

    private void describeAll(Call call) {
        parts.slowReplies().answer(call, reply -> {
            reply.array(table().commands().size());
            table().commands().forEach(spec -> CommandEntry.write(reply, spec));
        });
    }

    private void info(Call call) {
        ReplyWriter reply = call.reply();
        if (call.count() == 2) {
            describeAll(call);
            return;
        }
        RepeatedNames.check(named(call));
        reply.array(call.count() - 2);
        for (int i = 2; i < call.count(); i++) {
            CommandSpec spec = table().findFull(Ascii.string(call.argument(i)));
            if (spec == null) {
                reply.nullBulk();
            } else {
                CommandEntry.write(reply, spec);
            }
        }
    }

    /** The known commands among the arguments. */
    private List<CommandSpec> named(Call call) {
        List<CommandSpec> named = new ArrayList<>();
        for (int i = 2; i < call.count(); i++) {
            CommandSpec spec = table().findFull(Ascii.string(call.argument(i)));
            if (spec != null) {
                named.add(spec);
            }
        }
        return named;
    }

    private void docs(Call call) {
        List<CommandSpec> documented = call.count() == 2 ? List.copyOf(table().commands()) : named(call);
        RepeatedNames.check(documented);
        parts.slowReplies().answer(call, reply -> {
            reply.map(documented.size());
            for (CommandSpec spec : documented) {
                reply.bulk(spec.fullName());
                documentation().write(reply, spec);
            }
        });
    }

    /** Loaded on first use. Threads that need it at the same moment may load it twice. */
    private CommandDocs documentation() {
        CommandDocs present = docs;
        if (present == null) {
            present = CommandDocs.load(families);
            docs = present;
        }
        return present;
    }

    private void keys(Call call, boolean withFlags) {
        byte[][] arguments = Arrays.copyOfRange(call.arguments(), 2, call.count());
        CommandSpec spec = table().named(arguments);
        if (spec == null) {
            throw new CommandException("ERR Invalid command specified");
        }
        if (spec.keySpecs().stream().allMatch(KeySpec::isNotKey)) {
            throw new CommandException("ERR The command has no key arguments");
        }
        if (!spec.acceptsArity(arguments.length)) {
            throw new CommandException("ERR Invalid number of arguments specified for command");
        }
        int[] keys = requireNonNullElse(spec.documentedKeyPositions(arguments), new int[0]);
        if (keys.length == 0 && !spec.is(Flag.NO_MANDATORY_KEYS)) {
            throw new CommandException("ERR Invalid arguments specified for command");
        }
        writeKeys(call.reply(), spec, arguments, keys, withFlags);
    }

    private static void writeKeys(
            ReplyWriter reply, CommandSpec spec, byte[][] arguments, int[] positions, boolean withFlags) {
        Map<Integer, List<String>> flagsByPosition = withFlags ? flagsByPosition(spec, arguments) : Map.of();
        List<String> otherwise = spec.keySpecs().getLast().flags();
        reply.array(positions.length);
        for (int at : positions) {
            if (withFlags) {
                reply.array(2);
            }
            reply.bulk(arguments[at]);
            if (withFlags) {
                List<String> flags = new ArrayList<>(flagsByPosition.getOrDefault(at, otherwise));
                flags.remove("incomplete"); // describes a key spec, not a key
                CommandEntry.keyFlags(reply, flags);
            }
        }
    }

    /** The flags of the keys that the key specs find. The last spec describes all other keys. */
    private static Map<Integer, List<String>> flagsByPosition(CommandSpec spec, byte[][] arguments) {
        Map<Integer, List<String>> flags = new HashMap<>();
        for (KeySpec each : spec.keySpecs()) {
            for (int at : Objects.requireNonNullElse(each.positions(arguments), new int[0])) {
                flags.putIfAbsent(at, spec.keyFlags(each, arguments));
            }
        }
        return flags;
    }

    private void list(Call call) {
        Predicate<CommandSpec> filter = spec -> true;
        if (call.count() == 5 && Arguments.is(call.argument(2), "filterby")) {
            filter = filter(call.argument(3), call.argument(4));
        } else if (call.count() != 2) {
            throw CommandException.syntax();
        }
        List<String> names = new ArrayList<>();
        for (CommandSpec spec : table().all()) {
            if (filter.test(spec)) {
                names.add(spec.fullName());
            }
        }
        call.reply().array(names.size());
        names.forEach(call.reply()::bulk);
    }

    private static Predicate<CommandSpec> filter(byte[] kind, byte[] value) {
        if (Arguments.is(kind, "module")) {
            return spec -> spec.module() != null && spec.module().name().equals(Ascii.string(value));
        }
        if (Arguments.is(kind, "aclcat")) {
            String wanted = Ascii.string(value).toLowerCase(Locale.ROOT);
            return spec ->
                    spec.categories().stream().anyMatch(c -> c.redisName().equals(wanted));
        }
        if (Arguments.is(kind, "pattern")) {
            Glob glob = Arguments.toGlobIgnoringCase(value);
            return spec -> glob.matches(Ascii.bytes(spec.fullName()));
        }
        throw CommandException.syntax();
    }
}
