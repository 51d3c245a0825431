package dev.rondo.membership.bus;

import dev.rondo.membership.placement.report.SlotReport;
import dev.rondo.membership.placement.table.SlotTable;
import dev.rondo.membership.proto.ControlProtos;
import dev.rondo.membership.proto.ControlProtos.ConditionNotice;
import dev.rondo.membership.proto.ControlProtos.ControlMessage;
import dev.rondo.membership.proto.ControlProtos.MembershipQuery;
import dev.rondo.membership.proto.ControlProtos.ReportRequest;
import java.io.IOException;

/** Converts to and from the messages of {@code control.proto}. Stateless; any thread. */
final class ControlCodec {

    /**
     * A report, sent as an answer or unasked.
     *
     * @param round the last round in which the member was asked
     * @param number grows with every report of the member
     */
    record Report(long round, long number, SlotReport report) {}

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

    private ControlCodec() {}

    /** Whether nodes outside the view also get this message. It is unreliable, because nothing else works there. */
    static boolean isForOutsiders(ControlMessage message) {
        return switch (message.getKindCase()) {
            case MEMBERSHIP_QUERY, MEMBERSHIP_STATUS, CONDITION_NOTICE -> true;
            case REPORT_REQUEST, REPORT, TABLE, REFUSAL, KIND_NOT_SET -> false;
        };
    }

    static ControlMessage reportRequest(long round, long newestEpoch) {
        return ControlMessage.newBuilder()
                .setReportRequest(ReportRequest.newBuilder().setRound(round).setNewestEpoch(newestEpoch))
                .build();
    }

    static ControlMessage report(Report report) {
        var proto = ControlProtos.Report.newBuilder()
                .setRound(report.round)
                .setNumber(report.number)
                .setReport(report.report.toProto());
        return ControlMessage.newBuilder().setReport(proto).build();
    }

    static Report readReport(ControlProtos.Report proto) throws IOException {
        return new Report(proto.getRound(), proto.getNumber(), SlotReport.fromProto(proto.getReport()));
    }

    static ControlMessage table(long viewId, SlotTable table) {
        var proto = ControlProtos.PublishedTable.newBuilder().setViewId(viewId).setTable(table.toProto());
        return ControlMessage.newBuilder().setTable(proto).build();
    }

    static ControlMessage refusal(String sentence) {
        return ControlMessage.newBuilder().setRefusal(sentence).build();
    }

    static ControlMessage membershipQuery(long askedAtNs, long newestEpoch) {
        var proto = MembershipQuery.newBuilder().setAskedAtNs(askedAtNs).setNewestEpoch(newestEpoch);
        return ControlMessage.newBuilder().setMembershipQuery(proto).build();
    }

    static ControlMessage membershipStatus(MembershipStatus status) {
        var proto = ControlProtos.MembershipStatus.newBuilder()
                .setAsked(status.asked)
                .setAskedAtNs(status.askedAtNs)
                .setMember(status.member)
                .setEpoch(status.epoch);
        if (status.table.epoch() != 0) {
            proto.setTable(status.table.toProto());
        }
        return ControlMessage.newBuilder().setMembershipStatus(proto).build();
    }

    static MembershipStatus readMembershipStatus(ControlProtos.MembershipStatus proto) throws IOException {
        SlotTable table = proto.hasTable() ? SlotTable.fromProto(proto.getTable()) : SlotTable.NONE;
        return new MembershipStatus(proto.getAsked(), proto.getAskedAtNs(), proto.getMember(), proto.getEpoch(), table);
    }

    static ControlMessage condition(Condition notice) {
        var proto = ConditionNotice.newBuilder().setNumber(notice.number).setConditionValue(notice.condition.ordinal());
        return ControlMessage.newBuilder().setConditionNotice(proto).build();
    }

    static Condition readCondition(ConditionNotice proto) throws IOException {
        if (proto.getCondition() == ConditionNotice.Condition.UNRECOGNIZED) {
            throw new IOException("unknown condition " + proto.getConditionValue());
        }
        return new Condition(proto.getNumber(), NodeCondition.values()[proto.getConditionValue()]);
    }
}
