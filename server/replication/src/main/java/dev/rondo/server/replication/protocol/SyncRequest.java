package dev.rondo.server.replication.protocol;

import dev.rondo.server.replication.digest.SlotDigest;
import dev.rondo.server.replication.stream.RecordReader;
import dev.rondo.server.replication.stream.RecordWriter;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A replica's request to follow a slot, with a description of its present data.
 *
 * @param number a unique number of the sender if the answer relies on the sender's replica; otherwise 0
 * @param sequence the number of the last effect in the replica; 0 for an incomplete replica
 * @param version the version of the last write in the replica; 0 for an incomplete replica
 * @param form how the replica is described
 * @param term the term of the sender's replica; null unless the form is {@link Form#POSITION}
 * @param digest the digest of the sender's entries; null unless the form is {@link Form#DIGEST}
 */
public record SyncRequest(
        int slot,
        long number,
        long sequence,
        long version,
        Form form,
        @Nullable Term term,
        @Nullable SlotDigest digest) {
    /** How a replica describes its entries. The wire has the index of the constant, so the order must stay. */
    public enum Form {
        /** It has no entries. */
        EMPTY,
        /** No description: the replica needs a full sync. */
        WHOLE,
        /** A digest of the entries. */
        DIGEST,
        /** The position in the slot's history at which the replica was complete. */
        POSITION
    }

    private static final Form[] FORMS = Form.values();

    public void write(RecordWriter record) {
        record.number(slot).number(sequence).number(version).put(form);
        if (digest != null) {
            digest.write(record.fixed(number));
        } else if (term != null) {
            term.write(record.fixed(number));
        }
    }

    public static List<SyncRequest> readAll(RecordReader record) {
        List<SyncRequest> requests = new ArrayList<>();
        while (record.hasMore()) {
            requests.add(read(record));
        }
        return requests;
    }

    private static SyncRequest read(RecordReader record) {
        int slot = record.slot();
        long sequence = record.number();
        long version = record.number();
        Form form = record.oneOf(FORMS, "form of a sync request");
        return switch (form) {
            case EMPTY, WHOLE -> new SyncRequest(slot, 0, sequence, version, form, null, null);
            case DIGEST -> {
                long number = record.fixed();
                yield new SyncRequest(
                        slot, number, sequence, version, Form.DIGEST, null, SlotDigest.read(number, record));
            }
            case POSITION -> {
                long number = record.fixed();
                yield new SyncRequest(slot, number, sequence, version, Form.POSITION, Term.read(record), null);
            }
        };
    }
}
