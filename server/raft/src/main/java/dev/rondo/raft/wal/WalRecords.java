package dev.rondo.raft.wal;

import dev.rondo.raft.core.Entry;
import java.io.IOException;

/**
 * The byte forms of the records in a WAL. Each has a byte for its kind, and then what the table says. Stateless; any
 * thread.
 *
 * <table>
 *   <caption>The kinds of records</caption>
 *   <tr><td>{@link #STATE}</td><td>group and {@link GroupState}. Removes the entries that it does not include</td></tr>
 *   <tr><td>{@link #ENTRY}</td><td>group and entry. Replaces all entries of the group from its index on</td></tr>
 *   <tr><td>{@link #COPY}</td><td>the same as an ENTRY that is still needed. Replaces nothing else</td></tr>
 *   <tr><td>{@link #FORGET}</td><td>group</td></tr>
 *   <tr><td>{@link #ALL_STATES}</td><td>nothing. The STATE of each group is in the segment before this record</td></tr>
 *   <tr><td>{@link #SEAL}</td><td>nothing. The WAL continues in another segment</td></tr>
 * </table>
 */
final class WalRecords {
    static final int STATE = 1;
    static final int ENTRY = 2;
    static final int COPY = 3;
    static final int FORGET = 4;
    static final int ALL_STATES = 5;
    static final int SEAL = 6;

    private WalRecords() {}

    static void writeState(ByteWriter out, int group, GroupState state) {
        out.writeByte(STATE);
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
        out.writeByte(ENTRY);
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
        out.writeByte(COPY);
        record.copyTo(out);
    }

    static void writeForget(ByteWriter out, int group) {
        out.writeByte(FORGET);
        out.writeVarint(group);
    }

    static void writeAllStates(ByteWriter out) {
        out.writeByte(ALL_STATES);
    }

    static void writeSeal(ByteWriter out) {
        out.writeByte(SEAL);
    }
}
