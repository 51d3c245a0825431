package dev.rondo.membership.bus;

import dev.rondo.membership.placement.table.SlotTable;
import dev.rondo.membership.proto.ControlProtos.ControlMessage;
import dev.rondo.membership.proto.Hello;
import dev.rondo.membership.security.ClusterSecurity;
import dev.rondo.membership.security.HelloCodec;
import java.io.ByteArrayInputStream;
import java.io.IOException;

/**
 * Rondo's own parsers of bytes from the bus, for fuzzers. Each method accepts any bytes. It returns or throws an
 * {@link IOException}, and throws nothing else.
 */
public final class BusParsers {

    /** Maximum number of bytes that a parser allocates for an input of up to 100 KB. */
    public static final int MAX_ALLOCATED_BYTES = 4 << 20;

    private static final ClusterSecurity SECURITY = ClusterSecurity.withOptionalSecret("rondo", "a secret for fuzzers");

    private BusParsers() {}

    /** Parses the first bytes of a connection, from a peer that has proven nothing. */
    public static void hello(byte[] bytes) throws IOException {
        Hello hello = HelloCodec.read(new ByteArrayInputStream(bytes));
        HelloCodec.encode(SECURITY.answerTo(hello));
        SECURITY.agreeWith(hello);
    }

    /** Parses a message between nodes of the cluster. */
    @SuppressWarnings("ImpossibleNullComparison") // see "case null"
    public static void control(byte[] bytes) throws IOException {
        ControlMessage message = ControlMessage.parseFrom(bytes);
        switch (message.getKindCase()) {
            case REPORT -> ControlCodec.readReport(message.getReport());
            case TABLE -> SlotTable.fromProto(message.getTable().getTable());
            case MEMBERSHIP_STATUS -> ControlCodec.readMembershipStatus(message.getMembershipStatus());
            case CONDITION_NOTICE -> ControlCodec.readCondition(message.getConditionNotice());
            case REPORT_REQUEST, REFUSAL, MEMBERSHIP_QUERY, KIND_NOT_SET -> {} // they need no conversion
            case null -> throw new NullPointerException(); // with this case, javac demands all others
        }
    }
}
