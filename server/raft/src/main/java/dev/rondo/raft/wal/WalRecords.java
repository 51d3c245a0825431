package dev.rondo.raft.wal;

import dev.rondo.raft.core.Entry;
import java.io.IOException;

/** The byte forms of the records in a WAL. Each has a byte for its kind, and then its fields. Stateless; any thread. */
final class WalRecords {
    /** The kinds of records, each with its fields and its code on disk. */
    enum Kind {
        /** Group and {@link GroupState}. Removes the entries that it does not include. */
        STATE(1),
        /** Group and entry. Replaces all entries of the group from its index on. */
        ENTRY(2),
        /** The same as an ENTRY that is still needed. Replaces nothing else. */
        COPY(3),
        /** Group. */
        FORGET(4),
        /** No fields. The STATE of each group is in the segment before this record. */
        ALL_STATES(5),
        /** No fields. The WAL continues in another segment. */
        SEAL(6);

        private static final Kind[] ALL = values();

        final int code;

        Kind(int code) {
            this.code = code;
        }

        static Kind of(int code) throws IOException {
            for (Kind kind : ALL) {
                if (kind.code == code) {
                    return kind;
                }
            }
            throw new IOException("a record has the unknown kind " + code);
        }
    }

    private WalRecords() {}

    static void writeState(ByteWriter out, int group, GroupState state) {
        out.writeByte(Kind.STATE.code);
        out.writeVarint(group);
        RaftCodec.writeHardState(out, state.hardState());
        RaftCodec.writeSnapshot(out, state.snapshot());
        out.writeVarint(state.lastIndex());
    }

    /** Reads what follows the group. */
    static GroupState readState(ByteReader in) throws IOException {
        return new GroupState(RaftCodec.readHardState(in), RaftCodec.readSnapshot(in), in.readVarint());
    }

    static void writeEntry(ByteWriter out, int group, Entry entry) {
        out.writeByte(Kind.ENTRY.code);
        out.writeVarint(group);
        RaftCodec.writeEntry(out, entry);
    }

    /** Reads a whole record that is an ENTRY or a COPY. */
    static Entry readEntry(ByteReader record) throws IOException {
        record.readByte();
        record.readIntVarint();
        return RaftCodec.readEntry(record);
    }

    /** Writes a copy of a record that is an ENTRY or a COPY. */
    static void writeCopy(ByteWriter out, ByteReader record) throws IOException {
        record.readByte();
        out.writeByte(Kind.COPY.code);
        record.copyTo(out);
    }

    static void writeForget(ByteWriter out, int group) {
        out.writeByte(Kind.FORGET.code);
        out.writeVarint(group);
    }

    static void writeAllStates(ByteWriter out) {
        out.writeByte(Kind.ALL_STATES.code);
    }

    static void writeSeal(ByteWriter out) {
        out.writeByte(Kind.SEAL.code);
    }
}
