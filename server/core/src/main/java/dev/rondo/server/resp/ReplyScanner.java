package dev.rondo.server.resp;

/**
 * Finds the end of each reply in the bytes from a server, in RESP2 or RESP3, without decoding it. The bytes of a reply
 * may arrive in any split, and scanning always takes linear time. Confined to one thread at a time.
 *
 * @see <a href="https://redis.io/docs/latest/develop/reference/protocol-spec/">RESP specification</a>
 */
public final class ReplyScanner {
    private static final long MAX_BYTES = Integer.MAX_VALUE - 64;
    private static final int MAX_SHORT_DIGITS = 5;
    private static final int CRLF_BYTES = 2;

    private int position; // can lie behind the bytes that have arrived
    private long missing; // how many values of the present reply still have to begin
    private boolean isInside;

    /** Sets where the next reply begins, or where the present one goes on after the input has been moved. */
    public void moveBy(int offset) {
        position += offset;
    }

    /** The end of the reply that {@link #isComplete} has found. Before that, the reply has at least this size. */
    public int position() {
        return position;
    }

    /**
     * Goes on with the present reply, or begins the next one. Returns true if {@code input[..limit)} has its end.
     *
     * @throws ProtocolException if the bytes are no reply, or if it has 2 GB; the connection must be closed
     */
    public boolean isComplete(byte[] input, int limit) throws ProtocolException {
        if (!isInside) {
            if (trySkipBulkString(input, limit)) {
                return true;
            }
            isInside = true;
            missing = 1;
        }
        while (missing > 0) {
            int end = lineEnd(input, position, limit);
            if (end < 0) {
                return false;
            }
            value(input, end);
        }
        isInside = position > limit;
        return !isInside;
    }

    /** Skips a complete bulk string of 1 to 99,999 bytes in one pass. For any other reply, it changes nothing. */
    private boolean trySkipBulkString(byte[] input, int limit) {
        int at = position;
        if (limit - at < MAX_SHORT_DIGITS + CRLF_BYTES || input[at++] != '$' || input[at] == '0') {
            return false;
        }
        int length = 0;
        for (int end = at + MAX_SHORT_DIGITS; at < end && input[at] >= '0' && input[at] <= '9'; at++) {
            length = 10 * length + input[at] - '0';
        }
        if (length == 0 || input[at] != '\r' || length + 2 * CRLF_BYTES > limit - at) {
            return false;
        }
        position = at + length + 2 * CRLF_BYTES;
        return true;
    }

    /** The index of the next CRLF, or -1 if it has not arrived. */
    static int lineEnd(byte[] input, int from, int limit) {
        for (int at = from; at < limit - 1; at++) {
            if (input[at] == '\r') {
                return at;
            }
        }
        return -1;
    }

    /** Skips a value without elements, or the header of an aggregate. */
    private void value(byte[] input, int end) throws ProtocolException {
        byte type = input[position];
        long behind = end + 2L;
        switch (type) {
            case '+', '-', ':', '_', '#', ',', '(' -> missing--;
            case '$', '!', '=' -> {
                long length = number(input, end);
                behind += length < 0 ? 0 : length + 2;
                missing--;
            }
            case '*', '~', '>' -> missing += Math.max(0, number(input, end)) - 1;
            case '%' -> missing += 2 * Math.max(0, number(input, end)) - 1;
            case '|' -> missing += 2 * Math.max(0, number(input, end)); // attributes, in front of the value itself
            default -> throw new ProtocolException("unexpected reply type " + (type & 0xff));
        }
        if (behind > MAX_BYTES) {
            throw new ProtocolException("reply larger than 2 GB");
        }
        position = (int) behind;
    }

    private long number(byte[] input, int end) throws ProtocolException {
        if (!Ascii.isLong(input, position + 1, end)) {
            throw new ProtocolException("invalid length in a reply");
        }
        long number = Ascii.toLong(input, position + 1, end);
        if (number > MAX_BYTES) {
            throw new ProtocolException("reply larger than 2 GB");
        }
        return number;
    }
}
