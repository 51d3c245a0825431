package dev.rondo.server.command.connection;

import dev.rondo.server.acl.Account;
import dev.rondo.server.acl.Users;
import dev.rondo.server.client.Client;
import dev.rondo.server.client.ClientLine;
import dev.rondo.server.client.Clients;
import dev.rondo.server.command.Arguments;
import dev.rondo.server.command.Call;
import dev.rondo.server.command.CommandException;
import dev.rondo.server.resp.Ascii;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** The filter of CLIENT KILL and CLIENT LIST. A client matches if every given option holds. Immutable once parsed. */
final class ClientFilter {
    /** The client types of CLIENT LIST and CLIENT KILL. */
    enum Type {
        NORMAL,
        MASTER,
        REPLICA,
        PUBSUB;

        static Type of(byte[] word) {
            String name = Ascii.string(word).toLowerCase(Locale.ROOT);
            return switch (name) {
                case "normal" -> NORMAL;
                case "master", "primary" -> MASTER;
                case "slave", "replica" -> REPLICA;
                case "pubsub" -> PUBSUB;
                default -> throw new CommandException("ERR Unknown client type '" + Ascii.string(word) + "'");
            };
        }

        /** Never true for MASTER: the link to a source is not a client. */
        boolean includes(Client client) {
            return this
                    == (client.isReplica() ? REPLICA : client.subscriptions().isSubscribed() ? PUBSUB : NORMAL);
        }
    }

    private static final String NOT = "not-";
    private static final String BAD_ID = "ERR client-id should be greater than 0";

    /** All flags of Valkey, also those that no client has here. */
    private static final String FLAGS = "OSMPxbtRBdcuAUreTIiEN";

    private static final Pattern OPTION = Pattern.compile(
            "skipme|maxage|idle|(not-)?(id|type|addr|laddr|ip|user|name|lib-name|lib-ver|db|flags|capa)",
            Pattern.CASE_INSENSITIVE);

    /** By option. As in Redis, the last value of a repeated option counts. */
    private final Map<String, Predicate<Client>> conditions = new HashMap<>();

    private final Set<Long> ids = new HashSet<>();
    private final Set<Long> excludedIds = new HashSet<>();
    private boolean skipsCaller;

    private ClientFilter(boolean skipsCaller) {
        this.skipsCaller = skipsCaller;
    }

    /** The old form of CLIENT KILL: the client with that address, which may be the caller. */
    static ClientFilter ofAddress(byte[] address) {
        ClientFilter filter = new ClientFilter(false);
        filter.conditions.put(
                "addr", has(Ascii.string(address), client -> client.connection().remoteAddress()));
        return filter;
    }

    static boolean isOption(byte[] word) {
        return OPTION.matcher(Ascii.string(word)).matches();
    }

    /** Parses the arguments after the subcommand. {@code skipsCaller} is the default of SKIPME. */
    static ClientFilter parse(Call call, boolean skipsCaller, Users users) {
        ClientFilter filter = new ClientFilter(skipsCaller);
        for (int i = 2; i < call.count(); i++) {
            if (i + 1 == call.count() || !isOption(call.argument(i))) {
                throw CommandException.syntax();
            }
            String option = Ascii.string(call.argument(i++)).toLowerCase(Locale.ROOT);
            switch (option) {
                case "id" -> {
                    filter.ids.clear();
                    i = readIds(call, i, filter.ids);
                }
                case "not-id" -> i = readIds(call, i, filter.excludedIds);
                case "skipme" -> filter.skipsCaller = yesOrNo(call.argument(i));
                default -> {
                    Predicate<Client> condition = condition(call, option, call.argument(i), users);
                    filter.conditions.put(option, option.startsWith(NOT) ? condition.negate() : condition);
                }
            }
        }
        return filter;
    }

    /** Reads one or more ids, and returns the index of the last one. */
    private static int readIds(Call call, int first, Set<Long> into) {
        int next = first;
        do {
            long id = Arguments.toLong(call.argument(next++), 1, Long.MAX_VALUE, BAD_ID);
            checkId(id, Client.of(call));
            into.add(id);
        } while (next < call.count() && Arguments.longOrNull(call.argument(next)) != null);
        return next - 1;
    }

    /** Refuses an id that would name a different client on each node. */
    static void checkId(long id, Client caller) {
        if (caller.gateway().isInUse() && id < Clients.MIN_GLOBAL_ID) {
            throw new CommandException(
                    "ERR Several nodes can have a client with this id. Name the address of the client, or ask its node");
        }
    }

