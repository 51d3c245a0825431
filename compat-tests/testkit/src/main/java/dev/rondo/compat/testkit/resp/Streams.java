package dev.rondo.compat.testkit.resp;

import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.SocketTimeoutException;

/** Both directions of an open connection, real or simulated. For one thread at a time. */
public interface Streams extends Closeable {
    /** What the peer sends. A read throws a {@link SocketTimeoutException} if nothing arrives within the timeout. */
    InputStream input() throws IOException;

    /** Sends each write at once, without a flush. */
    OutputStream output() throws IOException;

    /** Sets the timeout of all further reads. With 0, they wait for ever. */
    void readTimeoutMs(int timeoutMs) throws IOException;

    /** Ends the connection as the death of the client would. Afterwards reads and writes fail. May be repeated. */
    @Override
    void close() throws IOException;
}
