package dev.rondo.server.rdb;

/** Finds the end of a value without decoding it. Knows only the encodings that Rondo writes into files. */
public final class ValueSkipper {
    private static final int SET = 2;
    private static final int HASH = 4;
    private static final int SORTED_SET = 5;
    private static final int INTSET = 11;
    private static final int PACKED_HASH = 16;
    private static final int PACKED_SORTED_SET = 17;
    private static final int LIST = 18;
    private static final int STREAM = 19;
    private static final int HASH_WITH_TIMES = 24;
    private static final int STREAM_OF_REDIS_8 = 27;

    private static final int STREAM_ID_BYTES = 2 * Long.BYTES;
    /** The length, three ids of two numbers each, and the number of added entries. */
    private static final int STREAM_COUNTERS = 8;

    private interface Part {
        void skip() throws RdbFormatException;
    }

    private final RdbReader in;
    private final Part string;
    private final Part number;
    private final Part time = bytes(Long.BYTES);
    private final Part id = bytes(STREAM_ID_BYTES);

    public ValueSkipper(RdbReader in) {
        this.in = in;
        this.string = in::readString;
        this.number = in::readLength;
    }

    /** Reads to the end of a value whose type byte was just read. */
    public void skip(int type) throws RdbFormatException {
        switch (type) {
            case RdbReader.TYPE_STRING, INTSET, PACKED_HASH, PACKED_SORTED_SET -> string.skip();
            case SET -> counted(string).skip();
            case HASH -> counted(string, string).skip();
            case SORTED_SET -> counted(string, bytes(Double.BYTES)).skip();
            case LIST -> counted(number, string).skip();
            case HASH_WITH_TIMES -> once(time, counted(number, string, string));
            case STREAM -> skipStream(time);
            case STREAM_OF_REDIS_8 -> {
                skipStream(bytes(2 * Long.BYTES), counted(id));
                once(number, number, counted(string, counted(string, number, number)), number, number); // producers
            }
            case RdbReader.TYPE_ARRAY -> {
                long elements = in.readLength();
                repeat(in.readLength(), number); // the index of the last insertion, if there is one
                repeat(elements, number, number, string);
            }
            case ModuleId.RDB_TYPE -> once(number, () -> ModuleReader.skipFields(in));
            default -> throw new RdbFormatException("unknown type " + type);
        }
    }

    private void skipStream(Part timesOfConsumer, Part... endOfGroup) throws RdbFormatException {
        counted(string, string).skip();
        repeat(STREAM_COUNTERS, number);
        Part pending = counted(id, time, number);
        Part consumers = counted(string, timesOfConsumer, counted(id));
        counted(string, number, number, number, pending, consumers, () -> once(endOfGroup))
                .skip();
    }

    private Part bytes(int count) {
        return () -> in.readBytes(count);
    }

    /** A count, and then the parts so many times. */
    private Part counted(Part... parts) {
        return () -> repeat(in.readLength(), parts);
    }

    private static void repeat(long times, Part... parts) throws RdbFormatException {
        for (long i = 0; i < times; i++) {
            once(parts);
        }
    }

    private static void once(Part... parts) throws RdbFormatException {
        for (Part part : parts) {
            part.skip();
        }
    }
}
