package dev.rondo.server.command.connection;

import dev.rondo.server.resp.Ascii;
import dev.rondo.server.resp.ReplyWriter;
import java.util.Collection;
import org.jspecify.annotations.Nullable;

/** An invalidation message to a client that caches keys. Without keys, it invalidates the whole cache. */
final class Invalidation {
    /** The channel on which a RESP2 client receives the messages that another client redirects to it. */
    private static final byte[] CHANNEL = Ascii.bytes("__redis__:invalidate");

    private static final int OVERHEAD_BYTES = 64;

    private final @Nullable Collection<byte[]> keys;
    private byte @Nullable [] resp2;
    private byte @Nullable [] resp3;

    Invalidation(@Nullable Collection<byte[]> keys) {
        this.keys = keys;
    }

    /** The encoded message: a push in RESP3, a pub/sub message in RESP2. */
    byte[] bytes(boolean isResp3) {
        byte @Nullable [] written = isResp3 ? resp3 : resp2;
        if (written == null) {
            written = write(isResp3);
            if (isResp3) {
                resp3 = written;
            } else {
                resp2 = written;
            }
        }
        return written;
    }

    private byte[] write(boolean isResp3) {
        ReplyWriter writer = new ReplyWriter(OVERHEAD_BYTES);
        writer.resp3(isResp3);
        if (isResp3) {
            writer.push(2);
            writer.bulk("invalidate");
        } else {
            writer.array(3);
            writer.bulk("message");
            writer.bulk(CHANNEL);
        }
        if (keys == null) {
            writer.nullBulk();
        } else {
            writer.array(keys.size());
            keys.forEach(writer::bulk);
        }
        return writer.toByteArray();
    }
}
