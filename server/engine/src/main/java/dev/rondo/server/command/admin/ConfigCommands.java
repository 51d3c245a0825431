package dev.rondo.server.command.admin;

import static dev.rondo.server.command.CommandSpec.command;

import dev.rondo.server.client.Client;
import dev.rondo.server.client.DiskWork;
import dev.rondo.server.command.Arguments;
import dev.rondo.server.command.Call;
import dev.rondo.server.command.Category;
import dev.rondo.server.command.CommandException;
import dev.rondo.server.command.CommandSpec;
import dev.rondo.server.command.Flag;
import dev.rondo.server.command.Help;
import dev.rondo.server.command.Redaction;
import dev.rondo.server.command.Routing;
import dev.rondo.server.command.Routing.ResponsePolicy;
import dev.rondo.server.config.Config;
import dev.rondo.server.config.ConfigException;
import dev.rondo.server.config.Credential;
import dev.rondo.server.config.Directive;
import dev.rondo.server.dispatch.Node;
import dev.rondo.server.dispatch.NodeParts;
import dev.rondo.server.encoding.Glob;
import dev.rondo.server.resp.Ascii;
import dev.rondo.server.resp.ReplyWriter;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** CONFIG and its subcommands. */
public final class ConfigCommands {
    private static final String CONFIG = "config";
    private static final byte[][] CONFIG_SET = {Ascii.bytes(CONFIG), Ascii.bytes("set")};
    private static final String FAILED = "ERR CONFIG SET failed ";
    /** More than there are directives. Each pattern is compared with all of them. */
    private static final int MAX_PATTERNS = 1024;

    private static final Logger log = LoggerFactory.getLogger(ConfigCommands.class);

    private final NodeParts parts;

    public ConfigCommands(NodeParts parts) {
        this.parts = parts;
    }

    public List<CommandSpec> commands() {
        return List.of(command(CONFIG, -2)
                .subcommands(
                        admin("get", -3)
                                .routing(Routing.allNodes(ResponsePolicy.COMMON_DIRECTIVES))
                                .clusterWideIf(arguments -> namesOnlyClusterDirectives(arguments, 1))
                                .runs(this::get),
                        help(),
                        admin("resetstat", 2)
                                .tips("request_policy:all_nodes", "response_policy:all_succeeded")
                                .runs(this::resetStat),
                        admin("rewrite", 2)
                                .tips("request_policy:all_nodes", "response_policy:all_succeeded")
                                .runs(this::rewrite),
                        admin("set", -4)
                                .tips("request_policy:all_nodes", "response_policy:all_succeeded")
                                .redacts(Redaction.behindWords(ConfigCommands::secretsBehind))
                                .clusterWideIf(arguments -> namesOnlyClusterDirectives(arguments, 2))
                                .runs(this::set))
                .container());
    }

    private static CommandSpec admin(String name, int arity) {
        return CommandSpec.subcommand(CONFIG, name, arity).flags(Flag.ADMIN, Flag.NOSCRIPT, Flag.LOADING, Flag.STALE);
    }

    private static boolean namesOnlyClusterDirectives(byte[][] arguments, int step) {
        for (int i = 2; i < arguments.length; i += step) {
            Directive<?> directive = Config.find(Ascii.string(arguments[i]));
            if (directive == null || !(directive.isOfCluster() || directive == Config.REQUIRE_PASS)) {
                return false;
            }
        }
        return true;
    }

    private static int secretsBehind(byte[] name) {
        Directive<?> directive = Config.find(Ascii.string(name));
        return directive != null && directive.isSecret() ? 1 : 0;
    }

    private static CommandSpec help() {
        return Help.of(
                CONFIG,
                new Category[0],
                "GET <pattern> [<pattern> ...]",
                "Show the directives whose names match, with their values.",
                "SET <directive> <value> [<directive> <value> ...]",
                "Change directives, all of them or none.",
                "RESETSTAT",
                "Set the counters of INFO to zero.",
                "REWRITE",
                "Write the present values to the configuration file.");
    }

    /** As in Redis, an exact name is shown as the client wrote it, and patterns also match older names. */
    private void get(Call call) {
        List<byte[]> patterns = Arrays.asList(call.arguments()).subList(2, call.count());
        if (patterns.size() > MAX_PATTERNS) {
            throw new CommandException("ERR too much work: more than " + MAX_PATTERNS + " patterns");
        }
        patterns.forEach(Arguments::toGlob); // the thread of the reports can't refuse a request
        Node node = parts.node().get();
        CommandSpec set = Objects.requireNonNull(node.commands().named(CONFIG_SET));
        boolean maySet = node.access().mayRun(Client.of(call), set, CONFIG_SET);
        parts.slowReplies().answer(call, reply -> show(patterns, maySet, reply));
    }

    /** Only a user who could replace a secret may see it. Any other user would gain rights. */
    private byte[] shownValue(Directive<?> directive, boolean maySet) {
        byte[] value = parts.config().encoded(directive);
        boolean mayReplace = maySet && directive.isMutable();
        return directive.isSecret() && value.length > 0 && !mayReplace ? Ascii.bytes("(redacted)") : value;
    }

