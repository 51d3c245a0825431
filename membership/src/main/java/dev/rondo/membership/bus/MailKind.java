package dev.rondo.membership.bus;

import dev.rondo.membership.SlotReport;
import dev.rondo.membership.SlotTable;
import org.jspecify.annotations.Nullable;

/** The kinds of messages on the bus; the first byte of each message. */
enum MailKind {
    /** Coordinator to member: asks for a report. Body: round, epoch of the newest table that the coordinator knows. */
    REPORT_REQUEST(1),
    /** Member to coordinator. Body: round that it answers, number of the report, {@link SlotReport}. */
    REPORT(2),
    /** Coordinator to member. Body: {@link SlotTable}. */
    TABLE(3),
    /** Coordinator to a member that it refuses. Body: the reason as a sentence. */
    REFUSED(4),
    /** An application message, which the server sends. */
    APPLICATION(5),
    /** Member to member, requested by an operator: hand everything over and leave. No body. */
    LEAVE(6),
    /** A node in doubt to another one: am I in your view? Body: time of the question, epoch of its newest table. */
    MEMBERSHIP_CHECK(7),
    /** The answer, or a notice to a node that has dropped out of the view. Body: {@link Mail.MembershipStatus}. */
    MEMBERSHIP_STATUS(8),
    /** A node to all others, again and again: whether its threads make progress. Body: {@link Mail.Condition}. */
    CONDITION(9);

    private static final MailKind[] KINDS = values();

    private final byte code;

    MailKind(int code) {
        this.code = (byte) code;
    }

    /**
     * Whether nodes outside the view also send and receive this kind. It is unreliable, because nothing else works
     * there.
     */
    boolean isForOutsiders() {
        return this == MEMBERSHIP_CHECK || this == MEMBERSHIP_STATUS || this == CONDITION;
    }

    byte code() {
        return code;
    }

    static @Nullable MailKind of(byte code) {
        return code >= 1 && code <= KINDS.length ? KINDS[code - 1] : null;
    }
}
