package dev.rondo.server.keyspace;

import dev.rondo.server.datatype.Packing;
import dev.rondo.server.encoding.ChunkPool;
import dev.rondo.server.encoding.ChunkedString;
import dev.rondo.server.encoding.StringValue;
import dev.rondo.server.encoding.StringValue.RawString;

/** Prepares strings for changes in place, so that a command costs what it touches. Requires the slot's lock. */
public final class StringEditing {
    private StringEditing() {}

    /**
     * Makes the string of an entry "raw", and appends zeros until it has at least {@code minLength} bytes. The caller
     * may then write into {@link Entry#string}.
     */
    public static void prepare(Slot slot, Entry entry, int minLength) {
        slot.changing(entry);
        ChunkPool pool = slot.memory().allocator().chunks();
        Object unpacked = entry.unpacked();
        if (unpacked instanceof ChunkedString string) {
            string.growTo(minLength, pool);
            slot.changed(entry);
            return;
        }
        int present = entry.string().length();
        boolean isRaw = entry.packing() == Packing.RAW || unpacked instanceof RawString;
        if (isRaw && minLength <= present) {
            return;
        }
        int length = Math.max(present, minLength);
        boolean mayStay = entry.isPackedString() && length <= StringValue.MAX_PACKED_BYTES;
        if (!mayStay || !slot.resizeString(entry, length)) {
            slot.setValue(entry, StringValue.padded(entry.string(), length, pool));
        }
    }
}
