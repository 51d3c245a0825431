package dev.rondo.membership;

import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.io.StreamCorruptedException;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collections;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;

/**
 * The binary form of a {@link SlotTable}. Stateless; any thread. It consists of:
 *
 * <ul>
 *   <li>format byte, cluster id, epoch, members;
 *   <li>the distinct owner lists, as member numbers;
 *   <li>runs of slots: length, number of the owners list, and number of the target list + 1, or 0 if both lists are
 *       equal;
 *   <li>the slots that start empty in this epoch;
 *   <li>the distinct lists of last owners, each with the last primaries and the lost slots;
 *   <li>the settings.
 * </ul>
 */
final class SlotTableCodec {

    /** Maximum number of members of a table. */
    static final int MAX_MEMBERS = 4096;

    private static final int FORMAT = 6;
    // The files of earlier builds have these formats.
    private static final int FORMAT_WITHOUT_LAST_PRIMARIES = 5;
    private static final int FORMAT_WITHOUT_CLUSTER_ID = 4;

    private SlotTableCodec() {}

    static void write(SlotTable table, DataOutput out) throws IOException {
        out.writeByte(FORMAT);
        out.writeLong(table.clusterId());
        out.writeLong(table.epoch());
        Map<NodeId, Integer> numbers = new HashMap<>();
        Wire.writeVarint(out, table.members().size());
        for (Member member : table.members()) {
            numbers.put(member.id(), numbers.size());
            member.write(out);
        }
        IdentityHashMap<List<Member>, Integer> listNumbers = numberLists(table);
        Wire.writeVarint(out, listNumbers.size());
        for (List<Member> list : inOrder(listNumbers)) {
            Wire.writeVarint(out, list.size());
            for (Member member : list) {
                Wire.writeVarint(out, numbers.get(member.id()));
            }
        }
        writeRuns(table, listNumbers, out);
        boolean anyBorn = !table.born().isEmpty();
        out.writeBoolean(anyBorn);
        if (anyBorn) {
            Wire.writeBits(out, table.born(), SlotTable.SLOTS);
        }
        writeLost(table.lost(), out);
        table.settings().write(out);
    }

    private static void writeLost(Map<LastOwners, BitSet> lost, DataOutput out) throws IOException {
        Wire.writeVarint(out, lost.size());
        for (Map.Entry<LastOwners, BitSet> each : lost.entrySet()) {
            Wire.writeVarint(out, each.getKey().ids().size());
            for (NodeId id : each.getKey().ids()) {
                id.write(out);
            }
            Wire.writeVarint(out, each.getKey().primaries().size());
            for (Identity primary : each.getKey().primaries()) {
                primary.write(out);
            }
            Wire.writeBits(out, each.getValue(), SlotTable.SLOTS);
        }
    }

    private static void readLost(DataInput in, int format, SlotTable.Builder builder) throws IOException {
        int lists = Wire.readBounded(in, SlotTable.SLOTS, "lists of last owners");
        for (int i = 0; i < lists; i++) {
            int size = Wire.readBounded(in, MAX_MEMBERS, "last owners");
            List<NodeId> ids = new ArrayList<>(Math.min(size, SlotTable.MAX_REPLICAS));
            for (int j = 0; j < size; j++) {
                ids.add(NodeId.read(in));
            }
            int count = format > FORMAT_WITHOUT_LAST_PRIMARIES ? Wire.readBounded(in, 2, "last primaries") : 0;
            List<Identity> primaries = new ArrayList<>(count);
            for (int j = 0; j < count; j++) {
                primaries.add(Identity.read(in));
            }
            LastOwners last = new LastOwners(ids, primaries);
            Wire.readBits(in, SlotTable.SLOTS).stream().forEach(slot -> builder.lost(slot, last));
        }
    }

    /** Numbers the distinct lists. Equal lists of one table are the same object, so identity is enough. */
    private static IdentityHashMap<List<Member>, Integer> numberLists(SlotTable table) {
        IdentityHashMap<List<Member>, Integer> numbers = new IdentityHashMap<>();
        for (int slot = 0; slot < SlotTable.SLOTS; slot = table.runEnd(slot)) {
            numbers.putIfAbsent(table.owners(slot), numbers.size());
            numbers.putIfAbsent(table.target(slot), numbers.size());
        }
        return numbers;
    }

    private static List<List<Member>> inOrder(IdentityHashMap<List<Member>, Integer> numbers) {
        List<List<Member>> lists = new ArrayList<>(Collections.nCopies(numbers.size(), List.of()));
        numbers.forEach((list, number) -> lists.set(number, list));
        return lists;
    }

    private static void writeRuns(SlotTable table, IdentityHashMap<List<Member>, Integer> numbers, DataOutput out)
            throws IOException {
        for (int first = 0; first < SlotTable.SLOTS; first = table.runEnd(first)) {
            Wire.writeVarint(out, table.runEnd(first) - first);
            Wire.writeVarint(out, numbers.get(table.owners(first)));
            Wire.writeVarint(out, table.isMoving(first) ? numbers.get(table.target(first)) + 1L : 0);
        }
    }

    static SlotTable read(DataInput in) throws IOException {
        int format = in.readUnsignedByte();
        if (format > FORMAT || format < FORMAT_WITHOUT_CLUSTER_ID) {
            throw new StreamCorruptedException("unknown slot table format " + format);
        }
        long clusterId = format > FORMAT_WITHOUT_CLUSTER_ID ? in.readLong() : 0;
        long epoch = in.readLong();
        int count = Wire.readBounded(in, MAX_MEMBERS, "member count");
        List<Member> members = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            members.add(Member.read(in));
        }
        try {
            SlotTable.Builder builder = SlotTable.builder(epoch, members);
            readRuns(in, readLists(in, members), builder);
            if (in.readBoolean()) {
                builder.born(Wire.readBits(in, SlotTable.SLOTS));
            }
            readLost(in, format, builder);
            return builder.build().numbered(clusterId, epoch).with(ClusterSettings.read(in));
        } catch (IllegalArgumentException e) {
            throw (IOException) new StreamCorruptedException("bad slot table: " + e.getMessage()).initCause(e);
        }
    }

    private static List<List<NodeId>> readLists(DataInput in, List<Member> members) throws IOException {
        int count = Wire.readBounded(in, 2 * SlotTable.SLOTS, "owner list count");
        List<List<NodeId>> lists = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            int size = Wire.readBounded(in, members.size(), "owner count");
            List<NodeId> ids = new ArrayList<>(size);
            for (int j = 0; j < size; j++) {
                ids.add(members.get(Wire.readBounded(in, members.size() - 1, "member number"))
                        .id());
            }
            lists.add(List.copyOf(ids));
        }
        return lists;
    }

    private static void readRuns(DataInput in, List<List<NodeId>> lists, SlotTable.Builder builder) throws IOException {
        int slot = 0;
        while (slot < SlotTable.SLOTS) {
            int run = Wire.readBounded(in, SlotTable.SLOTS - slot, "slot run");
            int owners = Wire.readBounded(in, lists.size() - 1, "owner list number");
            int target = Wire.readBounded(in, lists.size(), "target list number");
            if (run == 0) {
                throw new StreamCorruptedException("empty slot run");
            }
            List<NodeId> ids = lists.get(owners);
            List<NodeId> targetIds = target == 0 ? ids : lists.get(target - 1);
            builder.owners(slot, slot + run, ids, targetIds);
            slot += run;
        }
    }
}
