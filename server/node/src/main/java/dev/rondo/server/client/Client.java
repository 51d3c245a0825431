package dev.rondo.server.client;

import dev.rondo.server.acl.Account;
import dev.rondo.server.acl.User;
import dev.rondo.server.client.session.Blocked;
import dev.rondo.server.client.session.Transaction;
import dev.rondo.server.command.Call;
import dev.rondo.server.command.Caller;
import dev.rondo.server.command.CommandSpec;
import dev.rondo.server.command.DeferredCommand;
import dev.rondo.server.command.KeyspacePass;
import dev.rondo.server.command.SlotScope;
import dev.rondo.server.net.Connection;
import dev.rondo.server.pubsub.Broker;
import dev.rondo.server.pubsub.Kind;
import dev.rondo.server.pubsub.Receiver;
import dev.rondo.server.pubsub.Subscriber;
import dev.rondo.server.resp.ReplyWriter;
import java.util.BitSet;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiPredicate;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The protocol state of one client. Confined to the event loop of its connection, except for the getters that CLIENT
 * LIST calls from other threads. These may return slightly outdated values.
 *
 * <p>The class is long because many commands leave some state with the client. Most methods only read or set a field.
 */
public final class Client implements Caller, Receiver {
    /** The modes of CLIENT REPLY. */
    public enum Replies {
        ON,
        OFF,
        SKIP_NEXT,
        SKIP_THIS
    }

    /** Memory of an idle client: its objects here and in Netty, without buffers (measured and rounded). */
    private static final int CLIENT_BYTES = 2048;
    /** Additional memory of an idle client with TLS (measured and rounded). */
    private static final int TLS_BYTES = 5 * 1024;
    /** Memory of a subscription without the name of the channel. */
    private static final int SUBSCRIPTION_BYTES = 128;

    private final long id;
    private final Connection connection;
    private final long connectedAtMs;
    private final Transaction transaction;

    private volatile String name = "";
    private volatile @Nullable CompletableFuture<String> confirmation;
    private volatile String libraryName = "";
    private volatile String libraryVersion = "";
    private volatile Account account;
    private volatile int protocol = 2;
    private volatile int database;
    private volatile long lastRequestMs;
    private volatile @Nullable CommandSpec lastCommand;
    private volatile int channels;
    private volatile int patterns;
    private volatile long subscribedBytes;
    private volatile long prefixBytes;
    private volatile int shardChannels;
    private boolean authenticated;
    private boolean readOnly;
    private boolean isAtReplicaPort; // set once, before the first request
    private boolean noEvict;
    private boolean noTouch;
    private boolean isImportSource;
    private boolean followsRedirects;
    private boolean isLocal;
    private Replies replies = Replies.ON;
    private volatile @Nullable Blocked blocked;
    private @Nullable Object unfinished; // state of a suspended command that will run again
    private @Nullable BitSet writtenSlots;
    private @Nullable ClientDispatcher home;
    private @Nullable Object onLane; // the request; this field and the next are confined to the event loop
    private boolean isGone;
    private @Nullable Subscriber subscriber;
    private @Nullable Object proxySession; // what the gateway knows of the client; null for a client of this node
    private @Nullable LinkHeaders headers;
    private boolean isGateway;
    private boolean isShared;
    private final SlotFence fence = new SlotFence(this);
    private final UnconfirmedReads unconfirmedReads = new UnconfirmedReads(this);
    private @Nullable RequestSlots suspendedRequest;
    private @Nullable KeyspacePass keyspacePass;
    private long lacksAllowanceSinceNs;
    private volatile @Nullable ClientCache cache;
    private volatile @Nullable Runnable endMonitoring; // null unless the client monitors
    private volatile boolean isReplica;

