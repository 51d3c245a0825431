package dev.rondo.server.gateway;

import dev.rondo.server.resp.Ascii;
import java.security.SecureRandom;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The passes with which gateways log in to this node. A gateway sends a random pass over the cluster bus, which only
 * nodes can use, and shows it on its new connection. A pass is good only for the first connection that shows it. It is
 * spent even if this connection gives up before the announcement comes. Thread-safe.
 */
final class Passes {
    private static final int BYTES = 20;
    private static final int MOST = 4096;
    private static final long VALID_NS = 30_000_000_000L;

    private final SecureRandom random = new SecureRandom();
    private final LongSupplier nanoTime;
    private final Map<String, Long> announcedAtNs = new LinkedHashMap<>(); // guarded by this, the oldest first
    /** Passes that were shown before they were announced, and what to do when they are. Guarded by this. */
    private final Map<String, Runnable> shown = new LinkedHashMap<>();
    /** The latest passes that were shown before they were announced, the oldest first. Guarded by this. */
    private final Set<String> spent = new LinkedHashSet<>();

    Passes(LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
    }

    /** Creates a pass for a connection to any node. */
    byte[] create() {
        byte[] bytes = new byte[BYTES];
        random.nextBytes(bytes);
        return Ascii.bytes(HexFormat.of().formatHex(bytes));
    }

    /** Called when another node has announced a pass. */
    void announced(byte[] pass) {
        String text = Ascii.string(pass);
        @Nullable Runnable waiting;
        synchronized (this) {
            waiting = shown.remove(text);
            if (waiting == null && !spent.contains(text)) {
                makeRoom(announcedAtNs.keySet());
                announcedAtNs.put(text, nanoTime.getAsLong());
            }
        }
        if (waiting != null) {
            waiting.run();
        }
    }

    private static void makeRoom(Set<String> passes) {
        if (passes.size() >= MOST) {
            passes.remove(passes.iterator().next());
        }
    }

    /** Whether the pass was announced a short time ago and is used for the first time. */
    synchronized boolean take(byte[] pass) {
        Long atNs = announcedAtNs.remove(Ascii.string(pass));
        return atNs != null && nanoTime.getAsLong() - atNs < VALID_NS;
    }

    /**
     * Takes a pass when it is announced, and then runs an action, which must not wait. The connection can be faster
     * than the bus. Returns false if the pass is malformed or spent, or if too many wait.
     */
    synchronized boolean await(byte[] pass, Runnable action) {
        if (take(pass)) { // since the caller has looked
            action.run();
            return true;
        }
        if (pass.length != 2 * BYTES) {
            return false;
        }
        String text = Ascii.string(pass);
        makeRoom(spent);
        return spent.add(text) && shown.size() < MOST && shown.putIfAbsent(text, action) == null;
    }

    /** Ends an {@link #await}. Returns false if the action has run, or will. */
    synchronized boolean forget(byte[] pass) {
        return shown.remove(Ascii.string(pass)) != null;
    }
}
