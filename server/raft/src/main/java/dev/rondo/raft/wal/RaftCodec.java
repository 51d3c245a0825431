package dev.rondo.raft.wal;

import dev.rondo.raft.core.Entry;
import dev.rondo.raft.core.HardState;
import dev.rondo.raft.core.MemberId;
import dev.rondo.raft.core.Members;
import dev.rondo.raft.core.Position;
import dev.rondo.raft.core.Snapshot;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/**
 * The byte forms of the data of a Raft group, the same on disk and in the network. They have no version: the files and
 * packets around them do. Stateless; any thread.
 */
public final class RaftCodec {
    private static final int MEMBER_BYTES = 2 * Long.BYTES;

    /** The kinds of entries, each with its code on disk and on the wire. */
    private enum EntryKind {
        COMMAND(0),
        TERM_START(1),
        MEMBERS(2);

        private static final EntryKind[] ALL = values();

        final int code;

        EntryKind(int code) {
            this.code = code;
        }

        static EntryKind of(int code) throws IOException {
            for (EntryKind kind : ALL) {
                if (kind.code == code) {
                    return kind;
                }
            }
            throw new IOException("an entry has the unknown kind " + code);
        }
    }

    private RaftCodec() {}

    /** The description of a checkpoint as bytes. */
    public static byte[] toBytes(Snapshot snapshot) {
        ByteWriter out = new ByteWriter();
        writeSnapshot(out, snapshot);
        return out.toArray();
    }

    /**
     * Reads what {@link #toBytes} has written.
     *
     * @throws IOException if the bytes are something else
     */
    public static Snapshot snapshot(byte[] bytes) throws IOException {
        return readSnapshot(new ByteReader(bytes, 0, bytes.length));
    }

    static void writeEntry(ByteWriter out, Entry entry) {
        writeEntry(out, entry, out::write);
    }

    /** @param commands gets the bytes of a command, which are the end of its entry */
    static void writeEntry(ByteWriter out, Entry entry, Consumer<ByteBuffer> commands) {
        out.writeVarint(entry.index());
        out.writeVarint(entry.term());
        switch (entry.content()) {
            case Entry.Command command -> {
                out.writeByte(EntryKind.COMMAND.code);
                out.writeVarint(command.bytes().remaining());
                commands.accept(command.bytes());
            }
            case Members members -> {
                out.writeByte(EntryKind.MEMBERS.code);
                writeMembers(out, members);
            }
            case Entry.TermStart _ -> out.writeByte(EntryKind.TERM_START.code);
        }
    }

    static Entry readEntry(ByteReader in) throws IOException {
        long index = in.readVarint();
        long term = in.readVarint();
        Entry.Content content = switch (EntryKind.of(in.readByte())) {
            case COMMAND -> new Entry.Command(in.readBytes(in.readCount(1)));
            case TERM_START -> new Entry.TermStart();
            case MEMBERS -> readMembers(in);
        };
        return new Entry(index, term, content);
    }

    static void writeHardState(ByteWriter out, HardState state) {
        MemberId vote = state.vote();
        out.writeVarint(state.term());
        writeBoolean(out, vote != null);
        if (vote != null) {
            writeMember(out, vote);
        }
    }

    static HardState readHardState(ByteReader in) throws IOException {
        long term = in.readVarint();
        return new HardState(term, readBoolean(in) ? readMember(in) : null);
    }

    static void writeSnapshot(ByteWriter out, Snapshot snapshot) {
        out.writeVarint(snapshot.index());
        out.writeVarint(snapshot.term());
        writeMembers(out, snapshot.members());
    }

    static Snapshot readSnapshot(ByteReader in) throws IOException {
        return new Snapshot(in.readVarint(), in.readVarint(), readMembers(in));
    }

    static void writePosition(ByteWriter out, Position position) {
        out.writeVarint(position.index());
        out.writeVarint(position.term());
    }

    static Position readPosition(ByteReader in) throws IOException {
        return new Position(in.readVarint(), in.readVarint());
    }

    static void writeMember(ByteWriter out, MemberId member) {
        out.writeLong(member.node());
        out.writeLong(member.incarnation());
    }

    static MemberId readMember(ByteReader in) throws IOException {
        return new MemberId(in.readLong(), in.readLong());
    }

    private static void writeMembers(ByteWriter out, Members members) {
        for (List<MemberId> each : List.of(members.voters(), members.learners())) {
            out.writeVarint(each.size());
            each.forEach(member -> writeMember(out, member));
        }
    }

    private static Members readMembers(ByteReader in) throws IOException {
        return new Members(readMemberList(in), readMemberList(in));
    }

    private static List<MemberId> readMemberList(ByteReader in) throws IOException {
        int count = in.readCount(MEMBER_BYTES);
        List<MemberId> members = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            members.add(readMember(in));
        }
        return members;
    }

    static void writeBoolean(ByteWriter out, boolean value) {
        out.writeByte(value ? 1 : 0);
    }

    static boolean readBoolean(ByteReader in) throws IOException {
        int value = in.readByte();
        if (value > 1) {
            throw new IOException("neither yes nor no: " + value);
        }
        return value == 1;
    }
}