    public Client(long id, Connection connection, long connectedAtMs, Account account, boolean authenticated) {
        this.id = id;
        this.connection = connection;
        this.transaction = new Transaction(this::stateResized);
        this.connectedAtMs = connectedAtMs;
        this.lastRequestMs = connectedAtMs;
        this.account = account;
        this.authenticated = authenticated;
    }

    /** The client of a command that only clients can send. */
    public static Client of(Call call) {
        return of(call.caller());
    }

    /** On a node, every caller is a client. */
    public static Client of(Caller caller) {
        return (Client) caller;
    }

    /** The client of a command; null in a replay. */
    public static @Nullable Client orNull(Call call) {
        return (Client) call.callerOrNull();
    }

    public long id() {
        return id;
    }

    public Connection connection() {
        return connection;
    }

    public long connectedAtMs() {
        return connectedAtMs;
    }

    public Transaction transaction() {
        return transaction;
    }

    @Override
    public boolean isInTransaction() {
        return transaction.isOpen();
    }

    /** Whether the client watches keys (WATCH). */
    public boolean isWatching() {
        return transaction.isWatching();
    }

    /** The number of commands queued since MULTI; -1 outside a transaction. */
    public int queuedCommands() {
        return transaction.isOpen() ? transaction.queue().size() : -1;
    }

    public String name() {
        return name;
    }

    public void name(String newName) {
        name = newName;
        stateResized();
    }

    public String libraryName() {
        return libraryName;
    }

    public void libraryName(String newName) {
        libraryName = newName;
        stateResized();
    }

    public String libraryVersion() {
        return libraryVersion;
    }

    public void libraryVersion(String newVersion) {
        libraryVersion = newVersion;
        stateResized();
    }

    /** The account that the client is logged in to. */
    public Account account() {
        return account;
    }

    public void account(Account newAccount) {
        account = newAccount;
    }

    /** The client's user with its current permissions. They can change before the next request. */
    public User user() {
        return account.user();
    }

    /** The version of the RESP protocol: 2 or 3. */
    public int protocol() {
        return protocol;
    }

    public void protocol(int version) {
        protocol = version;
    }

    @Override
    public int database() {
        return database;
    }

    @Override
    public void database(int number) {
        database = number;
    }

    /** In a transaction, a queued SELECT counts. */
    public int databaseOfNextCommand() {
        return transaction.selectedDatabase() < 0 ? database : transaction.selectedDatabase();
    }

    public long lastRequestMs() {
        return lastRequestMs;
    }

    public @Nullable CommandSpec lastCommand() {
        return lastCommand;
    }

    public void requested(CommandSpec spec, long nowMs) {
        if (lastCommand != spec) {
            lastCommand = spec;
        }
        if (lastRequestMs != nowMs) {
            lastRequestMs = nowMs;
        }
    }

    /** The number of channels subscribed to. */
    public int channels() {
        return channels;
    }

    public int patterns() {
        return patterns;
    }

    public int shardChannels() {
        return shardChannels;
    }

    @Override
    public boolean isResp3() {
        return protocol == 3;
    }

    @Override
    public boolean hearsAllNodes() {
        return proxySession != null;
    }

    @Override
    public void push(byte[] message, BooleanSupplier isWanted) {
        connection.push(message, isWanted);
    }

    @Override
    public boolean isConnected() {
        return connection.isServed();
    }

    @Override
    public void disconnect(String reason) {
        connection.closeForProtocolError(reason);
    }

    @Override
    public void execute(Runnable task) {
        connection.execute(task);
    }

    /** The subscriptions of the client. The first call creates the object. */
    public Subscriber subscriber(Broker broker) {
        if (subscriber == null) {
            subscriber = broker.newSubscriber(this);
        }
        return subscriber;
    }

    /** Whether all subscriptions of the client pass a test. Must run on the event loop of the client. */
    boolean listensOnlyTo(BiPredicate<Kind, byte[]> test) {
        if (subscriber != null) {
            for (Kind kind : Kind.values()) {
                for (byte[] name : subscriber.names(kind)) {
                    if (!test.test(kind, name)) {
                        return false;
                    }
                }
            }
        }
        return true;
    }

