package dev.rondo.server.net;

import dev.rondo.server.net.multiplex.StreamChannel;
import java.util.List;
import java.util.concurrent.ScheduledExecutorService;
import org.jspecify.annotations.Nullable;

/**
 * A stream that another node has opened. Its receiver must at once call one of {@link #serve}, {@link #handBack} and
 * {@link #close}. Confined to its event loop.
 */
public final class AcceptedStream {
    private final Listener listener;
    private final StreamChannel stream;
    private final byte[] header;

    AcceptedStream(Listener listener, StreamChannel stream, byte[] header) {
        this.listener = listener;
        this.stream = stream;
        this.header = header;
    }

    public byte[] header() {
        return header;
    }

    public ScheduledExecutorService loop() {
        return stream.eventLoop();
    }

    /**
     * Serves the stream like a client of the main port. No request runs during this call.
     *
     * @param wasAdmitted whether another node has let the client in, so that {@code maxclients} does not refuse it
     * @return null if the client was refused with an error
     */
    public @Nullable Connection serve(Origin origin, boolean wasAdmitted) {
        return listener.acceptRelayed(stream, origin, wasAdmitted);
    }

    /** Sends a note and all input back to the {@link ClientPipe} at the other end. */
    public void handBack(byte[] note) {
        new InputEcho(stream, listener.newReservation(stream), reason -> {}).begin(note, List.of(), false);
    }

    public void close() {
        stream.close();
    }
}
