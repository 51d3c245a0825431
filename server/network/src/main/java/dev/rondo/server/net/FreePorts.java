package dev.rondo.server.net;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;

/**
 * Finds client ports on loopback that are free together with their derived ports: the bus port (+10000), the
 * transport port (+10100), the gateway port (+10200) and the port of the demo's console (+1000). Thread-safe.
 *
 * <p>A port is unused while its node starts or restarts. Three rules keep others from taking it in that time:
 *
 * <ul>
 *   <li>All ports are below the kernel's range of ephemeral ports, so no outgoing connection takes one.
 *   <li>Different client ports never share a derived port, and no derived port is a client port.
 *   <li>This class claims each client port by binding one more derived port (+10300), on which it does not listen. So
 *       it does not hand out a port twice, in any JVM of the machine. A JVM keeps its last 128 claims. The tests
 *       of the membership claim their bus ports in the same way.
 * </ul>
 *
 * <p>A program that does not use this class can still take a port before the caller binds it.
 */
public final class FreePorts {
    public static final int BUS_OFFSET = 10_000;
    public static final int GATEWAY_OFFSET = BUS_OFFSET + 200;
    public static final int CONSOLE_OFFSET = 1000;
    static final int MAX_CLAIMS = 128;
    private static final int CLAIM_OFFSET = BUS_OFFSET + 300;
    static final List<Integer> OFFSETS = List.of(0, CONSOLE_OFFSET, BUS_OFFSET, BUS_OFFSET + 100, GATEWAY_OFFSET);

    // Client ports are the first 100 of each block of 400, so the derived ports of a block fill another block.
    private static final int LOWEST = 11_000;
    private static final int BLOCKS = 23; // the console port of a further one would be a gateway port
    private static final int BLOCK_SIZE = 400;
    private static final int USED_OF_BLOCK = 100;
    private static final int ATTEMPTS = 1000;

    /** Static, since the ports belong to the whole process. The oldest is first. */
    private static final Map<Integer, Socket> CLAIMS = new LinkedHashMap<>();

    private FreePorts() {}

    /**
     * Returns {@code count} client ports.
     *
     * @throws IllegalStateException if not so many are free
     */
    public static Set<Integer> take(int count) {
        Set<Integer> ports = new HashSet<>();
        ThreadLocalRandom random = ThreadLocalRandom.current();
        for (int attempt = 0; attempt < ATTEMPTS && ports.size() < count; attempt++) {
            int port = LOWEST + random.nextInt(BLOCKS) * BLOCK_SIZE + random.nextInt(USED_OF_BLOCK);
            // The claim comes first, since the probes would disturb a node that is about to bind its ports.
            if (!claim(port)) {
                continue;
            }
            if (OFFSETS.stream().allMatch(offset -> PortProbe.isFree(port + offset))) {
                ports.add(port);
            } else {
                giveBack(port);
            }
        }
        if (ports.size() < count) {
            throw new IllegalStateException(
                    "no " + count + " free ports between " + LOWEST + " and " + (LOWEST + BLOCKS * BLOCK_SIZE));
        }
        return ports;
    }

    public static int takeOne() {
        return take(1).iterator().next();
    }

    /** Whether a start failed because another process had taken a port in the meantime. */
    public static boolean wereTaken(Throwable failure) {
        for (Throwable each = failure; each != null; each = each.getCause()) {
            if (each instanceof BindException) {
                return true;
            }
        }
        return false;
    }

    private static synchronized boolean claim(int port) {
        Socket claim = new Socket();
        try {
            claim.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), port + CLAIM_OFFSET));
        } catch (IOException taken) {
            release(claim);
            return false;
        }
        CLAIMS.put(port, claim);
        if (CLAIMS.size() > MAX_CLAIMS) {
            giveBack(CLAIMS.keySet().iterator().next());
        }
        return true;
    }

    /** Ends the claim of a client port, if this JVM has one. Nobody may look for a node at that port any more. */
    public static synchronized void giveBack(int port) {
        Socket claim = CLAIMS.remove(port);
        if (claim != null) {
            release(claim);
        }
    }

    private static void release(Socket claim) {
        try {
            claim.close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
