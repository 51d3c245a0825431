package dev.rondo.server.cli.transfer;

import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.StandardOpenOption;
import org.jspecify.annotations.Nullable;

/**
 * Takes a stream as fast as it comes, and keeps what is not read yet in a temporary file. Otherwise a source would
 * keep its changes in memory during the first copy, and drop the import at its output limit. The file is a ring. When
 * it is full, the source has to wait. One thread may read.
 */
final class Spool extends InputStream {
    private static final int PIECE_BYTES = 1 << 16;

    private final FileChannel file;
    private final long capacityBytes;
    // Guarded by this.
    private long written;
    private long read;
    private @Nullable IOException end;

    Spool(long capacityBytes) throws IOException {
        this.capacityBytes = capacityBytes;
        this.file = FileChannel.open(
                Files.createTempFile("rondo-import-", ".stream"),
                StandardOpenOption.READ,
                StandardOpenOption.WRITE,
                StandardOpenOption.DELETE_ON_CLOSE);
    }

    /** Starts a thread that copies the source. The reader gets its failure or its end after all earlier bytes. */
    Spool fillFrom(InputStream source) {
        Thread thread = new Thread(() -> fill(source), "import-spool");
        thread.setDaemon(true);
        thread.start();
        return this;
    }

    private void fill(InputStream source) {
        byte[] piece = new byte[PIECE_BYTES];
        try {
            for (int count = source.read(piece); count >= 0; count = source.read(piece)) {
                for (int done = 0; done < count; ) {
                    Range free = awaitFree(count - done);
                    int length = file.write(ByteBuffer.wrap(piece, done, free.length), free.start);
                    advance(length, 0);
                    done += length;
                }
            }
            end(new EOFException("the source has closed the connection"));
        } catch (IOException e) {
            end(e);
        }
    }

    private record Range(long start, int length) {}

    private Range range(long from, long length) {
        long start = from % capacityBytes;
        return new Range(start, (int) Math.min(length, capacityBytes - start));
    }

    private synchronized Range awaitFree(int most) throws IOException {
        awaitWhileItHas(capacityBytes);
        if (written == read) { // keeps the file small
            written = 0;
            read = 0;
        }
        return range(written, Math.min(most, capacityBytes - (written - read)));
    }

    private synchronized Range awaitFilled(int most) throws IOException {
        awaitWhileItHas(0);
        return range(read, Math.min(most, written - read));
    }

    private synchronized void awaitWhileItHas(long bytes) throws IOException {
        while (written - read == bytes) {
            if (end != null) {
                throw end;
            }
            try {
                wait();
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new InterruptedIOException();
            }
        }
    }

    private synchronized void advance(int writtenBytes, int readBytes) {
        written += writtenBytes;
        read += readBytes;
        notifyAll();
    }

    private synchronized void end(IOException reason) {
        end = reason;
        notifyAll();
    }

    @Override
    public int read(byte[] into, int from, int length) throws IOException {
        if (length == 0) {
            return 0;
        }
        Range filled = awaitFilled(Math.min(length, PIECE_BYTES));
        int count = file.read(ByteBuffer.wrap(into, from, filled.length), filled.start);
        advance(0, count);
        return count;
    }

    @Override
    public int read() throws IOException {
        return readNBytes(1)[0] & 0xff;
    }

    @Override
    public void close() throws IOException {
        end(new IOException("the import has ended"));
        file.close();
    }
}
