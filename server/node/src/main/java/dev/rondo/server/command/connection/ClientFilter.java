package dev.rondo.server.command.connection;

import dev.rondo.server.acl.Account;
import dev.rondo.server.acl.Users;
import dev.rondo.server.client.Client;
import dev.rondo.server.client.Clients;
import dev.rondo.server.command.Arguments;
import dev.rondo.server.command.Call;
import dev.rondo.server.command.CommandException;
import dev.rondo.server.resp.Ascii;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** The filter of CLIENT KILL. A client matches if every given option holds. */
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
                case "master" -> MASTER;
                case "slave", "replica" -> REPLICA;
                case "pubsub" -> PUBSUB;
                default -> throw new CommandException("ERR Unknown client type '" + Ascii.string(word) + "'");
            };
        }

        /** Never true for MASTER: the link to a source is not a client. */
        boolean includes(Client client) {
            return this == (client.isReplica() ? REPLICA : client.isSubscribed() ? PUBSUB : NORMAL);
        }
    }

    private long id;
    private @Nullable Type type;
    private @Nullable String address;
    private @Nullable String localAddress;
    private @Nullable Account user;
    private boolean skipsCaller = true;

    private ClientFilter() {}

    /** The old form of CLIENT KILL: the client with that address, which may be the caller. */
    static ClientFilter ofAddress(byte[] address) {
        ClientFilter filter = new ClientFilter();
        filter.address = Ascii.string(address);
        filter.skipsCaller = false;
        return filter;
    }

    /** Parses pairs of option and value, starting with the argument {@code from}. */
    static ClientFilter parse(Call call, int from, Users users) {
        ClientFilter filter = new ClientFilter();
        for (int i = from; i < call.count(); i += 2) {
            if (i + 1 == call.count()) {
                throw CommandException.syntax();
            }
            filter.option(Ascii.string(call.argument(i)).toLowerCase(Locale.ROOT), call.argument(i + 1), users);
        }
        if (filter.id != 0) {
            checkId(filter.id, Client.of(call));
        }
        return filter;
    }

    /** Refuses an id that would name a different client on each node. */
    static void checkId(long id, Client caller) {
        if (caller.usesGateway() && id < Clients.MIN_GATEWAY_ID) {
            throw new CommandException(
                    "ERR Several nodes can have a client with this id. Name the address of the client, or ask its node");
        }
    }

    /** The client of a gateway neither sees nor closes the links between nodes. */
    static boolean isVisible(Client client, Client caller) {
        return !caller.usesGateway() || !client.connection().isFromNode();
    }

    private void option(String name, byte[] value, Users users) {
        switch (name) {
            case "id" -> id = Arguments.toLong(value, 1, Long.MAX_VALUE, "ERR client-id should be greater than 0");
            case "type" -> type = Type.of(value);
            case "addr" -> address = Ascii.string(value);
            case "laddr" -> localAddress = Ascii.string(value);
            case "user" -> {
                user = users.find(Ascii.string(value));
                if (user == null) {
                    throw new CommandException("ERR No such user '" + Ascii.string(value) + "'");
                }
            }
            case "skipme" -> skipsCaller = yesOrNo(value);
            default -> throw CommandException.syntax();
        }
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
        if (id == 0) {
            return clients.all();
        }
        Client client = clients.find(id);
        return client == null ? List.of() : List.of(client);
    }

    boolean matches(Client client, Client caller) {
        return isVisible(client, caller)
                && (id == 0 || client.id() == id)
                && (type == null || type.includes(client))
                && (address == null || address.equals(client.connection().remoteAddress()))
                && (localAddress == null
                        || localAddress.equals(client.connection().localAddress()))
                && (user == null || user == client.account() && !client.isShared())
                && !(skipsCaller && caller.actsFor(client));
    }
}
