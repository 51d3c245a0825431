package dev.rondo.server.backup.store;

import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import software.amazon.awssdk.core.ResponseInputStream;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.services.s3.model.GetObjectResponse;

/**
 * The contents of an object. If the connection breaks, it asks for the rest of the same version. It never ends before
 * the object does, so a reader can't take a broken download for a short file. For one thread.
 */
final class S3Download extends InputStream {
    /** Without any new byte. The SDK repeats a request that fails, with pauses, within each attempt. */
    static final int MAX_ATTEMPTS = 5;

    private static final Logger log = LoggerFactory.getLogger(S3Download.class);

    private final S3Object object;
    private final String tag;
    private final long sizeBytes;
    private @Nullable InputStream body; // null after a break
    private long position;

    S3Download(S3Object object) throws IOException {
        ResponseInputStream<GetObjectResponse> whole = object.call(
                s3 -> s3.getObject(get -> get.bucket(object.bucket()).key(object.key())));
        this.object = object;
        this.tag = whole.response().eTag();
        this.sizeBytes = whole.response().contentLength();
        this.body = whole;
    }

    @Override
    public int read() throws IOException {
        byte[] one = new byte[1];
        return read(one, 0, 1) < 0 ? -1 : Byte.toUnsignedInt(one[0]);
    }

    @Override
    public int read(byte[] into, int from, int length) throws IOException {
        if (length == 0) {
            return 0;
        }
        if (position == sizeBytes) {
            return -1;
        }
        for (int attempt = 1; ; attempt++) {
            try {
                int count = readBody(into, from, length);
                position += count;
                return count;
            } catch (StoreAwayException e) {
                close();
                if (attempt == MAX_ATTEMPTS) {
                    throw e;
                }
                log.debug("A download is resumed: {}", e.getMessage());
            }
        }
    }

    private int readBody(byte[] into, int from, int length) throws IOException {
        InputStream rest = body == null ? requestRest() : body;
        body = rest;
        try {
            int count = rest.read(into, from, length);
            if (count < 0) {
                throw new EOFException("the connection was closed");
            }
            return count;
        } catch (IOException | UncheckedIOException | SdkException e) {
            throw new StoreAwayException(
                    "the download of %s broke off after %s of %s bytes: %s"
                            .formatted(object.location(), position, sizeBytes, e.getMessage()),
                    e);
        }
    }

    private InputStream requestRest() throws IOException {
        ResponseInputStream<GetObjectResponse> rest = object.call(s3 -> s3.getObject(get ->
                get.bucket(object.bucket()).key(object.key()).ifMatch(tag).range("bytes=" + position + "-")));
        if (!String.valueOf(rest.response().contentRange()).startsWith("bytes " + position + "-")) {
            rest.close(); // HTTP allows a server to ignore the range
            throw new IOException(
                    "the download of " + object.location() + " broke off, and the server can't resume it");
        }
        return rest;
    }

    @Override
    public void close() {
        try {
            if (body != null) {
                body.close();
            }
        } catch (IOException | UncheckedIOException e) {
            log.debug("A broken download is given up: {}", e.getMessage());
        }
        body = null;
    }
}
