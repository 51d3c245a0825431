package dev.rondo.raft.wal;

import dev.rondo.raft.core.Entry;
import dev.rondo.raft.core.GroupMessage;
import dev.rondo.raft.core.Intake;
import dev.rondo.raft.core.MemberId;
import dev.rondo.raft.core.Message;
import dev.rondo.raft.core.Message.Ballot;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * The byte form of a packet: many messages of many groups. Stateless; any thread.
 *
 * <p>A packet begins with its version. Each message has its kind, the group, the sender and the receiver, the term, and
 * its own fields. Sender and receiver are left out if they are those of the message before.
 */
public final class PacketCodec {
    private static final int VERSION = 1;
    /** Added to the kind if the sender and the receiver follow. */
    private static final int WITH_MEMBERS = 0x80;

    private static final int MIN_ENTRY_BYTES = 3;

    private static final Ballot[] BALLOTS = Ballot.values();
    private static final Intake[] INTAKES = Intake.values();

    /** The kinds of messages, each with its code on the wire. */
    private enum Kind {
        APPEND_REQUEST(1),
        APPENDED(2),
        APPEND_REJECTED(3),
        HEARTBEAT(4),
        HEARTBEAT_ANSWER(5),
        VOTE_REQUEST(6),
        VOTE_ANSWER(7),
        INSTALL_SNAPSHOT(8),
        TIMEOUT_NOW(9),
        LATER_TERM(10),
        NEWER_LOG(11),
        // Only groups that acknowledge before the sync send the next four kinds.
        RECEIVED(12),
        RECOVERING_VOTE(13),
        RECOVERING(14),
        RECOVERED(15),
        PROBE(16),
        PROBE_ANSWER(17);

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
            throw new IOException("a Raft message has the unknown kind " + code);
        }
    }

    private PacketCodec() {}

    /** A packet in the making. It refers to large commands, so all followers get the bytes that the log has. */
    private static final class Pieces {
        private static final int MIN_SHARED_BYTES = 1024;

        final ByteWriter out = new ByteWriter();
        private final List<ByteBuffer> ended = new ArrayList<>();
        private int start; // of the bytes in out that are in no piece yet

        void add(ByteBuffer command) {
            if (command.remaining() < MIN_SHARED_BYTES) {
                out.write(command);
            } else {
                endPiece();
                ended.add(command.duplicate());
            }
        }

        private void endPiece() {
            ended.add(ByteBuffer.wrap(out.array(), start, out.size() - start));
            start = out.size();
        }

        ByteBuffer[] finish() {
            endPiece();
            return ended.toArray(ByteBuffer[]::new);
        }
    }

    /** Returns the pieces of the packet with these messages. */
    public static ByteBuffer[] encode(List<GroupMessage> messages) {
        Pieces pieces = new Pieces();
        ByteWriter out = pieces.out;
        out.writeByte(VERSION);
        Message previous = null;
        for (GroupMessage each : messages) {
            Message message = each.message();
            boolean isSamePair = previous != null
                    && message.from().equals(previous.from())
                    && message.to().equals(previous.to());
            out.writeByte(kind(message).code | (isSamePair ? 0 : WITH_MEMBERS));
            out.writeVarint(each.group());
            if (!isSamePair) {
                RaftCodec.writeMember(out, message.from());
                RaftCodec.writeMember(out, message.to());
            }
            out.writeVarint(message.term());
            writeFields(pieces, message);
            previous = message;
        }
        return pieces.finish();
    }

    /**
     * Returns the messages of the packet in a part of a buffer. They may refer to the buffer, so nobody may change it.
     *
     * @throws IOException if the bytes are not a packet of this version. No bytes do more harm than that
     */
    public static List<GroupMessage> decode(byte[] buffer, int offset, int length) throws IOException {
        ByteReader in = ByteReader.owning(buffer, offset, offset + length);
        int version = in.readByte();
        if (version != VERSION) {
            throw new IOException("a Raft packet has version " + version + ", but this node knows only " + VERSION);
        }
        List<GroupMessage> messages = new ArrayList<>();
        MemberId from = null;
        MemberId to = null;
        while (in.remaining() > 0) {
            int kind = in.readByte();
            int group = in.readIntVarint();
            if ((kind & WITH_MEMBERS) != 0) {
                from = RaftCodec.readMember(in);
                to = RaftCodec.readMember(in);
            }
            if (from == null || to == null) {
                throw new IOException("the first message of a Raft packet has no sender");
            }
            messages.add(new GroupMessage(group, readMessage(in, Kind.of(kind & ~WITH_MEMBERS), from, to)));
        }
        return messages;
    }

    private static Kind kind(Message message) {
        return switch (message) {
            case Message.AppendRequest _ -> Kind.APPEND_REQUEST;
            case Message.Appended _ -> Kind.APPENDED;
            case Message.AppendRejected _ -> Kind.APPEND_REJECTED;
            case Message.Heartbeat _ -> Kind.HEARTBEAT;
            case Message.HeartbeatAnswer _ -> Kind.HEARTBEAT_ANSWER;
            case Message.VoteRequest _ -> Kind.VOTE_REQUEST;
            case Message.VoteAnswer _ -> Kind.VOTE_ANSWER;
            case Message.InstallSnapshot _ -> Kind.INSTALL_SNAPSHOT;
            case Message.TimeoutNow _ -> Kind.TIMEOUT_NOW;
            case Message.LaterTerm _ -> Kind.LATER_TERM;
            case Message.NewerLog _ -> Kind.NEWER_LOG;
            case Message.Received _ -> Kind.RECEIVED;
            case Message.RecoveringVote _ -> Kind.RECOVERING_VOTE;
            case Message.Recovering _ -> Kind.RECOVERING;
            case Message.Recovered _ -> Kind.RECOVERED;
            case Message.Probe _ -> Kind.PROBE;
            case Message.ProbeAnswer _ -> Kind.PROBE_ANSWER;
        };
    }

    private static void writeFields(Pieces pieces, Message message) {
        ByteWriter out = pieces.out;
        switch (message) {
            case Message.AppendRequest request -> {
                RaftCodec.writePosition(out, request.previous());
                writeEntries(pieces, request.entries());
                out.writeVarint(request.commitIndex());
            }
            case Message.Appended answer -> out.writeVarint(answer.index());
            case Message.AppendRejected answer -> {
                out.writeVarint(answer.previousIndex());
                RaftCodec.writePosition(out, answer.hint());
            }
            case Message.Heartbeat heartbeat -> {
                out.writeVarint(heartbeat.commitIndex());
                out.writeVarint(heartbeat.round());
                RaftCodec.writeBoolean(out, heartbeat.isBlocked());
            }
            case Message.HeartbeatAnswer answer -> {
                out.writeVarint(answer.round());
                out.writeByte(answer.intake().ordinal());
                RaftCodec.writeBoolean(out, answer.isOnProbation());
            }
            case Message.Probe probe -> {
                out.writeVarint(probe.paddingBytes());
                out.write(new byte[probe.paddingBytes()], 0, probe.paddingBytes());
            }
            case Message.VoteRequest request -> {
                out.writeByte(request.ballot().ordinal());
                RaftCodec.writePosition(out, request.last());
            }
            case Message.VoteAnswer answer -> {
                out.writeByte(answer.ballot().ordinal());
                RaftCodec.writeBoolean(out, answer.isGranted());
            }
            case Message.InstallSnapshot request -> RaftCodec.writeSnapshot(out, request.snapshot());
            case Message.NewerLog newer -> {
                RaftCodec.writePosition(out, newer.last());
                RaftCodec.writeSnapshot(out, newer.start());
                RaftCodec.writePosition(out, newer.previous());
                writeEntries(pieces, newer.entries());
            }
            case Message.Received answer -> out.writeVarint(answer.index());
            case Message.RecoveringVote vote -> out.writeByte(vote.ballot().ordinal());
            case Message.Recovering request -> out.writeLong(request.nonce());
            case Message.Recovered answer -> out.writeLong(answer.nonce());
            case Message.ProbeAnswer _, Message.TimeoutNow _, Message.LaterTerm _ -> {}
        }
    }

    private static void writeEntries(Pieces pieces, List<Entry> entries) {
        pieces.out.writeVarint(entries.size());
        entries.forEach(entry -> RaftCodec.writeEntry(pieces.out, entry, pieces::add));
    }

    private static Message readMessage(ByteReader in, Kind kind, MemberId from, MemberId to) throws IOException {
        long term = in.readVarint();
        return switch (kind) {
            case APPEND_REQUEST ->
                new Message.AppendRequest(from, to, term, RaftCodec.readPosition(in), readEntries(in), in.readVarint());
            case APPENDED -> new Message.Appended(from, to, term, in.readVarint());
            case APPEND_REJECTED ->
                new Message.AppendRejected(from, to, term, in.readVarint(), RaftCodec.readPosition(in));
            case HEARTBEAT ->
                new Message.Heartbeat(from, to, term, in.readVarint(), in.readVarint(), RaftCodec.readBoolean(in));
            case HEARTBEAT_ANSWER ->
                new Message.HeartbeatAnswer(from, to, term, in.readVarint(), readIntake(in), RaftCodec.readBoolean(in));
            case PROBE ->
                new Message.Probe(from, to, term, in.readBytes(in.readCount(1)).remaining());
            case PROBE_ANSWER -> new Message.ProbeAnswer(from, to, term);
            case VOTE_REQUEST -> new Message.VoteRequest(from, to, term, readBallot(in), RaftCodec.readPosition(in));
            case VOTE_ANSWER -> new Message.VoteAnswer(from, to, term, readBallot(in), RaftCodec.readBoolean(in));
            case INSTALL_SNAPSHOT -> new Message.InstallSnapshot(from, to, term, RaftCodec.readSnapshot(in));
            case TIMEOUT_NOW -> new Message.TimeoutNow(from, to, term);
            case LATER_TERM -> new Message.LaterTerm(from, to, term);
            case NEWER_LOG ->
                new Message.NewerLog(
                        from,
                        to,
                        term,
                        RaftCodec.readPosition(in),
                        RaftCodec.readSnapshot(in),
                        RaftCodec.readPosition(in),
                        readEntries(in));
            case RECEIVED -> new Message.Received(from, to, term, in.readVarint());
            case RECOVERING_VOTE -> new Message.RecoveringVote(from, to, term, readBallot(in));
            case RECOVERING -> new Message.Recovering(from, to, term, in.readLong());
            case RECOVERED -> new Message.Recovered(from, to, term, in.readLong());
        };
    }

    private static List<Entry> readEntries(ByteReader in) throws IOException {
        int count = in.readCount(MIN_ENTRY_BYTES);
        List<Entry> entries = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            entries.add(RaftCodec.readEntry(in));
        }
        return entries;
    }

    private static Ballot readBallot(ByteReader in) throws IOException {
        int number = in.readByte();
        if (number >= BALLOTS.length) {
            throw new IOException("a Raft message has the unknown ballot " + number);
        }
        return BALLOTS[number];
    }

    private static Intake readIntake(ByteReader in) throws IOException {
        int number = in.readByte();
        if (number >= INTAKES.length) {
            throw new IOException("unknown intake " + number);
        }
        return INTAKES[number];
    }
}
