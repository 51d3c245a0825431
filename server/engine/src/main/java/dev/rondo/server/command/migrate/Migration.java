package dev.rondo.server.command.migrate;

import dev.rondo.server.command.Clock;
import dev.rondo.server.keyspace.Entry;
import dev.rondo.server.net.RespClient;
import dev.rondo.server.net.Sockets;
import dev.rondo.server.net.tls.ClientTls;
import dev.rondo.server.resp.Ascii;
import java.io.IOException;
import java.net.ConnectException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The part of one MIGRATE that communicates with the target. It sends the keys with the values that they had when the
 * command ran, and records which keys the target has accepted. It locks nothing. {@link #run} blocks its thread. Other
 * threads may read the result only after {@link #run} has ended.
 */
final class Migration {
    private static final Logger log = LoggerFactory.getLogger(Migration.class);
    private static final byte[] AUTH = Ascii.bytes("AUTH");
    private static final byte[] SELECT = Ascii.bytes("SELECT");
    private static final byte[] RESTORE = Ascii.bytes("RESTORE");
    private static final byte[] RESTORE_ASKING = Ascii.bytes("RESTORE-ASKING");
    private static final byte[] REPLACE = Ascii.bytes("REPLACE");
    /** Maximum number of keys, and of bytes of their values, that still await a reply when the next key is sent. */
    private static final int MAX_UNDER_WAY = 64;

    private static final long MAX_BYTES_UNDER_WAY = 4 << 20;

    /**
     * The state of a key when its value was serialized. It shows whether the key was written to since.
     *
     * @param swaps how often its slot had exchanged its keys with another database
     * @param expireAtMs Unix time in milliseconds, or {@link Entry#NO_EXPIRY}
     */
    record Origin(byte[] key, int swaps, long version, long expireAtMs) {}

    /** A key to send, and its value in the format of DUMP. */
    record Item(Origin origin, byte[] payload) {}

    private record Sent(Item item, CompletableFuture<Object> reply) {}

    private final byte[][] arguments;
    private final MigrateOptions options;
    private List<Item> items;
    private volatile boolean abandoned;
    private final byte[] restore;
    private final Clock clock;
    private final List<Origin> taken = new ArrayList<>();
    private @Nullable String error;

    /**
     * Creates the migration for a MIGRATE.
     *
     * @param arguments the arguments of the request
     * @param cluster whether this node belongs to a cluster
     */
    Migration(byte[][] arguments, MigrateOptions options, List<Item> items, boolean cluster, Clock clock) {
        this.arguments = arguments;
        this.options = options;
        this.items = items;
        this.restore = cluster ? RESTORE_ASKING : RESTORE;
        this.clock = clock;
    }

    /** Whether this migration belongs to exactly this request. An equal request is not enough. */
    @SuppressWarnings("ReferenceEquality")
    boolean isOf(byte[][] requestArguments) {
        return arguments == requestArguments;
    }

    MigrateOptions options() {
        return options;
    }

    /** The keys that the target has accepted. */
    List<Origin> taken() {
        return taken;
    }

    /** The error reply; null if there was no error. */
    @Nullable String error() {
        return error;
    }

    /** Called when the client is gone. No further keys are sent. Any thread may call it. */
    void abandon() {
        abandoned = true;
    }

    /** Sends the keys, with TLS unless {@code tls} is null. Throws nothing: errors are in {@link #error}. */
    void run(Sockets sockets, @Nullable ClientTls tls, IdleTargets idle) {
        boolean hasLogin = options.password() != null;
        IdleTargets.Route route =
                new IdleTargets.Route(options.host(), options.port(), options.timeoutMs(), hasLogin, tls);
        try {
            RespClient kept = idle.take(route);
            if (kept == null || !sendOver(kept, true, route, idle)) {
                sendOver(
                        RespClient.connect(sockets, route.host(), route.port(), route.timeoutMs(), tls),
                        false,
                        route,
                        idle);
            }
        } catch (ConnectException e) { // Redis notices that nobody listens only when it writes
            failed("writing to target instance", e);
        } catch (IOException | RuntimeException | Error e) {
            failed("connecting to the client", e);
        }
        items = List.of(); // frees the values, because this object may be kept for a while
    }

    /**
     * Sends the keys. Then keeps the connection for the next MIGRATE, or closes it after an error.
     *
     * @return false if the target has closed a kept connection. No key was sent then, so a new one can be tried
     */
    private boolean sendOver(RespClient target, boolean wasKept, IdleTargets.Route route, IdleTargets idle) {
        boolean isLoggedIn = false;
        boolean isReusable = false;
        try {
            logIn(target);
            isLoggedIn = true;
            sendAll(target);
            isReusable = error == null;
        } catch (RespClient.ReplyException e) {
            refused(e);
        } catch (IOException e) {
            if (wasKept && !isLoggedIn && !(e.getCause() instanceof TimeoutException)) {
                return false;
            }
            failed("reading to target instance", e);
        } finally {
            if (isReusable) {
                idle.keep(route, target);
            } else {
                target.close();
            }
        }
        return true;
    }

    private void refused(RespClient.ReplyException e) {
        if (error == null) {
            error = "ERR Target instance replied with error: " + e.getMessage();
        }
    }

    private void failed(String what, Throwable e) {
        log.debug("MIGRATE to {}:{} failed", options.host(), options.port(), e);
        if (error == null) {
            error = "IOERR error or timeout " + what;
        }
    }

    private void logIn(RespClient target) throws IOException {
        byte[] username = options.username();
        byte[] password = options.password();
        if (username != null && password != null) {
            target.await(target.send(AUTH, username, password));
        } else if (password != null) {
            target.await(target.send(AUTH, password));
        }
        target.await(target.send(SELECT, Ascii.decimal(options.database())));
    }

    private void sendAll(RespClient target) throws IOException {
        Deque<Sent> underWay = new ArrayDeque<>();
        long bytes = 0;
        for (Item item : items) {
            byte[] ttl = ttl(item.origin.expireAtMs);
            if (ttl == null || abandoned) {
                continue;
            }
            underWay.add(new Sent(item, send(target, item, ttl)));
            bytes += item.payload.length;
            while (underWay.size() > MAX_UNDER_WAY || bytes > MAX_BYTES_UNDER_WAY && !underWay.isEmpty()) {
                bytes -= settle(target, underWay.remove());
            }
        }
        while (!underWay.isEmpty()) {
            settle(target, underWay.remove());
        }
    }

    /** The remaining time to live in milliseconds; 0 for a key without an expiry, null for an expired key. */
    private byte @Nullable [] ttl(long expireAtMs) {
        if (expireAtMs == Entry.NO_EXPIRY) {
            return Ascii.decimal(0);
        }
        long leftMs = expireAtMs - clock.nowMs();
        return leftMs < 0 ? null : Ascii.decimal(Math.max(1, leftMs));
    }

    private CompletableFuture<Object> send(RespClient target, Item item, byte[] ttl) {
        byte[] key = item.origin.key();
        return options.replace()
                ? target.send(restore, key, ttl, item.payload, REPLACE)
                : target.send(restore, key, ttl, item.payload);
    }

    private long settle(RespClient target, Sent sent) throws IOException {
        try {
            target.await(sent.reply);
            taken.add(sent.item.origin);
        } catch (RespClient.ReplyException e) {
            refused(e);
        }
        return sent.item.payload.length;
    }
}
