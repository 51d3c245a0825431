package dev.rondo.server.command.connection;

import static dev.rondo.server.command.CommandSpec.command;

import dev.rondo.server.client.Client;
import dev.rondo.server.client.ClientLine;
import dev.rondo.server.client.Clients;
import dev.rondo.server.client.session.Blocked;
import dev.rondo.server.command.Arguments;
import dev.rondo.server.command.Call;
import dev.rondo.server.command.Category;
import dev.rondo.server.command.CommandException;
import dev.rondo.server.command.CommandSpec;
import dev.rondo.server.command.Errors;
import dev.rondo.server.command.Flag;
import dev.rondo.server.command.Help;
import dev.rondo.server.command.RepeatedNames;
import dev.rondo.server.command.Routing;
import dev.rondo.server.command.Routing.ResponsePolicy;
import dev.rondo.server.dispatch.Node;
import dev.rondo.server.dispatch.NodeParts;
import dev.rondo.server.dispatch.PauseGate;
import dev.rondo.server.resp.Ascii;
import dev.rondo.server.resp.ReplyWriter;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/** CLIENT and its subcommands. */
public final class ClientCommands {
    private static final Category[] CONNECTION = {Category.CONNECTION};
    private static final String CLIENT = "client";
    private static final Set<String> ENDPOINT_TYPES =
            Set.of("internal-ip", "internal-fqdn", "external-ip", "external-fqdn", "none");

    private final NodeParts parts;

    public ClientCommands(NodeParts parts) {
        this.parts = parts;
    }

    public List<CommandSpec> commands() {
        return List.of(command(CLIENT, -2)
                .subcommands(new TrackingCommands(parts).subcommands())
                .subcommands(
                        own("capa", -3).flags(Flag.ALLOW_BUSY).runs(ClientCommands::capabilities),
                        own("getname", 2).runs(ClientCommands::getName),
                        help(),
                        own("id", 2)
                                .runs(call ->
                                        call.reply().integer(Client.of(call).id())),
                        own("import-source", 3).runs(ClientCommands::importSource),
                        own("info", 2).tips("nondeterministic_output").runs(ClientCommands::info),
                        admin("kill", -3)
                                .routing(Routing.allNodes(ResponsePolicy.KILLED_CLIENTS))
                                .runs(this::kill),
                        admin("list", -2)
                                .routing(Routing.allNodes(ResponsePolicy.LINES))
                                .tips("nondeterministic_output")
                                .runs(this::list),
                        own("maint_notifications", -3)
                                .routing(Routing.CLUSTER_ONLY)
                                .runs(this::moveNotices),
                        own("no-evict", 3).flags(Flag.ADMIN).runs(ClientCommands::noEvict),
                        own("no-touch", 3).runs(ClientCommands::noTouch),
                        admin("pause", -3).runs(this::pause),
                        own("reply", 3).flags(Flag.CONNECTION_STATE).runs(ClientCommands::reply),
                        own("setinfo", 4)
                                .tips("request_policy:all_nodes", "response_policy:all_succeeded")
                                .runs(ClientCommands::setInfo),
                        own("setname", 3)
                                .tips("request_policy:all_nodes", "response_policy:all_succeeded")
                                .flags(Flag.CONNECTION_STATE)
                                .runs(ClientCommands::setName),
                        admin("unblock", -3).runs(this::unblock),
                        admin("unpause", 2).runs(this::unpause))
                .container());
    }

    /** A subcommand that affects only the calling client. */
    static CommandSpec own(String name, int arity) {
        return CommandSpec.subcommand(CLIENT, name, arity)
                .flags(Flag.NOSCRIPT, Flag.LOADING, Flag.STALE)
                .acl(Category.CONNECTION)
                .routing(Routing.CONNECTION);
    }

    private static CommandSpec admin(String name, int arity) {
        return own(name, arity).flags(Flag.ADMIN).routing(Routing.ONE_NODE);
    }

    private static CommandSpec help() {
        return Help.of(
                CLIENT,
                CONNECTION,
                "CACHING (YES|NO)",
                "Have the keys that the next command reads tracked, or not: in the modes OPTIN and OPTOUT.",
                "CAPA <capability> [<capability> ...]",
                "Tell the server what this client can handle.",
                "GETNAME",
                "Tell the name of this connection.",
                "GETREDIR",
                "Tell the id of the connection that hears what this one caches.",
                "ID",
                "Tell the id of this connection.",
                "IMPORT-SOURCE (ON|OFF)",
                "Let this connection see expired keys in import mode.",
                "INFO",
                "Describe this connection.",
                "KILL <ip:port>",
                "Close the connection that comes from that address.",
                "KILL <option> <value> [<option> <value> ...]",
                "Close the connections that match MAXAGE, IDLE, and with or without NOT-: ID, TYPE, USER, ADDR, LADDR,"
                        + " IP, NAME, LIB-NAME, LIB-VER, DB, FLAGS and CAPA. SKIPME NO includes this one.",
                "LIST [<option> <value> ...]",
                "Describe the connections. The options are those of KILL.",
                "MAINT_NOTIFICATIONS (ON|OFF) [moving-endpoint-type <type>]",
                "Tell this connection when slots move to other nodes.",
                "NO-EVICT (ON|OFF)",
                "Exempt this connection from client eviction.",
                "NO-TOUCH (ON|OFF)",
                "Leave the idle time of keys as it is while this connection reads them.",
                "PAUSE <milliseconds> [WRITE|ALL]",
                "Hold back the commands of all clients, or those that write.",
                "REPLY (ON|OFF|SKIP)",
                "Choose whether this connection gets replies.",
                "SETINFO (LIB-NAME|LIB-VER) <value>",
                "Tell the server which client library this is.",
                "SETNAME <name>",
                "Name this connection.",
                "TRACKING (ON|OFF) [REDIRECT <id>] [BCAST] [PREFIX <prefix> ...] [OPTIN] [OPTOUT] [NOLOOP]",
                "Tell this connection when keys change that it has read.",
                "TRACKINGINFO",
                "Show how this connection tracks keys.",
                "UNBLOCK <id> [TIMEOUT|ERROR]",
                "End the wait of a client that is blocked in a command.",
                "UNPAUSE",
                "End a pause.");
    }

