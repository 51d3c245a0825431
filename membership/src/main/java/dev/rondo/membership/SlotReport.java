package dev.rondo.membership;

import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.util.BitSet;

/**
 * The report of one node to the coordinator. Immutable; any thread.
 *
 * @param member the node as it announces itself
 * @param epoch the epoch of the newest table that the node has applied; 0 = none
 * @param table the newest table that the node knows, which may be from before a restart; {@link SlotTable#NONE} if it
 *     knows none or the coordinator has it already
 * @param holdings the slots that the node serves or has replicas of, at {@code epoch} or later
 * @param settings the cluster's directives as the node knows them, has changed them, or is configured with them
 * @param clusterId the {@linkplain SlotTable#clusterId cluster} that the node's data comes from; 0 if it was in none
 */
public record SlotReport(
        Member member, long epoch, SlotTable table, Holdings holdings, ClusterSettings settings, long clusterId) {

    /** A report without the cluster's directives and id. */
    public SlotReport(Member member, long epoch, SlotTable table, Holdings holdings) {
        this(member, epoch, table, holdings, ClusterSettings.NONE, 0);
    }

    /** The slots served as primary, as a new set. */
    public BitSet primary() {
        return holdings.primary();
    }

    /** The slots held in sync as replica, as a new set. */
    public BitSet inSync() {
        return holdings.inSync();
    }

    /** Writes the binary form. */
    public void write(DataOutput out) throws IOException {
        member.write(out);
        out.writeLong(epoch);
        out.writeBoolean(table.epoch() != 0);
        if (table.epoch() != 0) {
            table.write(out);
        }
        holdings.write(out);
        settings.write(out);
        out.writeLong(clusterId);
    }

    /**
     * Reads the binary form.
     *
     * @throws IOException when the bytes end early or are out of range
     */
    public static SlotReport read(DataInput in) throws IOException {
        Member member = Member.read(in);
        long epoch = in.readLong();
        SlotTable table = in.readBoolean() ? SlotTable.read(in) : SlotTable.NONE;
        return new SlotReport(member, epoch, table, Holdings.read(in), ClusterSettings.read(in), in.readLong());
    }
}
