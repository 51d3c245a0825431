package dev.rondo.membership.bus.data;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Queue;
import java.util.function.BiConsumer;

/** A data connection in memory, which a test can break. Frames that are on their way are lost when it breaks. */
final class Pipe {
    /** A writer waits while so many frames are on their way. */
    private static final int CAPACITY = 8;

    final End caller = new End();
    final End called = new End();

    private final BiConsumer<DataConnection, Opening> port;
    private boolean isAccepted;
    private boolean isBroken;
    private boolean isSilent;
    private int framesUntilLoss = Integer.MAX_VALUE;

    /** @param port gets the called end, with the first frame */
    Pipe(BiConsumer<DataConnection, Opening> port) {
        this.port = port;
    }

    /** Both ends notice this. */
    synchronized void reset() {
        isBroken = true;
        notifyAll();
    }

    /** The called end gets only so many frames after the first one. Then the connection breaks. */
    synchronized void resetAfter(int frames) {
        framesUntilLoss = frames;
    }

    /** Nothing arrives from now on, not even that the other end has closed. */
    synchronized void silence() {
        isSilent = true;
    }

    @SuppressWarnings("WaitNotInLoop") // the callers have the loops
    private void await() throws InterruptedIOException {
        try {
            wait();
        } catch (InterruptedException e) {
            throw new InterruptedIOException();
        }
    }

    final class End implements DataConnection {
        private final Queue<byte[]> arriving = new ArrayDeque<>();
        private volatile boolean isClosed;
        volatile boolean dropsAnswers;

        boolean isClosed() {
            return isClosed;
        }

        @Override
        public void connect() {}

        @Override
        public void write(byte[] bytes, int length) throws IOException {
            byte[] frame = Arrays.copyOf(bytes, length);
            synchronized (Pipe.this) {
                if (isAccepted) {
                    Queue<byte[]> way = (this == caller ? called : caller).arriving;
                    while (isWorking() && way.size() >= CAPACITY) {
                        await();
                    }
                    way.add(frame);
                    Pipe.this.notifyAll();
                    return;
                }
                isAccepted = true;
            }
            port.accept(called, Opening.of(ByteBuffer.wrap(frame)));
        }

        @Override
        public ByteBuffer read() throws IOException {
            synchronized (Pipe.this) {
                while (isWorking() && (isSilent || arriving.isEmpty())) {
                    await();
                }
                Pipe.this.notifyAll();
                if (this == called && framesUntilLoss-- == 0) {
                    reset();
                    throw new IOException("reset");
                }
                return ByteBuffer.wrap(arriving.remove());
            }
        }

        @Override
        public boolean dropsAnswers() {
            return dropsAnswers;
        }

        /** Returns true, or throws. */
        private boolean isWorking() throws IOException {
            if (isClosed || isBroken) {
                throw new IOException("closed");
            }
            return true;
        }

        @Override
        public void close() {
            synchronized (Pipe.this) {
                isClosed = true;
                isBroken |= !isSilent;
                Pipe.this.notifyAll();
            }
        }
    }
}
