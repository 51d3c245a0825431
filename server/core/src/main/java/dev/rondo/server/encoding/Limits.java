package dev.rondo.server.encoding;

/**
 * Maximum sizes for the compact encodings of collections, with the directives that set them. A collection that exceeds
 * a limit changes its encoding when it grows next. Only lists change back when they shrink. Immutable.
 *
 * @param hashEntries hash-max-listpack-entries
 * @param hashValueBytes hash-max-listpack-value
 * @param intsetEntries set-max-intset-entries
 * @param setEntries set-max-listpack-entries
 * @param setValueBytes set-max-listpack-value
 * @param zsetEntries zset-max-listpack-entries
 * @param zsetValueBytes zset-max-listpack-value
 * @param listNodeSize list-max-listpack-size: maximum number of elements in a list node, or -1 to -5 for 4 to 64 KB
 * @param streamNodeBytes stream-node-max-bytes; 0 = no limit
 * @param streamNodeEntries stream-node-max-entries; 0 = no limit
 * @param hllSparseBytes hll-sparse-max-bytes
 * @param streamIdmpSeconds stream-idmp-duration, for new streams
 * @param streamIdmpMessages stream-idmp-maxsize, for new streams
 */
public record Limits(
        long hashEntries,
        long hashValueBytes,
        long intsetEntries,
        long setEntries,
        long setValueBytes,
        long zsetEntries,
        long zsetValueBytes,
        int listNodeSize,
        long streamNodeBytes,
        long streamNodeEntries,
        long hllSparseBytes,
        int streamIdmpSeconds,
        int streamIdmpMessages) {
    public static final int MAX_IDMP_SECONDS = 86_400;
    public static final int MAX_IDMP_MESSAGES = 10_000;

    /** The defaults of Redis. */
    public static final Limits DEFAULT = new Limits(512, 64, 512, 128, 64, 128, 64, -2, 4096, 100, 3000, 100, 100);
}