    private static void getName(Call call) {
        String name = Client.of(call).names().name();
        if (name.isEmpty()) {
            call.reply().nullBulk();
        } else {
            call.reply().bulk(name);
        }
    }

    private static void setName(Call call) {
        Client.of(call).names().name(validName(call.argument(2)));
        call.reply().ok();
    }

    /** Returns the name as text. It must not contain blanks, since they separate the fields of CLIENT LIST. */
    static String validName(byte[] name) {
        if (!isGraphic(name)) {
            throw new CommandException("ERR Client names cannot contain spaces, newlines or special characters.");
        }
        return Ascii.string(name);
    }

    private static boolean isGraphic(byte[] text) {
        for (byte b : text) {
            if (b < '!' || b > '~') {
                return false;
            }
        }
        return true;
    }

    private static void setInfo(Call call) {
        boolean isName = Arguments.is(call.argument(2), "lib-name");
        if (!isName && !Arguments.is(call.argument(2), "lib-ver")) {
            throw new CommandException("ERR Unrecognized option '" + Ascii.string(call.argument(2)) + "'");
        }
        if (!isGraphic(call.argument(3))) {
            throw new CommandException("ERR " + Ascii.string(call.argument(2))
                    + " cannot contain spaces, newlines or special characters.");
        }
        String value = Ascii.string(call.argument(3));
        if (isName) {
            Client.of(call).names().libraryName(value);
        } else {
            Client.of(call).names().libraryVersion(value);
        }
        call.reply().ok();
    }

    private static void info(Call call) {
        String line = ClientLine.of(Client.of(call), call.nowMs()) + "\n";
        call.reply().verbatim("txt", Ascii.bytes(line));
    }

    private void list(Call call) {
        boolean hasOnlyIds = call.count() > 3
                && Arguments.is(call.argument(2), "id")
                && Stream.of(call.arguments()).skip(4).noneMatch(ClientFilter::isOption);
        if (hasOnlyIds) { // Redis keeps their order
            List<Client> named = Stream.of(call.arguments())
                    .skip(3)
                    .flatMap(id -> clientOfId(id, Client.of(call)))
                    .toList();
            RepeatedNames.check(named);
            writeLines(named.stream().map(client -> ClientLine.of(client, call.nowMs())), call.reply());
        } else {
            report(
                    call,
                    ClientFilter.parse(call, false, parts.node().get().access().users()));
        }
    }

    /** Lists clients on the thread for reports. The caller's line is made now, while its buffers have this request. */
    private void report(Call call, ClientFilter filter) {
        Client caller = Client.of(call);
        long nowMs = call.nowMs();
        String ownLine = ClientLine.of(caller, nowMs);
        parts.slowReplies().answer(call, reply -> {
            Stream<Client> listed = inOrder().filter(client -> filter.matches(client, caller));
            writeLines(listed.map(client -> client == caller ? ownLine : ClientLine.of(client, nowMs)), reply);
        });
    }

    private static void writeLines(Stream<String> lines, ReplyWriter reply) {
        StringBuilder text = new StringBuilder();
        lines.forEach(line -> text.append(line).append('\n'));
        reply.verbatim("txt", Ascii.bytes(text.toString()));
    }

    private Stream<Client> inOrder() {
        return clients().all().stream().sorted(Comparator.comparingLong(Client::id));
    }

    private Stream<Client> clientOfId(byte[] text, Client caller) {
        long id = Arguments.toLong(text, Long.MIN_VALUE, Long.MAX_VALUE, "ERR Invalid client ID");
        ClientFilter.checkId(id, caller);
        return Stream.ofNullable(clients().find(id));
    }

    private Clients clients() {
        return parts.node().get().clients();
    }

