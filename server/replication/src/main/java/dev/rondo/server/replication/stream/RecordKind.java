package dev.rondo.server.replication.stream;

/** The kinds of records in a stream, each with its fields and its code on the wire. */
public enum RecordKind {
    /**
     * See {@code EffectsRecord}. The replica applies what the primary has applied.
     */
    EFFECTS(1),
    /**
     * Slot, sequence, version, states of keys. Replaces EFFECTS if the commands may need keys that are not copied yet.
     */
    STATES(2),
    /** Slots, each with a description of the replica's data. Asks the primary for the rest. See {@code SyncRequest}. */
    SYNC_REQUEST(3),
    /**
     * Slot, position, number of keys, their bytes in memory. A full sync follows, and the replica drops its old
     * entries. A position is the epoch of the term, the timeline history, the sequence and the version.
     */
    SYNC_BEGIN(4),
    /** Slot, states of keys. This is a part of the full sync. */
    SYNC_ENTRIES(5),
    /**
     * Slot, number of the piece, bytes. This is a part of a large value in a full sync. The last piece of a value also
     * has its key, version and expiry. No other record for the slot comes between the pieces, unless it ends the full
     * sync.
     */
    SYNC_PIECE(16),
    /** Slot. The full sync is complete. */
    SYNC_END(6),
    /**
     * Slot, number of the request (0 if the request described no entries), position. The
     * replica's data at the time of the request is equal to the primary's. Effects follow from here.
     */
    CONTINUE(7),

    /**
     * Slot, number of the request, position, set of buckets, bytes of the slot. The replica drops its entries
     * in these buckets, and gets all entries of them. Its other entries at the time of the request are equal to the
     * primary's.
     */
    SYNC_DIFFERENCES(15),
    /**
     * Slot, number of the request, position, states of keys. With these states, the
     * replica's data at the time of the request becomes equal to the primary's. Effects follow from here.
     */
    SYNC_CHANGES(19),
    /** Slot, number of the request. The primary can't use the replica's position. The replica may ask with a digest. */
    SYNC_COMPARE(20),
    /**
     * Slot, sequence, number of the handover, epoch of the slot table that requires it. The receiver should become the
     * primary. It answers with a message.
     */
    HANDOVER(8),
    /** Slot. The sender stops sending effects of the slot, and the receiver's replica becomes invalid. */
    UNFOLLOW(12),
    /** No fields. This is the first record of a stream, so that the peer learns of the stream at once. */
    HELLO(13),
    /**
     * Slot, whether writes need a confirmation, if so branch and sequence of the last acknowledged write, states of
     * keys. They come from a node that lost the slot in a merge.
     */
    MERGE_ENTRIES(9),
    /**
     * Slot, number of the merge. All entries of the slot were sent. The receiver answers with a message whether it took
     * them all.
     */
    MERGE_END(14),
    /** Channel, message. The primary of a replicated server adds its term. */
    PUBLISH(10),
    /** Slot, and the fields of PUBLISH. */
    SHARD_PUBLISH(11),
    /**
     * Slot, sequence. There is nothing to apply. The receiver rejects the record unless it has a complete replica that
     * follows the sender and has reached this sequence number.
     */
    CONFIRM(17),
    /** Id and incarnation of a node that is away, milliseconds. Within this time, the node may return with old data. */
    MISSED(18);

    private static final RecordKind[] BY_CODE = new RecordKind[Byte.MAX_VALUE + 1];

    static {
        for (RecordKind kind : values()) {
            BY_CODE[kind.code] = kind;
        }
    }

    final byte code;

    RecordKind(int code) {
        this.code = (byte) code;
    }

    /** Whether the record begins with a slot, and concerns nothing but the receiver's replica of it. */
    public boolean isForReplica() {
        return switch (this) {
            case EFFECTS,
                    STATES,
                    SYNC_BEGIN,
                    SYNC_ENTRIES,
                    SYNC_PIECE,
                    SYNC_END,
                    CONTINUE,
                    SYNC_DIFFERENCES,
                    SYNC_CHANGES,
                    SYNC_COMPARE,
                    UNFOLLOW,
                    CONFIRM -> true;
            case SYNC_REQUEST, HANDOVER, HELLO, MERGE_ENTRIES, MERGE_END, PUBLISH, SHARD_PUBLISH, MISSED -> false;
        };
    }

    /** Whether the receiver follows the sender's effects of the slot from this record on. */
    public boolean beginsFullSync() {
        return this == SYNC_BEGIN || this == SYNC_DIFFERENCES || this == SYNC_CHANGES || this == CONTINUE;
    }

    static RecordKind of(byte code) {
        RecordKind kind = code > 0 ? BY_CODE[code] : null;
        if (kind == null) {
            throw new IllegalArgumentException("unknown record kind " + code);
        }
        return kind;
    }
}
