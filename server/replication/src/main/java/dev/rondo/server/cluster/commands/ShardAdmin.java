package dev.rondo.server.cluster.commands;

import dev.rondo.membership.Member;
import dev.rondo.membership.placement.table.SlotTable;
import dev.rondo.server.client.Client;
import dev.rondo.server.cluster.shard.ShardService;
import dev.rondo.server.command.Call;
import dev.rondo.server.command.CommandException;
import dev.rondo.server.keyspace.StoredKey;
import dev.rondo.server.net.Connection;
import dev.rondo.server.replication.verify.ReplicaDigest;
import dev.rondo.server.resp.Ascii;
import dev.rondo.server.resp.ReplyWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** The subcommands of RONDO for the slots of a sharded cluster. */
public final class ShardAdmin implements SlotAdmin {
    private final ShardService shards;

    public ShardAdmin(ShardService shards) {
        this.shards = shards;
    }

    @Override
    public Map<String, String> fieldsOf(Member member, SlotTable table) {
        return Map.of();
    }

    /** With the handovers that the table does not show yet. */
    @Override
    public List<SlotTable.Range> ranges(SlotTable table) {
        return shards.clientRouting().ranges();
    }

    @Override
    public void rebalance(Call call) {
        shards.cluster().bus().replan();
        call.reply().ok();
    }

    /**
     * RONDO DIGEST [slot]: digests of what this node holds.
     *
     * <ul>
     *   <li>For a slot, the reply has its keys, each with version, expiry and digest.
     *   <li>Without a slot, the reply has the ids of all primaries: this node, the nodes that it follows, and an empty
     *       name for replicas that follow no node. Each id has a flat list with four numbers for each run of equal
     *       slots: first slot, last slot, sequence, digest.
     * </ul>
     */
    @Override
    public void digest(Call call) {
        if (call.count() > 3) {
            throw CommandException.syntax();
        }
        if (call.count() == 3) {
            digestEntries(call);
            return;
        }
        if (!call.mayWait()) {
            throw new CommandException("ERR RONDO DIGEST takes a while, which a transaction can't wait for");
        }
        Connection connection = Client.of(call).connection();
        shards.replication()
                .takeInventory()
                .whenComplete((replicas, failure) -> connection.resume(reply -> {
                    if (failure == null) {
                        write(replicas, reply);
                    } else {
                        reply.error("ERR The slots can't be summed up: " + failure);
                    }
                }));
        connection.suspend();
    }

    private static void write(List<ReplicaDigest> replicas, ReplyWriter reply) {
        Map<String, List<Long>> runs = new TreeMap<>();
        ReplicaDigest first = null;
        for (int i = 0; i < replicas.size(); i++) {
            ReplicaDigest replica = replicas.get(i);
            first = first == null ? replica : first;
            if (i + 1 == replicas.size() || !replica.isFollowedBy(replicas.get(i + 1))) {
                String primary =
                        replica.primary() == null ? "" : replica.primary().hex();
                runs.computeIfAbsent(primary, id -> new ArrayList<>())
                        .addAll(List.of(
                                (long) first.slot(), (long) replica.slot(), replica.sequence(), replica.digest()));
                first = null;
            }
        }
        reply.map(runs.size());
        runs.forEach((primary, numbers) -> {
            reply.bulk(primary);
            reply.array(numbers.size());
            numbers.forEach(reply::integer);
        });
    }

    private void digestEntries(Call call) {
        long slot = call.longArgument(2);
        if (slot < 0 || slot >= SlotTable.SLOTS) {
            throw new CommandException("ERR Invalid slot");
        }
        List<ReplicaDigest.OfEntry> entries = shards.replication().digestEntries((int) slot);
        call.reply().map(entries.size());
        for (ReplicaDigest.OfEntry entry : entries) {
            int database = StoredKey.databaseOf(entry.key());
            String name = Ascii.string(StoredKey.nameOf(entry.key()));
            call.reply().bulk(Ascii.bytes(database == 0 ? name : name + " in database " + database));
            call.reply()
                    .bulk("version " + entry.version() + ", expiry " + entry.expireAtMs() + ", digest "
                            + Long.toHexString(entry.digest()));
        }
    }
}
