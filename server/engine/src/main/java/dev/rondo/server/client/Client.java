package dev.rondo.server.client;

import dev.rondo.server.acl.Account;
import dev.rondo.server.client.session.Blocking;
import dev.rondo.server.client.session.ClientNames;
import dev.rondo.server.client.session.ClientOptions;
import dev.rondo.server.client.session.Login;
import dev.rondo.server.client.session.ReplyMode;
import dev.rondo.server.client.session.Subscriptions;
import dev.rondo.server.client.session.Tracking;
import dev.rondo.server.client.session.Transaction;
import dev.rondo.server.command.Call;
import dev.rondo.server.command.Caller;
import dev.rondo.server.command.DeferredCommand;
import dev.rondo.server.command.KeyspacePass;
import dev.rondo.server.command.SlotScope;
import dev.rondo.server.net.Connection;
import dev.rondo.server.resp.ReplyWriter;
import java.util.BitSet;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * One client: its connection, and the parts of its state. The parts from the package {@code session} are what the
 * client has built up with its commands. All others are tied to the connection and to this node.
 *
 * <p>Confined to the event loop of the connection, or to the script thread that has its request. CLIENT LIST reads the
 * parts from other threads, and may see slightly outdated values.
 */
public final class Client implements Caller {
    /** Memory of an idle client: its objects here and in Netty, without buffers (measured and rounded). */
    private static final int CLIENT_BYTES = 2048;
    /** Additional memory of an idle client with TLS (measured and rounded). */
    private static final int TLS_BYTES = 5 * 1024;

    // The session:
    private final Login login;
    private final ClientOptions options = new ClientOptions();
    private final ClientNames names;
    private final ReplyMode replyMode = new ReplyMode();
    private final Transaction transaction;
    private final Subscriptions subscriptions;
    private final Blocking blocking;
    private volatile Tracking tracking = Tracking.NONE;

    // The connection:
    private volatile long id;
    private final Connection connection;
    private volatile long connectedAtMs;
    private final RequestState request;
    private final GatewayRole gateway = new GatewayRole();
    private final SlotFence fence = new SlotFence(this);
    private final UnconfirmedReads unconfirmedReads = new UnconfirmedReads(this);
    private @Nullable ClientDispatcher home;
    private @Nullable BitSet writtenSlots;
    private boolean isAtReplicaPort; // set once, before the first request
    private volatile boolean isReplica;
    private volatile boolean isPinned;
    private boolean isGone;

    public Client(long id, Connection connection, long connectedAtMs, Account account, boolean authenticated) {
        this.id = id;
        this.connection = connection;
        this.connectedAtMs = connectedAtMs;
        this.request = new RequestState(connection, connectedAtMs);
        this.login = new Login(account, authenticated, yes -> this.connection.authenticated(yes));
        Runnable whenResized = this::stateResized;
        this.names = new ClientNames(whenResized);
        this.transaction = new Transaction(whenResized);
        this.subscriptions = new Subscriptions(new ClientReceiver(this), whenResized);
        this.blocking = new Blocking(whenResized);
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

    /** The client of a connection that a dispatcher serves. */
    public static Client of(Connection connection) {
        return (Client) connection.session();
    }

    // ---- the session ----

    public Login login() {
        return login;
    }

    @Override
    public ClientOptions options() {
        return options;
    }

    public ClientNames names() {
        return names;
    }

    public ReplyMode replyMode() {
        return replyMode;
    }

    public Transaction transaction() {
        return transaction;
    }

    public Subscriptions subscriptions() {
        return subscriptions;
    }

    public Blocking blocking() {
        return blocking;
    }

    public Tracking tracking() {
        return tracking;
    }

    public void tracking(Tracking newTracking) {
        tracking = newTracking;
    }

    @Override
    public boolean isInTransaction() {
        return transaction.isOpen();
    }

    /** In a transaction, a queued SELECT counts. */
    public int databaseOfNextCommand() {
        return transaction.selectedDatabase() < 0 ? options.database() : transaction.selectedDatabase();
    }

    /** Ends watches, subscriptions, MONITOR and tracking. Called when the client is gone and no script runs for it. */
    public void release() {
        transaction.close();
        subscriptions.unsubscribeAll();
        subscriptions.endMonitoring();
        tracking.close();
    }

    // ---- the connection ----

    public long id() {
        return id;
    }

    public Connection connection() {
        return connection;
    }

    public long connectedAtMs() {
        return connectedAtMs;
    }

    void continueAs(long formerId, long formerConnectedAtMs) {
        id = formerId;
        connectedAtMs = formerConnectedAtMs;
    }

    /** Notes that this node keeps something for the client outside its session, such as a snapshot that it reads. */
    public void pin() {
        isPinned = true;
    }

    /** Whether the client can't go on at another node. */
    public boolean isPinned() {
        return isPinned || subscriptions.isMonitor();
    }

    public GatewayRole gateway() {
        return gateway;
    }

    /** The component that serves the client's event loop. */
    public ClientDispatcher home() {
        return Objects.requireNonNull(home);
    }

    public void home(ClientDispatcher newHome) {
        home = newHome;
    }

    @Override
    public boolean isAtReplicaPort() {
        return isAtReplicaPort;
    }

    /** Must be called before the first request. */
    public void atReplicaPort() {
        isAtReplicaPort = true;
    }

    /** Whether the client wants the data of this node, also if it is outdated. */
    public boolean readsLocally() {
        return isAtReplicaPort || options.isLocal();
    }

    /** Whether the client is a redis-server that replicates from this server (PSYNC). */
    public boolean isReplica() {
        return isReplica;
    }

    public void becomesReplica() {
        isReplica = true;
    }

    /** Called when the connection was closed. */
    public void gone() {
        isGone = true;
    }

    public boolean isGone() {
        return isGone;
    }

    // ---- requests ----

    public RequestState request() {
        return request;
    }

    public RequestOrigin origin() {
        return new RequestOrigin(this);
    }

    /** The slots in which requests must not overtake one that the client will repeat. */
    public SlotFence fence() {
        return fence;
    }

    /** The replies that can still become redirections. */
    public UnconfirmedReads unconfirmedReads() {
        return unconfirmedReads;
    }

    /** The slots that the client has written to; null if there are none. */
    public @Nullable BitSet writtenSlots() {
        return writtenSlots;
    }

    @Override
    public void wrote(int slot) {
        if (writtenSlots == null) {
            writtenSlots = new BitSet();
        }
        writtenSlots.set(slot);
    }

    @Override
    public void answerLate(DeferredCommand command, ReplyWriter reply, Consumer<ReplyWriter> answer) {
        home().answerLate(command, reply, answer);
    }

    @Override
    public @Nullable KeyspacePass keyspacePass() {
        return request.keyspacePass();
    }

    @Override
    public @Nullable SlotScope slotScope() {
        LinkHeaders headers = gateway.headers();
        return headers == null ? null : headers.scope();
    }

    // ---- memory ----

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
        return CLIENT_BYTES
                + (connection.usesTls() ? TLS_BYTES : 0)
                + connection.suspendedBytes()
                + names.bytes()
                + transaction.bytes()
                + subscriptions.bytes()
                + blocking.bytes()
                + tracking.bytes();
    }

    /** Lets {@link ClientMemory} measure the client again. */
    public void stateResized() {
        connection.activity().note();
    }
}
