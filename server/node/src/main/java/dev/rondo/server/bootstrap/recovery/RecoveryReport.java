package dev.rondo.server.bootstrap.recovery;

import dev.rondo.server.backup.store.SlotRanges;
import dev.rondo.server.config.Form;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;

/**
 * What a recovery has found, and what may be missing.
 *
 * @param newestWriteMs Unix time of the newest write; 0 if there is none
 * @param completeUntilMs Unix time up to which the slots without a quorum have all writes; 0 if unknown
 * @param missing the slots that no folder has
 * @param withoutQuorum the slots for which the lost nodes were a quorum by themselves
 * @param unreadable the checkpoints that were passed over
 * @param damagedKeys a sentence for each key with writes that could not be replayed
 * @param undecided the slots that a transaction had reserved, without a decision to change them
 * @param isInFullSync whether REPLICAOF had loaded only a part of the keys of its source
 */
public record RecoveryReport(
        Form form,
        long keys,
        long newestWriteMs,
        long completeUntilMs,
        BitSet missing,
        BitSet withoutQuorum,
        List<Path> unreadable,
        List<String> damagedKeys,
        int completedTransactions,
        BitSet undecided,
        boolean isInFullSync) {

    /** Sentences for the operator. */
    public List<String> findings() {
        List<String> lines = new ArrayList<>();
        unreadable.forEach(file -> lines.add(file + " is damaged or missing, and was not used."));
        lines.addAll(damagedKeys);
        String none = damagedKeys.isEmpty() ? "No" : "No other";
        if (isInFullSync) {
            lines.add("Keys are missing: the group stopped during a full sync of REPLICAOF. Copy its source again.");
            return lines;
        }
        if (form == Form.REPLICATED) {
            lines.add(
                    withoutQuorum.isEmpty()
                            ? none + " write is missing that a majority had on disk, unless a folder is an older copy."
                            : "The writes are missing that only the lost nodes had, acknowledged or not.");
            return lines;
        }
        if (newestWriteMs > 0) {
            lines.add("The newest write is from " + Instant.ofEpochMilli(newestWriteMs) + ".");
        }
        if (completedTransactions > 0) {
            lines.add(completedTransactions + " decided transactions over several slots were completed.");
        }
        if (missing.isEmpty() && withoutQuorum.isEmpty()) {
            lines.add(none + " acknowledged write is missing, unless a folder is an older copy.");
            return lines;
        }
        if (!missing.isEmpty()) {
            lines.add("No folder has the keys of " + describe(missing) + ".");
        }
        if (!withoutQuorum.isEmpty()) {
            lines.add("The last acknowledged writes may be missing in " + describe(withoutQuorum) + ".");
            lines.add(
                    completeUntilMs > 0
                            ? "These slots have all writes from before " + Instant.ofEpochMilli(completeUntilMs) + "."
                            : "The folders have no write for some of these slots, so missing writes can be of any age.");
        }
        if (!undecided.isEmpty()) {
            lines.add("A part of a transaction over several slots may be missing in " + describe(undecided) + ".");
        }
        return lines;
    }

    private static String describe(BitSet slots) {
        return slots.cardinality() + " slots: " + SlotRanges.format(slots);
    }
}
