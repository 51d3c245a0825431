package dev.rondo.membership.bus.data;

import dev.rondo.membership.Identity;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;

/** The data connections of one node: one to each other member, and one from each. Thread-safe. */
public final class DataLinks implements AutoCloseable {

    /** Maximum size of a message. */
    public static final int MAX_MESSAGE_BYTES = MessageArrays.MAX_BYTES;

    /** Maximum size of an answer. */
    static final int MAX_ANSWER_BYTES = 256;

    /** The time between two calls of {@link #look}. */
    public static final int LOOK_MS = 500;

    /** Maximum number of senders outside the view. They are heard, because their views can be newer. */
    static final int MAX_OUTSIDERS = 64;

    private static final long CLOSE_TIMEOUT_NS = TimeUnit.SECONDS.toNanos(3);

    /** Makes connections. */
    public interface Network {
        /**
         * Returns a connection that is not connected yet, without blocking.
         *
         * @throws IOException if the node's address is unknown, or there is no socket left
         */
        DataConnection connectionTo(Identity node) throws IOException;
    }

    /** Takes the messages that arrive. */
    public interface Listener {
        /**
         * Called for the messages of one sender in order, one at a time. Another thread calls it for the answers of
         * that node. Blocking holds up only the messages from that node, or for an answer those to it. The bytes are
         * valid until this returns.
         */
        void received(Identity from, byte[] bytes, int offset, int length);
    }

    private final Identity self;
    private final Network network;
    private final Listener listener;
    private final MessageArrays arrays = new MessageArrays();
    private final LongAdder brokenConnections = new LongAdder();
    /** Has an entry for each other member. Changed under this object's lock. */
    private final Map<Identity, DataSender> senders = new ConcurrentHashMap<>();

    /** Changed under this object's lock. */
    private final Map<Identity, DataReceiver> receivers = new ConcurrentHashMap<>();

    private boolean isClosed; // guarded by this

    /** Starts without members. */
    public DataLinks(Identity self, Network network, Listener listener) {
        this.self = self;
        this.network = network;
        this.listener = listener;
    }

    static void startThread(String prefix, Identity peer, Runnable task) {
        Thread thread = new Thread(task, prefix + peer.id().hex().substring(0, 8));
        thread.setDaemon(true);
        thread.start();
    }

    /**
     * Sends a message to another member. Blocks while the member takes no more, at most until it leaves the view. The
     * bytes may be changed after the call.
     *
     * @return false if the node is not another member, or the thread was interrupted while it waited
     * @throws IllegalArgumentException unless the message has 1 to {@link #MAX_MESSAGE_BYTES} bytes
     */
    public boolean send(Identity to, byte[] bytes, int offset, int length) {
        if (length < 1 || length > MAX_MESSAGE_BYTES) {
            throw new IllegalArgumentException("a message of " + length + " bytes");
        }
        DataSender sender = senders.get(to);
        try {
            return sender != null && sender.send(bytes, offset, length);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    /**
     * Answers the message that the listener is handling on this thread. The answer goes back on the same connection
     * when the listener has returned. It must replace all earlier answers, because only the last one is sent again
     * after a broken connection. So it can also arrive twice. Never blocks.
     *
     * @return false if nothing will be sent: the answer is empty or too long, or this thread handles no message of
     *     that node
     */
    public boolean answer(Identity to, byte[] bytes, int offset, int length) {
        DataReceiver receiver = receivers.get(to);
        return receiver != null && length > 0 && length <= MAX_ANSWER_BYTES && receiver.answer(bytes, offset, length);
    }

    /** Begins sessions with new members, and closes the connections with all nodes outside the view. */
    public synchronized void viewChanged(Set<Identity> members) {
        senders.forEach((node, sender) -> {
            if (!members.contains(node)) {
                senders.remove(node);
                sender.close();
            }
        });
        receivers.forEach((node, receiver) -> {
            if (!members.contains(node)) {
                receiver.disconnect();
            }
        });
        for (Identity member : members) {
            if (!isClosed && !member.equals(self)) {
                senders.computeIfAbsent(member, this::newSender);
            }
        }
    }

    private DataSender newSender(Identity to) {
        Opening opening = new Opening(self, to, ThreadLocalRandom.current().nextLong());
        return new DataSender(opening, network, listener, arrays, brokenConnections);
    }

    /** Takes over a connection that another node has made, after its first frame was read. Never blocks. */
    public synchronized void accept(DataConnection connection, Opening opening) {
        Identity from = opening.sender();
        if (isClosed || !opening.receiver().equals(self) || !hasRoomFor(from)) {
            connection.close();
            return;
        }
        receivers
                .computeIfAbsent(from, node -> new DataReceiver(node, listener))
                .attach(connection, opening.session());
    }

    private boolean hasRoomFor(Identity sender) {
        return senders.containsKey(sender)
                || receivers.containsKey(sender)
                || receivers.keySet().stream().filter(this::isOutsider).count() < MAX_OUTSIDERS;
    }

    private boolean isOutsider(Identity node) {
        return !senders.containsKey(node);
    }

    /**
     * Replaces stalled connections, and forgets the sessions of former members. Must be called every {@link #LOOK_MS}.
     * Silence is counted in these calls, so a process that stood still does not blame others. Never blocks.
     */
    public synchronized void look() {
        for (DataSender sender : senders.values()) {
            sender.look();
        }
        receivers
                .entrySet()
                .removeIf(each -> isOutsider(each.getKey()) && !each.getValue().isReading());
    }

    /** The number of connections to members that have failed or stalled. */
    public long brokenConnections() {
        return brokenConnections.sum();
    }

    /**
     * Closes all connections, and waits up to 3 s until the listener has handled its last message. Answers are not
     * waited for.
     */
    @Override
    public void close() {
        List<DataReceiver> ending;
        synchronized (this) {
            isClosed = true;
            viewChanged(Set.of());
            ending = List.copyOf(receivers.values());
        }
        long deadlineNs = System.nanoTime() + CLOSE_TIMEOUT_NS;
        try {
            for (DataReceiver receiver : ending) {
                receiver.awaitEnd(deadlineNs);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