    /** Ends all subscriptions. */
    public void endSubscriptions() {
        if (subscriber != null) {
            subscriber.unsubscribeAll();
        }
    }

    /** Called by pub/sub after each change of the subscriptions. */
    @Override
    public void subscriptions(int newChannels, int newPatterns, int newShardChannels, long nameBytes) {
        channels = newChannels;
        patterns = newPatterns;
        shardChannels = newShardChannels;
        subscribedBytes = nameBytes;
        stateResized();
    }

    public boolean isSubscribed() {
        return channels + patterns + shardChannels > 0;
    }

    /** Whether the client is a redis-server that replicates from this server (PSYNC). */
    public boolean isReplica() {
        return isReplica;
    }

    public void becomesReplica() {
        isReplica = true;
    }

    /** Whether the client receives all commands (MONITOR). */
    public boolean isMonitor() {
        return endMonitoring != null;
    }

    /** Called when the client starts to receive all commands (MONITOR). {@code end} stops that. */
    public void monitors(Runnable end) {
        endMonitoring = end;
    }

    /** Ends MONITOR for this client if it is active. */
    public void endMonitoring() {
        Runnable end = endMonitoring;
        if (end != null) {
            endMonitoring = null;
            end.run();
        }
    }

    /** The state of client-side caching; null if the client has never enabled it. */
    public @Nullable ClientCache cache() {
        return cache;
    }

    public void cache(ClientCache newCache) {
        cache = newCache;
    }

    /** Sets the memory of the prefixes that the client tracks. */
    public void prefixBytes(long bytes) {
        prefixBytes = bytes;
        stateResized();
    }

    /** Stops client-side caching if it is active. */
    public void endCaching() {
        ClientCache present = cache;
        if (present != null) {
            present.stop();
        }
    }

    public boolean isAuthenticated() {
        return authenticated;
    }

    public void authenticated(boolean yes) {
        authenticated = yes;
        connection.authenticated(yes);
    }

    @Override
    public boolean isReadOnly() {
        return readOnly;
    }

    public void readOnly(boolean yes) {
        readOnly = yes;
    }

    @Override
    public boolean isAtReplicaPort() {
        return isAtReplicaPort;
    }

    /** Whether the client wants the data of this node, also if it is outdated. */
    public boolean readsLocally() {
        return isAtReplicaPort || isLocal;
    }

    /** Must be called before the first request. */
    public void atReplicaPort() {
        isAtReplicaPort = true;
    }

    /** Whether the client wants only the answers of this node, and none from a primary elsewhere (RONDO LOCAL). */
    public boolean isLocal() {
        return isLocal;
    }

    public void becomesLocal() {
        isLocal = true;
    }

    public boolean isNoEvict() {
        return noEvict;
    }

    public void noEvict(boolean yes) {
        noEvict = yes;
    }

    @Override
    public boolean isNoTouch() {
        return noTouch;
    }

    public void noTouch(boolean yes) {
        noTouch = yes;
    }

    @Override
    public boolean isImportSource() {
        return isImportSource;
    }

    public void importSource(boolean yes) {
        isImportSource = yes;
    }

    /** Whether the client has sent CLIENT CAPA redirect. */
    public boolean followsRedirects() {
        return followsRedirects;
    }

    public void followsRedirects(boolean yes) {
        followsRedirects = yes;
    }

    public Replies replies() {
        return replies;
    }

    public void replies(Replies mode) {
        replies = mode;
    }

    /** Called after CLIENT REPLY OFF or SKIP has suppressed a reply. */
    public void replyDropped() {
        if (replies == Replies.SKIP_NEXT) {
            replies = Replies.SKIP_THIS;
        } else if (replies == Replies.SKIP_THIS) {
            replies = Replies.ON;
        }
    }

