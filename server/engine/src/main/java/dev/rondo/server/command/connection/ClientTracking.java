package dev.rondo.server.command.connection;

import dev.rondo.server.client.Client;
import dev.rondo.server.client.Clients;
import dev.rondo.server.client.session.Tracking;
import dev.rondo.server.client.session.TrackingOptions;
import dev.rondo.server.command.Call;
import dev.rondo.server.command.CommandSpec;
import dev.rondo.server.command.Flag;
import dev.rondo.server.keyspace.KeyTracker;
import dev.rondo.server.keyspace.TrackingTable;
import dev.rondo.server.resp.ReplyWriter;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The state of CLIENT TRACKING for one client. It registers the keys that the client reads. When they change, it sends
 * an invalidation message to the client, or to the client that it redirects to. Messages about the client's own changes
 * follow the reply; in a transaction, they follow the reply of EXEC.
 *
 * <p>Slots may refer to this object after the client has disconnected. So {@link #close} drops the reference to the
 * client.
 *
 * <p>Confined to the client's event loop, apart from the methods of {@link KeyTracker}, {@link #invalidate} and the
 * getters.
 */
final class ClientTracking implements Tracking, KeyTracker {
    /** About what a tracked prefix takes besides its bytes. */
    private static final int PREFIX_BYTES = 400;

    private final Clients clients;
    private final TrackingTable table;
    private final Broadcast broadcast;
    private final Set<byte[]> prefixes = new TreeSet<>(Arrays::compareUnsigned);
    private volatile @Nullable Client client;
    private volatile @Nullable TrackingOptions options;
    private volatile boolean redirectionBroken;
    private boolean cachingGiven;
    private volatile long prefixBytes;
    /**
     * Keys that the client itself changed in the current request; a null element means all keys. Used by the thread
     * that runs the client's command.
     */
    private final List<byte @Nullable []> pending = new ArrayList<>(0);

    ClientTracking(Client client, Clients clients, TrackingTable table, Broadcast broadcast) {
        this.client = client;
        this.clients = clients;
        this.table = table;
        this.broadcast = broadcast;
    }

    /** The tracking state of a client; null if the client has never switched tracking on. */
    static @Nullable ClientTracking of(Client client) {
        return client.tracking() instanceof ClientTracking own ? own : null;
    }

    @Override
    public @Nullable TrackingOptions options() {
        return options;
    }

    boolean isRedirectionBroken() {
        return redirectionBroken;
    }

    @Override
    public boolean isCachingGiven() {
        return cachingGiven;
    }

    @Override
    public void giveCaching() {
        cachingGiven = true;
    }

    @Override
    public Set<byte[]> prefixes() {
        return prefixes;
    }

    void start(TrackingOptions newOptions) {
        options = newOptions;
        redirectionBroken = false;
        table.add(this);
    }

    void listen(byte[] prefix) {
        if (prefixes.add(prefix)) {
            broadcast.add(this, prefix);
            countPrefixes(prefixBytes + PREFIX_BYTES + prefix.length);
        }
    }

    private void countPrefixes(long bytes) {
        prefixBytes = bytes;
        Client self = client;
        if (self != null) {
            self.stateResized();
        }
    }

    @Override
    public long bytes() {
        return prefixBytes;
    }

    @Override
    public long redirection() {
        TrackingOptions present = options;
        return present == null ? -1 : present.redirect();
    }

    @Override
    public String flags() {
        TrackingOptions present = options;
        return present == null ? "" : "t" + (redirectionBroken ? "R" : "") + (present.broadcast() ? "B" : "");
    }

    @Override
    public void stop() {
        prefixes.forEach(prefix -> broadcast.remove(this, prefix));
        prefixes.clear();
        countPrefixes(0);
        table.remove(this);
        options = null;
        redirectionBroken = false;
        cachingGiven = false;
        pending.clear();
    }

    @Override
    public void close() {
        stop();
        client = null;
    }

    // ---- reading ----

    @Override
    public void remember(Call call) {
        TrackingOptions present = options;
        if (present == null
                || present.broadcast()
                || present.optIn() && !cachingGiven
                || present.optOut() && cachingGiven
                || !call.spec().hasKeys()
                || call.spec().is(Flag.PUBSUB)) {
            return;
        }
        byte[][] keys = call.spec().keys(call.arguments());
        if (keys != null) {
            for (byte[] key : keys) {
                call.keys().slotOf(key).listeners().track(key, this);
            }
        }
    }

    // ---- invalidation ----

    @Override
    public void changed(byte[] key, @Nullable Object by) {
        TrackingOptions present = options;
        if (present == null || present.broadcast()) {
            return;
        }
        if (by != null && by == client) {
            if (!present.noLoop()) {
                pending.add(key);
            }
        } else {
            invalidate(new Invalidation(List.of(key)));
        }
    }

    @Override
    public void untracked(List<byte[]> keys) {
        TrackingOptions present = options;
        if (present != null && !present.broadcast()) {
            invalidate(new Invalidation(keys));
        }
    }

    @Override
    public void flushed(@Nullable Object by) {
        if (options == null) {
            return;
        }
        if (by != null && by == client) {
            pending.add(null);
        } else {
            invalidate(new Invalidation(null));
        }
    }

    @Override
    public void invalidateAll() {
        flushed(null);
    }

    /** Sends a message to the client that receives this client's invalidation messages. Any thread may call it. */
    void invalidate(Invalidation message) {
        Client self = client;
        Client target = self == null ? null : target(self);
        if (target == null) {
            return;
        }
        if (target.options().isResp3()) {
            target.connection().push(message.bytes(true), () -> true);
        } else if (target != self && target.subscriptions().isSubscribed()) {
            target.connection().push(message.bytes(false), target.subscriptions()::isSubscribed);
        }
    }

    /**
     * The client that receives the messages. Null if this is another client that has disconnected. Then this client is
     * notified, if it uses RESP3.
     */
    private @Nullable Client target(Client self) {
        TrackingOptions present = options;
        long redirect = present == null ? 0 : present.redirect();
        Client target = redirect == 0 ? self : clients.find(redirect);
        if (target == null) {
            redirectionBroken = true;
            if (self.options().isResp3()) {
                self.connection().push(brokenRedirection(redirect), () -> true);
            }
        }
        return target;
    }

    private static byte[] brokenRedirection(long to) {
        ReplyWriter writer = new ReplyWriter(64);
        writer.resp3(true);
        writer.push(2);
        writer.bulk("tracking-redir-broken");
        writer.integer(to);
        return writer.toByteArray();
    }

    /**
     * Sends the messages about the client's own changes after the reply. Ends CLIENT CACHING, which covers only one
     * command or transaction.
     */
    @Override
    public void answered(ReplyWriter reply) {
        Client self = client;
        if (self == null) {
            return;
        }
        TrackingOptions present = options;
        boolean inReply =
                present != null && present.redirect() == 0 && self.options().isResp3();
        for (byte[] key : pending) {
            Invalidation message = new Invalidation(key == null ? null : List.of(key));
            if (inReply) {
                reply.raw(message.bytes(true));
            } else {
                invalidate(message);
            }
        }
        pending.clear();
        CommandSpec last = self.request().lastCommand();
        if (cachingGiven
                && !self.isInTransaction()
                && !(last != null && last.fullName().startsWith("client|"))) {
            cachingGiven = false;
        }
    }
}