    private void kill(Call call) {
        Client caller = Client.of(call);
        boolean oldForm = call.count() == 3;
        ClientFilter filter = oldForm
                ? ClientFilter.ofAddress(call.argument(2))
                : ClientFilter.parse(call, true, parts.node().get().access().users());
        int killed = 0;
        for (Client client : filter.candidates(clients())) {
            if (filter.matches(client, caller)) {
                killed++;
                if (client == caller) {
                    client.connection().closeAfterReply();
                } else if (caller.origin().is(client)) {
                    client.connection().execute(client.connection()::closeAfterReply);
                } else {
                    clients().kill(client);
                }
            }
        }
        if (!oldForm) {
            call.reply().integer(killed);
        } else if (killed > 0) {
            call.reply().ok();
        } else {
            throw new CommandException(Errors.NO_SUCH_CLIENT);
        }
    }

    private void pause(Call call) {
        if (call.count() > 4) {
            throw wrongForm(call);
        }
        PauseGate.Mode mode = PauseGate.Mode.ALL;
        if (call.count() == 4) {
            if (Arguments.is(call.argument(3), "write")) {
                mode = PauseGate.Mode.WRITE;
            } else if (!Arguments.is(call.argument(3), "all")) {
                throw new CommandException("ERR CLIENT PAUSE mode must be WRITE or ALL");
            }
        }
        long durationMs = Arguments.toLong(
                call.argument(2), Long.MIN_VALUE, Long.MAX_VALUE, "ERR timeout is not an integer or out of range");
        if (durationMs < 0) {
            throw new CommandException("ERR timeout is negative");
        }
        if (durationMs > Long.MAX_VALUE - call.nowMs()) {
            throw new CommandException("ERR timeout is out of range");
        }
        Node node = parts.node().get();
        node.pauseGate().pause(PauseGate.Cause.CLIENT_PAUSE, mode, call.nowMs() + durationMs);
        call.reply().ok();
    }

    private void unpause(Call call) {
        parts.node().get().pauseGate().unpause(PauseGate.Cause.CLIENT_PAUSE);
        call.reply().ok();
    }

    private static void reply(Call call) {
        Client client = Client.of(call);
        if (Arguments.is(call.argument(2), "on")) {
            client.replyMode().turnOn();
            call.reply().ok();
        } else if (Arguments.is(call.argument(2), "off")) {
            client.replyMode().turnOff();
        } else if (!Arguments.is(call.argument(2), "skip")) {
            throw CommandException.syntax();
        } else {
            client.replyMode().skipNext();
        }
    }

    /** Clients name the type of address for moves of whole endpoints, which a cluster does not have. */
    private void moveNotices(Call call) {
        boolean hasType = call.count() == 5 && Arguments.is(call.argument(3), "moving-endpoint-type");
        if (call.count() > 3 && !hasType || hasType && !ENDPOINT_TYPES.contains(Ascii.string(call.argument(4)))) {
            throw CommandException.syntax();
        }
        boolean on = onOrOff(call.argument(2));
        if (on && !parts.node().get().ownership().isCluster()) {
            throw new CommandException(Errors.CLUSTER_DISABLED);
        }
        if (on && Client.of(call).options().protocol() != 3) {
            throw new CommandException("ERR CLIENT MAINT_NOTIFICATIONS needs RESP3. Send HELLO 3 first.");
        }
        clients().wantsMoveNotices(Client.of(call), on);
        call.reply().ok();
    }

    /** Ignores unknown capabilities, so that clients may name those of later versions. */
    private static void capabilities(Call call) {
        if (Stream.of(call.arguments()).skip(2).anyMatch(word -> Arguments.is(word, "redirect"))) {
            Client.of(call).options().followsRedirects(true);
        }
        call.reply().ok();
    }

    private static void importSource(Call call) {
        if (!call.databases().isImporting() && !Arguments.is(call.argument(2), "off")) {
            throw new CommandException("ERR Server is not in import mode");
        }
        Client.of(call).options().importSource(onOrOff(call.argument(2)));
        call.reply().ok();
    }

    private static void noEvict(Call call) {
        Client.of(call).options().noEvict(onOrOff(call.argument(2)));
        call.reply().ok();
    }

    private static void noTouch(Call call) {
        Client.of(call).options().noTouch(onOrOff(call.argument(2)));
        call.reply().ok();
    }

    private static boolean onOrOff(byte[] word) {
        if (Arguments.is(word, "on")) {
            return true;
        }
        if (Arguments.is(word, "off")) {
            return false;
        }
        throw CommandException.syntax();
    }

    private void unblock(Call call) {
        if (call.count() > 4) {
            throw wrongForm(call);
        }
        boolean withError = call.count() == 4 && Arguments.is(call.argument(3), "error");
        if (call.count() == 4 && !withError && !Arguments.is(call.argument(3), "timeout")) {
            throw new CommandException("ERR CLIENT UNBLOCK reason should be TIMEOUT or ERROR");
        }
        Client target = clients().find(call.longArgument(2));
        Blocked blocked = target == null ? null : target.blocking().current();
        call.reply().integer(blocked != null && blocked.unblock(withError) ? 1 : 0);
    }

    private static CommandException wrongForm(Call call) {
        return new CommandException("ERR unknown subcommand or wrong number of arguments for '"
                + Ascii.string(call.argument(1)) + "'. Try CLIENT HELP.");
    }
}