    /**
     * The memory of the client in bytes: objects, subscriptions, buffers and queued commands. Any thread may call it.
     */
    public long memoryBytes() {
        return stateBytes() + connection.pendingInputBytes() + connection.pendingOutputBytes();
    }

    /** The memory without the arrays of {@link Connection#largeOutput}, which others may have too. */
    public long ownBytes() {
        return stateBytes()
                + connection.pendingInputBytes()
                + connection.smallOutputBytes()
                + connection.largeOutput().overheadBytes();
    }

    /** The memory without input and output. {@link #stateResized} must follow each change of one of its terms. */
    long stateBytes() {
        Blocked wait = blocked;
        return CLIENT_BYTES
                + (connection.usesTls() ? TLS_BYTES : 0)
                + transaction.bytes()
                + (long) SUBSCRIPTION_BYTES * (channels + patterns + shardChannels)
                + subscribedBytes
                + prefixBytes
                + name.length()
                + libraryName.length()
                + libraryVersion.length()
                + connection.suspendedBytes()
                + (wait == null ? 0 : wait.memoryBytes());
    }

    private void stateResized() {
        connection.activity().note();
    }

    /** The wait of the client's command; null if it does not wait. Any thread may call it. */
    public @Nullable Blocked blocked() {
        return blocked;
    }

    /** Sets or clears the wait. Called when a wait begins and, on the client's event loop, when the reply is sent. */
    public void blocked(@Nullable Blocked newBlocked) {
        blocked = newBlocked;
        stateResized();
    }

    /** Whether the client's command still waits. False if only the reply is on its way. Any thread may call it. */
    public boolean isBlocked() {
        Blocked present = blocked;
        return present != null && !present.isOver();
    }

    /** The component that serves the client's event loop. */
    public ClientDispatcher home() {
        return Objects.requireNonNull(home);
    }

    @Override
    public void answerLate(DeferredCommand command, ReplyWriter reply, Consumer<ReplyWriter> answer) {
        home().answerLate(command, reply, answer);
    }

    public void home(ClientDispatcher newHome) {
        home = newHome;
    }

    /** Called when a script lane receives the client's request. From now on the lane uses the client's state. */
    public void entersLane(Object request) {
        onLane = request;
    }

    /** Whether a script lane processes the client's request. */
    public boolean isOnLane() {
        return onLane != null;
    }

    /** Called when the lane has finished its work on the request. Does not affect a later request. */
    public void leavesLane(Object request) {
        if (onLane == request) {
            onLane = null;
        }
    }

    /** The gateway's state of a client that uses the whole cluster as one server; null for all other clients. */
    public @Nullable Object proxySession() {
        return proxySession;
    }

    public void proxySession(Object state) {
        proxySession = state;
    }

    /** Whether the present request comes from the client of a gateway, on this node or over a link. */
    public boolean usesGateway() {
        return proxySession != null || headers != null;
    }

    /** Whether the present request comes from that client, directly or through its gateway. */
    public boolean actsFor(Client other) {
        return other == this
                || headers != null
                        && other.proxySession != null
                        && headers.address().equals(other.originAddress());
    }

    /** What a gateway has said about the present request; null unless this is the link of a gateway. */
    public @Nullable LinkHeaders headers() {
        return headers;
    }

    @Override
    public @Nullable SlotScope slotScope() {
        return headers == null ? null : headers.scope();
    }

    void headers(LinkHeaders first) {
        headers = first;
    }

    /** The address that the present request comes from. On a gateway's link, it is that of its client. */
    public String originAddress() {
        return headers == null ? connection.remoteAddress() : headers.address();
    }

    /** The name of the client at {@link #originAddress}, cut for logs. */
    public String originName() {
        return headers == null ? ClientLine.shown(name) : headers.name();
    }

