package dev.rondo.membership.bus.data;

import dev.rondo.membership.Identity;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The receiving end of the sessions of one sender. One thread reads the connection and calls the listener. A new
 * connection waits for this thread, so the listener gets one message at a time. Thread-safe.
 */
final class DataReceiver {
    private static final Logger LOG = LoggerFactory.getLogger(DataReceiver.class);

    /** Sent in place of the number of received messages. */
    static final long UNKNOWN_SESSION = -1;

    private record Call(DataConnection connection, long session) {}

    private final Identity sender;
    private final DataLinks.Listener listener;

    // Guarded by this.
    private @Nullable Call newest;
    private boolean isReading;

    /** The thread that is calling the listener; null between the calls. */
    private volatile @Nullable Thread listening;

    // Confined to the thread that reads.
    private long session;
    private long received = UNKNOWN_SESSION;
    private final ByteBuffer lastAnswer =
            ByteBuffer.allocate(DataLinks.MAX_ANSWER_BYTES).limit(0);
    private boolean isAnswerNew;

    DataReceiver(Identity sender, DataLinks.Listener listener) {
        this.sender = sender;
        this.listener = listener;
    }

    /** Reads from this connection, and closes the previous one. */
    synchronized void attach(DataConnection connection, long itsSession) {
        disconnect();
        newest = new Call(connection, itsSession);
        if (!isReading) {
            DataLinks.startThread("data-from-", sender, this::readAll);
            isReading = true;
        }
    }

    /** Closes the connection. The sender can continue its session on another one. */
    synchronized void disconnect() {
        if (newest != null) {
            newest.connection.close();
            newest = null;
        }
    }

    /** Whether there is a connection, or the listener may still be handling a message. */
    synchronized boolean isReading() {
        return isReading;
    }

    /** Waits until {@link #isReading} is false, but not beyond this time of {@link System#nanoTime}. */
    synchronized void awaitEnd(long deadlineNs) throws InterruptedException {
        while (isReading && deadlineNs - System.nanoTime() > 0) {
            TimeUnit.NANOSECONDS.timedWait(this, deadlineNs - System.nanoTime());
        }
    }

    /** See {@link DataLinks#answer}. */
    boolean answer(byte[] bytes, int offset, int length) {
        if (!Thread.currentThread().equals(listening)) {
            return false;
        }
        lastAnswer.clear().put(bytes, offset, length).flip();
        isAnswerNew = true;
        return true;
    }

    private void readAll() {
        for (Call call = callAfter(null); call != null; call = callAfter(call)) {
            try (DataConnection connection = call.connection) {
                read(connection, call.session);
            } catch (IOException e) {
                LOG.debug("the data connection from node {} has ended", sender.id(), e);
            } catch (RuntimeException | Error e) {
                LOG.error("the data connection from node {} has failed", sender.id(), e);
            }
        }
    }

    @SuppressWarnings("ReferenceEquality")
    private synchronized @Nullable Call callAfter(@Nullable Call ended) {
        if (newest == ended) {
            newest = null;
        }
        isReading = newest != null;
        notifyAll();
        return newest;
    }

    /** Ends only by an exception. */
    private void read(DataConnection connection, long itsSession) throws IOException {
        connection.writeNumber(itsSession == session ? received : UNKNOWN_SESSION);
        received = connection.readNumber(); // only now, because a call that the sender has given up must change nothing
        if (session != itsSession) {
            lastAnswer.limit(0);
        }
        session = itsSession;
        isAnswerNew = lastAnswer.hasRemaining(); // it may have been lost with the previous connection
        while (true) {
            takeFrame(connection);
        }
    }

    private void takeFrame(DataConnection connection) throws IOException {
        ByteBuffer frame = connection.read();
        boolean isQuestion = !frame.hasRemaining();
        if (!isQuestion) {
            deliver(frame);
        }
        if (isAnswerNew && !connection.dropsAnswers()) {
            new Receipt(received, lastAnswer).writeTo(connection);
        } else if (isQuestion) {
            connection.writeNumber(received);
        }
        isAnswerNew = false;
    }

    private void deliver(ByteBuffer message) {
        received++;
        listening = Thread.currentThread();
        try {
            listener.received(sender, message.array(), message.arrayOffset() + message.position(), message.remaining());
        } finally {
            listening = null;
        }
    }
}
