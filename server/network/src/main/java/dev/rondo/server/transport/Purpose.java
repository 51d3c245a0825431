package dev.rondo.server.transport;

import java.util.Arrays;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** What a connection carries. Each purpose has its own sockets, so one never waits behind another. */
public enum Purpose {
    /** Short messages that must not wait, such as Raft's heartbeats. Their handler must not block. */
    CONTROL(1),
    /** Large messages: Raft entries, parts of checkpoints, values of transactions. */
    BULK(2),
    /** The replication stream. Its messages arrive once and in order while the receiver is a member. */
    REPLICATION(3),
    /** Acknowledgements and other answers to the replication stream. */
    REPLICATION_CONTROL(4),
    /** A link of a gateway. The transport only opens it; see {@link Transport#connect}. */
    GATEWAY(5),

    /** The cluster's users, settings, functions and scripts. */
    STATE(6),
    /** The streams of relayed clients. The transport only opens it; see {@link RelayLinks}. */
    RELAY(7),
    /** The numbers of subscribers, for gateways. */
    SUBSCRIBERS(8);

    /** The number in the handshake. */
    final int code;

    Purpose(int code) {
        this.code = code;
    }

    static @Nullable Purpose of(int code) {
        return Arrays.stream(values())
                .filter(each -> each.code == code)
                .findAny()
                .orElse(null);
    }

    /** Whether messages are sent again after a broken connection. Otherwise they are lost with it. */
    boolean isReliable() {
        return switch (this) {
            case REPLICATION -> true;
            case CONTROL, BULK, REPLICATION_CONTROL, GATEWAY, STATE, RELAY, SUBSCRIBERS -> false;
        };
    }

    /** The transport refuses further messages while this many bytes wait for one node. */
    long maxQueuedBytes() {
        return this == BULK ? 64L << 20 : 16L << 20;
    }

    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
