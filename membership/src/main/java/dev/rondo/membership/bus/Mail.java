package dev.rondo.membership.bus;

import dev.rondo.membership.SlotReport;
import dev.rondo.membership.SlotTable;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;

/** Encodes and decodes the bodies of the cluster's own messages. Stateless; any thread. */
final class Mail {

    /**
     * A request for a report.
     *
     * @param round the round of questions; the answer repeats it
     * @param newestEpoch the answer contains the member's newest table only if that has a higher epoch
     */
    record Request(long round, long newestEpoch) {}

    /**
     * A report, sent as an answer or unasked.
     *
     * @param round the last round in which the member was asked
     * @param number grows with every report of the member
     */
    record Report(long round, long number, SlotReport report) {}

    /**
     * The question of a node whether it is still in the receiver's view.
     *
     * @param askedAtNs the time of the question, by the clock of the node that asks
     * @param newestEpoch the answer contains the receiver's newest table only if that has a higher epoch
     */
    record MembershipCheckRequest(long askedAtNs, long newestEpoch) {}

    /**
     * Says whether the receiver is in the sender's view.
     *
     * @param asked true for an answer; false for a notice to a node that has dropped out of the view
     * @param askedAtNs copied from the question
     * @param member whether the receiver is in the view
     * @param epoch the epoch of the newest table that the sender knows
     * @param table that table, or {@link SlotTable#NONE}: in an answer if the receiver has the table already, and in a
     *     notice if the table still contains the receiver
     */
    record MembershipStatus(boolean asked, long askedAtNs, boolean member, long epoch, SlotTable table) {}

    /**
     * The condition of the sender.
     *
     * @param number grows with every change of the condition
     */
    record Condition(long number, NodeCondition condition) {}

    private interface Body {
        void write(DataOutputStream out) throws IOException;
    }

    private Mail() {}

    private static byte[] bytes(Body body) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try {
            body.write(new DataOutputStream(bytes));
        } catch (IOException e) {
            throw new UncheckedIOException("writing to memory cannot fail", e);
        }
        return bytes.toByteArray();
    }

    static byte[] request(Request request) {
        return bytes(out -> {
            out.writeLong(request.round);
            out.writeLong(request.newestEpoch);
        });
    }

    static Request readRequest(byte[] buffer, int offset, int length) throws IOException {
        DataInputStream in = in(buffer, offset, length);
        return new Request(in.readLong(), in.readLong());
    }

    static byte[] report(Report report) {
        return bytes(out -> {
            out.writeLong(report.round);
            out.writeLong(report.number);
            report.report.write(out);
        });
    }

    static Report readReport(byte[] buffer, int offset, int length) throws IOException {
        DataInputStream in = in(buffer, offset, length);
        return new Report(in.readLong(), in.readLong(), SlotReport.read(in));
    }

    static byte[] table(SlotTable table) {
        return bytes(table::write);
    }

    static SlotTable readTable(byte[] buffer, int offset, int length) throws IOException {
        return SlotTable.read(in(buffer, offset, length));
    }

    static byte[] membershipCheck(MembershipCheckRequest question) {
        return bytes(out -> {
            out.writeLong(question.askedAtNs);
            out.writeLong(question.newestEpoch);
        });
    }

    static MembershipCheckRequest readMembershipCheck(byte[] buffer, int offset, int length) throws IOException {
        DataInputStream in = in(buffer, offset, length);
        return new MembershipCheckRequest(in.readLong(), in.readLong());
    }

    static byte[] membershipStatus(MembershipStatus membershipStatus) {
        return bytes(out -> {
            out.writeBoolean(membershipStatus.asked);
            out.writeLong(membershipStatus.askedAtNs);
            out.writeBoolean(membershipStatus.member);
            out.writeLong(membershipStatus.epoch);
            out.writeBoolean(membershipStatus.table.epoch() != 0);
            if (membershipStatus.table.epoch() != 0) {
                membershipStatus.table.write(out);
            }
        });
    }

    static MembershipStatus readMembershipStatus(byte[] buffer, int offset, int length) throws IOException {
        DataInputStream in = in(buffer, offset, length);
        return new MembershipStatus(
                in.readBoolean(),
                in.readLong(),
                in.readBoolean(),
                in.readLong(),
                in.readBoolean() ? SlotTable.read(in) : SlotTable.NONE);
    }

    static byte[] condition(Condition notice) {
        return bytes(out -> {
            out.writeLong(notice.number);
            out.writeByte(notice.condition.ordinal());
        });
    }

    static Condition readCondition(byte[] buffer, int offset, int length) throws IOException {
        DataInputStream in = in(buffer, offset, length);
        long number = in.readLong();
        int code = in.readUnsignedByte();
        if (code >= NodeCondition.values().length) {
            throw new IOException("unknown condition " + code);
        }
        return new Condition(number, NodeCondition.values()[code]);
    }

    static byte[] sentence(String sentence) {
        return bytes(out -> out.writeUTF(sentence));
    }

    static String readSentence(byte[] buffer, int offset, int length) throws IOException {
        return in(buffer, offset, length).readUTF();
    }

    private static DataInputStream in(byte[] buffer, int offset, int length) {
        return new DataInputStream(new ByteArrayInputStream(buffer, offset, length));
    }
}