    /** Whether the present request comes from this machine. A gateway here does not make its clients local. */
    public boolean isFromThisHost() {
        return connection.isFromThisHost() && (headers == null || headers.isLocal());
    }

    /** Whether the client is the gateway of a node, which sends the requests of its own clients. */
    @Override
    public boolean isGateway() {
        return isGateway;
    }

    /**
     * Whether requests of many clients come over the connection. Then none of them may wait here, because the others
     * are behind it.
     */
    public boolean isShared() {
        return isShared;
    }

    /** The slots in which requests must not overtake one that the client will repeat. */
    public SlotFence fence() {
        return fence;
    }

    @Override
    public @Nullable KeyspacePass keyspacePass() {
        return keyspacePass;
    }

    public void keyspacePass(@Nullable KeyspacePass pass) {
        keyspacePass = pass;
    }

    /** The {@link System#nanoTime} since which no write has fitted into the memory of the replicas; otherwise 0. */
    public long lacksAllowanceSinceNs() {
        return lacksAllowanceSinceNs;
    }

    public void lacksAllowanceSinceNs(long atNs) {
        lacksAllowanceSinceNs = atNs;
    }

    /** The replies that can still become redirections. */
    public UnconfirmedReads unconfirmedReads() {
        return unconfirmedReads;
    }

    /** The request that has begun and has no reply yet; null if there is none. Event loop only. */
    public @Nullable RequestSlots suspendedRequest() {
        return connection.isSuspended() ? suspendedRequest : null;
    }

    /** Sets the request that waits for its reply, and returns the one before. Event loop only. */
    public @Nullable RequestSlots swapSuspendedRequest(@Nullable RequestSlots request) {
        RequestSlots before = suspendedRequest;
        suspendedRequest = request;
        return before;
    }

    /**
     * Holds back the reply to the present request until other nodes have confirmed its changes.
     *
     * @param outcome an error that replaces the reply, or an empty text
     */
    public void awaitConfirmation(CompletableFuture<String> outcome) {
        CompletableFuture<String> earlier = confirmation; // of the same request or transaction
        confirmation = earlier == null
                ? outcome
                : earlier.thenCombine(outcome, (first, second) -> first.isEmpty() ? second : first);
    }

    public boolean awaitsConfirmation() {
        return confirmation != null;
    }

    /** Removes and returns what the reply waits for. */
    public CompletableFuture<String> takeConfirmation() {
        CompletableFuture<String> taken = confirmation;
        confirmation = null;
        return taken == null ? CompletableFuture.completedFuture("") : taken;
    }

    /** Called when the client has proven that it is the gateway of a node. */
    public void becomesGateway(boolean forManyClients) {
        isGateway = true;
        isShared = forManyClients;
        authenticated(true);
        noEvict = true;
    }

    /** Called when the connection was closed. */
    public void gone() {
        isGone = true;
    }

    public boolean isGone() {
        return isGone;
    }

    /** Ends watches, subscriptions, MONITOR and caching. Called when the client is gone and no lane uses its state. */
    public void release() {
        transaction.close();
        endSubscriptions();
        endMonitoring();
        ClientCache present = cache;
        if (present != null) {
            present.close();
        }
    }

    /**
     * Returns and removes the state that a suspended command has stored with {@link #unfinished}. Returns null if the
     * command runs for the first time.
     */
    public <T> @Nullable T takeUnfinished(Class<T> type) {
        T present = type.isInstance(unfinished) ? type.cast(unfinished) : null;
        unfinished = null;
        return present;
    }

    /** Stores the state of a command that is suspended and will run again. */
    public void unfinished(Object state) {
        unfinished = state;
    }

    @Override
    public void wrote(int slot) {
        if (writtenSlots == null) {
            writtenSlots = new BitSet();
        }
        writtenSlots.set(slot);
    }

    /** The slots that the client has written to; null if there are none. */
    public @Nullable BitSet writtenSlots() {
        return writtenSlots;
    }
}
