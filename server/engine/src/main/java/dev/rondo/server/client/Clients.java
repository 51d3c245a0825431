package dev.rondo.server.client;

import dev.rondo.runtime.Copies;
import dev.rondo.runtime.NodeRuntime;
import dev.rondo.server.acl.Account;
import dev.rondo.server.acl.Users;
import dev.rondo.server.command.Clock;
import dev.rondo.server.net.Connection;
import dev.rondo.server.pubsub.Kind;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The clients connected to a node, by id. Thread-safe. */
public final class Clients {
    /** Ids from here on are unique among all nodes. Smaller ids are unique only on their node. */
    public static final long MIN_GLOBAL_ID = 1L << 40;

    /** A random start keeps the ids of all nodes apart. A double, as in JavaScript, can still hold them. */
    private final long globalIdOffset;

    private final Map<Long, Client> byId = new ConcurrentHashMap<>();
    private final AtomicLong nextId = new AtomicLong(1);
    private final Clock clock;
    private final Users users;
    private final ClientMemory memory;
    private final Set<Client> wantingMoveNotices = ConcurrentHashMap.newKeySet();
    private final List<Consumer<Client>> whenOpened = new CopyOnWriteArrayList<>();

    /** New clients are the user "default" of {@code users}. */
    public Clients(NodeRuntime runtime, Clock clock, Users users) {
        this.globalIdOffset = runtime.random().nextLong(MIN_GLOBAL_ID, 1L << 52);
        this.clock = clock;
        this.users = users;
        this.memory = new ClientMemory(clock);
    }

    /** Registers an action for new clients. It runs on the event loop of the client. */
    public void whenOpened(Consumer<Client> action) {
        whenOpened.add(action);
    }

    public Client opened(Connection connection) {
        return add(nextId.getAndIncrement(), connection);
    }

    /** For a client whose id other nodes will see: that of a gateway, or one whose session can move. */
    public Client openedWithGlobalId(Connection connection) {
        return add(globalIdOffset + nextId.getAndIncrement(), connection);
    }

    /** Gives a new client the id and the age that it had on another node. Returns false if the id is in use. */
    public boolean continueAs(Client client, long id, long connectedAtMs) {
        if (byId.putIfAbsent(id, client) != null) {
            return false;
        }
        byId.remove(client.id());
        client.continueAs(id, connectedAtMs);
        return true;
    }

    private Client add(long id, Connection connection) {
        boolean free = !users.isLoginNeeded();
        Client client = new Client(id, connection, clock.nowMs(), users.defaultAccount(), free);
        connection.authenticated(free);
        byId.put(client.id(), client);
        memory.opened(client);
        whenOpened.forEach(action -> action.accept(client));
        return client;
    }

    public void closed(Client client) {
        byId.remove(client.id(), client);
        memory.closed(client);
        wantingMoveNotices.remove(client);
    }

    /** Ends another client. It leaves this list at once, although its event loop closes the connection later. */
    public void kill(Client client) {
        client.connection().close();
        byId.remove(client.id(), client);
    }

    /**
     * Closes the connections of all clients that are logged in to one of the accounts, except for {@code caller}. The
     * shared connections of gateways stay, because other users need them.
     */
    public void disconnect(Collection<Account> accounts, @Nullable Client caller) {
        Set<Account> gone = Copies.setOf(accounts);
        for (Client client : byId.values()) {
            if (client != caller
                    && !client.gateway().isSharedLink()
                    && gone.contains(client.login().account())) {
                kill(client);
            }
        }
    }

    /**
     * Closes the connection after the current reply if the client has deleted its own user. Must run on the client's
     * event loop.
     */
    public static void closeIfDeleted(Client client) {
        if (client.login().account().isDeleted()
                && !client.gateway().isSharedLink()
                && !client.request().awaitsConfirmation()) {
            client.connection().closeAfterReply();
        }
    }

    /** Closes the connections of clients with subscriptions that their user is no longer allowed to have. */
    public void enforce(Users.@Nullable Revocation revocation) {
        if (revocation == null) {
            return;
        }
        for (Client client : byId.values()) {
            if (client.login().account() == revocation.account()
                    && client.subscriptions().isSubscribed()) {
                client.connection().execute(() -> {
                    if (!client.subscriptions()
                            .listensOnlyTo((kind, name) -> revocation.allows(name, kind == Kind.PATTERN))) {
                        client.connection().close();
                    }
                });
            }
        }
    }

    /** Sets whether a client is told which slots move (CLIENT MAINT_NOTIFICATIONS). */
    public void wantsMoveNotices(Client client, boolean yes) {
        if (yes) {
            wantingMoveNotices.add(client);
        }
        if (!yes || find(client.id()) == null) { // it may have closed while its transaction ran on another thread
            wantingMoveNotices.remove(client);
        }
    }

    /** RESP2 has no form for these messages. */
    private boolean getsMoveNotices(Client client) {
        return client.options().isResp3() && wantingMoveNotices.contains(client);
    }

    /** Whether any client wants messages about moving slots. */
    public boolean doesAnyoneGetMoveNotices() {
        for (Client client : wantingMoveNotices) {
            if (getsMoveNotices(client)) {
                return true;
            }
        }
        return false;
    }

    /** Sends a message about moving slots to the clients that want it. Those with TLS get the second form. */
    public void announceMove(byte[] plain, byte[] withTls) {
        for (Client client : wantingMoveNotices) {
            if (getsMoveNotices(client)) {
                client.connection()
                        .push(client.connection().usesTls() ? withTls : plain, () -> getsMoveNotices(client));
            }
        }
    }

    /** The present memory of all clients in bytes. Visits each of them. */
    public long memoryBytes() {
        long sum = 0;
        for (Client client : byId.values()) {
            sum += client.memoryBytes();
        }
        return sum;
    }

    /** The memory of all clients as it is measured regularly. That is much cheaper than {@link #memoryBytes}. */
    public ClientMemory memory() {
        return memory;
    }

    public @Nullable Client find(long id) {
        return byId.get(id);
    }

    /** A live view of the connected clients, in no particular order. */
    public Collection<Client> all() {
        return byId.values();
    }
}