    private void show(List<byte[]> patterns, boolean maySet, ReplyWriter reply) {
        Map<String, Directive<?>> shown = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
        for (byte[] pattern : patterns) {
            String word = Ascii.string(pattern);
            if (word.chars().noneMatch(c -> "[*?".indexOf(c) >= 0)) {
                Directive<?> exact = Config.find(word);
                if (exact != null) {
                    shown.putIfAbsent(word, exact);
                }
                continue;
            }
            Glob glob = Arguments.toGlobIgnoringCase(pattern);
            for (Directive<?> directive : Config.directives()) {
                for (String name : directive.names()) {
                    if (!directive.isHidden() && glob.matches(Ascii.bytes(name))) {
                        shown.putIfAbsent(name, directive);
                    }
                }
            }
        }
        reply.map(shown.size());
        shown.forEach((name, directive) -> {
            reply.bulk(name);
            reply.bulk(shownValue(directive, maySet));
        });
    }

    /** As in Redis, all names are checked before any value, and an older name counts as a directive of its own. */
    private void set(Call call) {
        if (call.count() % 2 != 0) {
            throw CommandException.syntax();
        }
        Map<String, byte[]> values = new LinkedHashMap<>();
        List<String> effectless = new ArrayList<>();
        boolean readsFiles = false;
        boolean mayChangeProtected = parts.config()
                .allows(Config.PROTECTED_CONFIGS, Client.of(call).origin().isThisHost());
        for (int i = 2; i < call.count(); i += 2) {
            String name = Ascii.string(call.argument(i));
            Directive<?> directive = Config.find(name);
            if (directive == null) {
                throw new CommandException("ERR Unknown option or number of arguments for CONFIG SET - '" + name + "'");
            }
            if (directive.isProtected() && !mayChangeProtected) {
                throw failed(name, "can't set protected config");
            }
            if (!directive.isMutable()) {
                throw failed(name, "can't set immutable config");
            }
            if (values.put(name.toLowerCase(Locale.ROOT), call.argument(i + 1)) != null) {
                throw failed(name, "duplicate parameter");
            }
            readsFiles |= directive.isOfTls();
            if (directive.kind() == Directive.Kind.WITHOUT_EFFECT) {
                effectless.add(directive.name());
            }
        }
        parts.shared().checkSettings(values);
        Client client = Client.of(call);
        if (readsFiles) {
            DiskWork.answer(call, "config-set", () -> change(client, values, effectless));
        } else {
            change(client, values, effectless).accept(call.reply());
        }
    }

    private Consumer<ReplyWriter> change(Client client, Map<String, byte[]> values, List<String> effectless) {
        byte[] oldPassword = parts.config().encoded(Config.REQUIRE_PASS);
        try {
            parts.config().setBytes(values);
        } catch (ConfigException e) {
            return reply -> reply.error(FAILED + e.getMessage());
        }
        parts.shared().settingsChanged(client, values.keySet());
        byte[] password = values.get(Config.REQUIRE_PASS.name());
        // Redis ignores an unchanged value. But a cluster node does not know a password that was set on another one.
        if (password != null
                && (!Arrays.equals(password, oldPassword) || parts.shared().hasOtherNodes())) {
            AclFileCommands.setPassword(parts, client, new Credential(password));
        }
        if (!effectless.isEmpty()) {
            log.info("CONFIG SET has taken what has no effect here: {}", String.join(", ", effectless));
        }
        return ReplyWriter::ok;
    }

    private static CommandException failed(String name, String why) {
        return new CommandException(FAILED + "(possibly related to argument '" + name + "') - " + why);
    }

    private void resetStat(Call call) {
        Node node = parts.node().get();
        node.commandStats().reset();
        node.errorStats().reset();
        node.observers().load().resetSlots();
        node.databases().memory().eviction().resetExceeded();
        node.databases().memory().allocator().slabs().compactor().resetStats();
        node.storage().resetStats();
        parts.network().reset();
        call.reply().ok();
    }

    private void rewrite(Call call) {
        if (parts.config().file() == null) {
            throw new CommandException("ERR The server is running without a config file");
        }
        Client client = Client.of(call);
        DiskWork.answer(call, "config-rewrite", () -> {
            String failure = rewrite(client);
            return reply -> {
                if (failure == null) {
                    reply.ok();
                } else {
                    reply.error("ERR Rewriting config file: " + failure);
                }
            };
        });
    }

    /** Returns the error message, or null on success. */
    private synchronized @Nullable String rewrite(Client client) {
        try {
            parts.config().rewrite();
            parts.shared().configRewritten(client);
            log.info("CONFIG REWRITE executed with success");
            return null;
        } catch (IOException e) {
            log.error("CONFIG REWRITE failed", e);
            return String.valueOf(e.getMessage());
        }
    }
}
