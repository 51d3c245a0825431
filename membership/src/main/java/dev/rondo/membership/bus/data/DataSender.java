package dev.rondo.membership.bus.data;

import dev.rondo.membership.bus.data.Backlog.Message;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The sending end of one session. The caller of {@link #send} writes to the connection itself, so a message needs no
 * change of threads. A thread of the session connects, reads receipts, passes their answers on, and connects again
 * after a failure. Thread-safe. No lock is held while a connection blocks.
 */
final class DataSender {
    private static final Logger LOG = LoggerFactory.getLogger(DataSender.class);

    /** A connection is replaced if the receiver owes a receipt for more than this number of looks. */
    static final int MIN_PATIENCE_LOOKS = 4;
    /** Each stall doubles the patience up to this, for slow links and receivers. Prompt receipts lower it again. */
    private static final int MAX_PATIENCE_LOOKS = 64;

    /**
     * The sender asks for a receipt after this many messages, or after {@link #ASK_NS}. Even the largest messages then
     * fill less than half of the backlog, so the sender never waits for a receipt that it has not asked for. The copy
     * of a slot needs no questions: it gets answers more often, and each answer is also a receipt.
     */
    private static final int ASK_MESSAGES = 16;

    private static final long ASK_NS = TimeUnit.MILLISECONDS.toNanos(250);
    private static final byte[] QUESTION = {};

    private static final long RETRY_MS = 100;
    /** A node that has died leaves the view before so many looks find no connection. So they are worth a warning. */
    private static final int LOOKS_FOR_WARNING = 20;

    private enum State {
        /** Nothing was sent yet. */
        UNUSED,
        DISCONNECTED,
        CONNECTING,
        OPEN,
        CLOSED
    }

    private final Opening opening;
    private final DataLinks.Network network;
    private final DataLinks.Listener listener;
    private final LongAdder brokenConnections;
    private volatile String lastFailure = "no reply";

    // Guarded by this.
    private final Backlog backlog;
    private State state = State.UNUSED;
    private @Nullable DataConnection connection;
    private boolean isWriting;
    private long asked; // the receiver owes a receipt for this number of messages
    private long askedNs;
    private int silentLooks;
    private int unconnectedLooks;
    private int patienceLooks = MIN_PATIENCE_LOOKS;

    /** @param brokenConnections counts the connections that fail or stall after they were open */
    DataSender(
            Opening opening,
            DataLinks.Network network,
            DataLinks.Listener listener,
            MessageArrays arrays,
            LongAdder brokenConnections) {
        this.opening = opening;
        this.network = network;
        this.listener = listener;
        this.brokenConnections = brokenConnections;
        this.backlog = new Backlog(arrays);
    }

    /** See {@link DataLinks#send}. */
    boolean send(byte[] bytes, int offset, int length) throws InterruptedException {
        synchronized (this) {
            if (state == State.UNUSED) {
                DataLinks.startThread("data-to-", opening.receiver(), this::keepConnected);
                state = State.DISCONNECTED;
            }
            while (backlog.isFull() && state != State.CLOSED) {
                wait();
            }
            if (state == State.CLOSED) {
                return false;
            }
            backlog.add(bytes, offset, length);
        }
        writeBacklog();
        return true;
    }

    /** Writes the messages that wait. If another thread is writing, that thread writes them. */
    private void writeBacklog() {
        while (true) {
            DataConnection used;
            Message message;
            boolean asks;
            synchronized (this) {
                used = connection;
                message = state == State.OPEN && !isWriting ? backlog.nextToWrite() : null;
                if (message == null || used == null) {
                    return;
                }
                asks = asksNow();
                isWriting = true;
            }
            write(used, message, asks);
        }
    }

    private void write(DataConnection used, Message message, boolean asks) {
        try {
            used.write(message.array(), message.length());
            if (asks) {
                used.write(QUESTION, 0);
            }
        } catch (IOException | RuntimeException | Error e) { // no later message may follow a missing one
            LOG.debug("could not write to node {}", opening.receiver().id(), e);
            disconnect(used);
        } finally {
            synchronized (this) {
                isWriting = false;
            }
        }
    }

    private boolean asksNow() {
        long nowNs = System.nanoTime();
        if (backlog.position() - asked < ASK_MESSAGES && nowNs - askedNs < ASK_NS) {
            return false;
        }
        noteAsked(backlog.position(), nowNs);
        return true;
    }

    private void noteAsked(long count, long nowNs) {
        asked = count;
        askedNs = nowNs;
    }

    // ---- the session's thread ----

    private void keepConnected() {
        do {
            try (DataConnection made = network.connectionTo(opening.receiver())) {
                use(made);
            } catch (IOException | RuntimeException | Error e) {
                LOG.debug("no data connection to node {}", opening.receiver().id(), e);
                lastFailure = e.toString();
            }
        } while (awaitRetry());
    }

    /** Returns, or throws, when the connection has failed or the session has ended. */
    private void use(DataConnection made) throws IOException {
        if (!begin(made)) {
            return;
        }
        try {
            made.connect();
            byte[] first = opening.bytes();
            made.write(first, first.length);
            made.writeNumber(resumeAfter(made.readNumber()));
            made.write(QUESTION, 0);
            takeReceipt(made); // the receiver knows the session now, so it can tell later which messages it has
            opened();
            // This thread must go on reading. Otherwise both ends could wait for room in the socket.
            DataLinks.startThread("data-to-", opening.receiver(), this::writeBacklog);
            while (true) {
                takeReceipt(made);
            }
        } finally {
            disconnect(made);
        }
    }

    private void takeReceipt(DataConnection made) throws IOException {
        Receipt receipt = Receipt.readFrom(made);
        acknowledged(receipt.received());
        ByteBuffer answer = receipt.answer();
        if (answer.hasRemaining() && !made.dropsAnswers()) {
            listener.received(
                    opening.receiver(), answer.array(), answer.arrayOffset() + answer.position(), answer.remaining());
        }
    }

    private synchronized boolean begin(DataConnection made) {
        if (state == State.CLOSED) {
            return false;
        }
        state = State.CONNECTING;
        connection = made;
        silentLooks = 0;
        return true;
    }

    /** Returns the number of the first message for a new connection. */
    private synchronized long resumeAfter(long received) throws IOException {
        // A receiver that has forgotten the session may have had every message, and must not get one again.
        backlog.acknowledge(received == DataReceiver.UNKNOWN_SESSION ? backlog.everWritten() : received);
        backlog.rewind();
        asked = backlog.position();
        askedNs = System.nanoTime() - ASK_NS;
        notifyAll();
        return backlog.position();
    }

    private synchronized void opened() {
        if (state == State.CONNECTING) {
            state = State.OPEN;
            silentLooks = 0;
            unconnectedLooks = 0;
        }
    }

    private synchronized void acknowledged(long count) throws IOException {
        backlog.acknowledge(count);
        if (count > asked) { // this receipt came with an answer, so the next question can wait
            noteAsked(count, System.nanoTime());
        }
        if (state == State.OPEN) {
            adjustPatience();
        }
        notifyAll();
    }

    private void adjustPatience() {
        int neededLooks = Math.min(2 * silentLooks, MAX_PATIENCE_LOOKS);
        patienceLooks = Math.max(Math.max(MIN_PATIENCE_LOOKS, neededLooks), patienceLooks - 1);
        silentLooks = 0;
    }

    /** Pauses, and returns whether the session goes on. */
    @SuppressWarnings("WaitNotInLoop") // an early attempt does no harm
    private synchronized boolean awaitRetry() {
        try {
            if (state != State.CLOSED) {
                wait(RETRY_MS);
            }
        } catch (InterruptedException e) {
            close();
        }
        return state != State.CLOSED;
    }

    // ---- any thread ----

    private synchronized void disconnect(DataConnection failed) {
        failed.close();
        if (connection == failed && state != State.CLOSED) {
            if (state == State.OPEN) {
                brokenConnections.increment();
                LOG.info(
                        "the data connection to node {} is broken",
                        opening.receiver().id());
            }
            connection = null;
            state = State.DISCONNECTED;
        }
    }

    /**
     * Replaces a connection that has stalled. TCP alone would need many minutes to notice that a firewall drops it, and
     * up to two minutes to use it again after a long break.
     */
    synchronized void look() {
        DataConnection used = connection;
        boolean isOpen = state == State.OPEN;
        if (!isOpen && state != State.UNUSED && ++unconnectedLooks == LOOKS_FOR_WARNING) {
            LOG.warn(
                    "node {} is a member, but takes no data connection: {}",
                    opening.receiver().id(),
                    lastFailure);
        }
        if (used == null || isOpen && !isWriting && backlog.acknowledged() >= asked) {
            silentLooks = 0;
        } else if (++silentLooks > (isOpen ? patienceLooks : MIN_PATIENCE_LOOKS)) {
            if (isOpen) {
                patienceLooks = Math.min(2 * patienceLooks, MAX_PATIENCE_LOOKS);
            }
            disconnect(used);
        }
    }

    /** Ends the session. What the receiver does not have yet may be lost. */
    synchronized void close() {
        state = State.CLOSED;
        if (connection != null) {
            connection.close();
            connection = null;
        }
        notifyAll();
    }
}