    /** The client of a gateway neither sees nor closes the links between nodes. */
    private static boolean isVisible(Client client, Client caller) {
        return !caller.gateway().isInUse() || !client.connection().isFromNode();
    }

    /** The condition of an option without its "not-". */
    private static Predicate<Client> condition(Call call, String option, byte[] value, Users users) {
        String text = Ascii.string(value);
        return switch (option.replace(NOT, "")) {
            case "type" -> Type.of(value)::includes;
            case "addr" -> has(text, client -> client.connection().remoteAddress());
            case "laddr" -> has(text, client -> client.connection().localAddress());
            case "ip" -> has(text, ClientFilter::ip);
            case "name" -> has(text, client -> client.names().name());
            case "lib-name" -> has(text, client -> client.names().libraryName());
            case "lib-ver" -> has(text, client -> client.names().libraryVersion());
            case "user" -> isUser(text, users);
            case "db" ->
                isInDatabase(
                        option.toUpperCase(Locale.ROOT), value, call.databases().count());
            case "maxage" -> isSecondsAgo(option, value, call.nowMs(), Client::connectedAtMs);
            case "idle" ->
                isSecondsAgo(
                        option, value, call.nowMs(), client -> client.request().lastRequestMs());
            case "flags" -> hasLetters(option, text, FLAGS, ClientLine::flags);
            case "capa" ->
                hasLetters(option, text, "r", client -> client.options().followsRedirects() ? "r" : "");
            default -> throw CommandException.syntax();
        };
    }

    private static Predicate<Client> has(String text, Function<Client, String> field) {
        return client -> !text.isEmpty() && text.equals(field.apply(client));
    }

    private static String ip(Client client) {
        String address = client.connection().remoteAddress();
        return address.substring(0, address.lastIndexOf(':')).replace("[", "").replace("]", "");
    }

    private static Predicate<Client> isUser(String name, Users users) {
        Account user = users.find(name);
        if (user == null) {
            throw new CommandException("ERR No such user '" + name + "'");
        }
        return client -> client.login().account() == user && !client.gateway().isSharedLink();
    }

    private static Predicate<Client> isInDatabase(String option, byte[] value, int databases) {
        long number = number(option, value);
        if (number < 0 || number >= databases) {
            throw new CommandException("ERR " + option + " number should be between 0 and " + (databases - 1));
        }
        return client ->
                client.options().database() == number && !client.gateway().isSharedLink();
    }

    private static Predicate<Client> isSecondsAgo(
            String option, byte[] value, long nowMs, ToLongFunction<Client> timeMs) {
        long seconds = number(option, value);
        if (seconds <= 0) {
            throw new CommandException("ERR " + option + " should be greater than 0");
        }
        return client -> (nowMs - timeMs.applyAsLong(client)) / 1000 >= seconds;
    }

    private static long number(String option, byte[] value) {
        return Arguments.toLong(
                value, Long.MIN_VALUE, Long.MAX_VALUE, "ERR " + option + " is not an integer or out of range");
    }

    private static Predicate<Client> hasLetters(
            String option, String text, String known, Function<Client, String> field) {
        int[] letters = text.chars().distinct().toArray();
        if (!containsAll(known, letters)) {
            String filter = option.startsWith(NOT) ? option.toUpperCase(Locale.ROOT) : "provided";
            throw new CommandException(
                    "ERR Unknown " + option.replace(NOT, "") + " found in the " + filter + " filter: " + text);
        }
        return client -> containsAll(field.apply(client), letters);
    }

    private static boolean containsAll(String text, int[] letters) {
        return IntStream.of(letters).allMatch(letter -> text.indexOf(letter) >= 0);
    }

    private static boolean yesOrNo(byte[] word) {
        if (Arguments.is(word, "yes")) {
            return true;
        }
        if (Arguments.is(word, "no")) {
            return false;
        }
        throw CommandException.syntax();
    }

    /** The clients that may match. An ID needs no pass over all of them. */
    Collection<Client> candidates(Clients clients) {
        return ids.isEmpty()
                ? clients.all()
                : ids.stream()
                        .flatMap(id -> Stream.ofNullable(clients.find(id)))
                        .toList();
    }

    boolean matches(Client client, Client caller) {
        return isVisible(client, caller)
                && (ids.isEmpty() || ids.contains(client.id()))
                && !excludedIds.contains(client.id())
                && conditions.values().stream().allMatch(condition -> condition.test(client))
                && !(skipsCaller && caller.origin().is(client));
    }
}
