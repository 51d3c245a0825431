package dev.rondo.server.net.multiplex;

import java.net.ProtocolException;

/** A frame is a header and, only for {@link #DATA}, a body. The header has type (1 byte), stream (8) and size (4). */
enum FrameType {
    /** The caller begins a stream. There is no answer. */
    OPEN,
    DATA,
    /** The receiver has consumed as many bytes as the size says. The sender may send that many more. */
    CREDIT,
    /** See {@link StreamChannel.Signal#MARK}. */
    MARK,
    /** See {@link StreamChannel.Signal#END}. */
    END,
    /** The sender has closed the stream. Frames that are still on their way to it are dropped. */
    CLOSE,
    /** Shows that the link works. */
    PING;

    static final int HEADER_BYTES = 1 + Long.BYTES + Integer.BYTES;

    /** A stream sends no more in one piece, so that the others get their turns. */
    static final int MAX_DATA_BYTES = 16 * 1024;

    private static final FrameType[] BY_CODE = values();

    /** The number in the header. New types go to the end. */
    @SuppressWarnings("EnumOrdinal")
    int code() {
        return ordinal();
    }

    static FrameType of(int code) throws ProtocolException {
        if (code >= BY_CODE.length) {
            throw new ProtocolException("unknown type of frame: " + code);
        }
        return BY_CODE[code];
    }
}
