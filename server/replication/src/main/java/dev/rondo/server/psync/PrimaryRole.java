package dev.rondo.server.psync;

import dev.rondo.server.command.CommandSpec;
import dev.rondo.server.metrics.InfoText;
import dev.rondo.server.resp.ReplyWriter;
import java.util.List;
import java.util.stream.Stream;

/**
 * ROLE and INFO replication of a single server, or of the primary of a group. While it has a Redis as a replica, all
 * offsets are those of that replica's stream, so that operators can compare the two servers. Thread-safe.
 */
public final class PrimaryRole {
    private final ReplicaOf replicaOf;
    private final ReplicaFeed feed;

    private record Replicas(long primaryOffset, List<ReplicaStatus> all) {}

    public PrimaryRole(ReplicaOf replicaOf, ReplicaFeed feed) {
        this.replicaOf = replicaOf;
        this.feed = feed;
    }

    /** Lets this object answer ROLE on a single server. Returns other commands unchanged. */
    public CommandSpec adapt(CommandSpec spec) {
        return spec.name().equals("role") ? spec.runs(call -> writeRole(call.reply(), 0, List.of())) : spec;
    }

    private Replicas withRedisReplicas(long groupOffset, List<ReplicaStatus> members) {
        List<ReplicaStatus> others = feed.replicas();
        long offset = others.isEmpty() ? groupOffset : feed.offset();
        Stream<ReplicaStatus> moved = members.stream().map(member -> member.movedBy(offset - groupOffset));
        return new Replicas(offset, Stream.concat(moved, others.stream()).toList());
    }

    /** Answers ROLE. The members are the other nodes of the group. */
    public void writeRole(ReplyWriter reply, long groupOffset, List<ReplicaStatus> members) {
        if (replicaOf.writeRole(reply)) {
            return;
        }
        Replicas replicas = withRedisReplicas(groupOffset, members);
        List<ReplicaStatus> online =
                replicas.all.stream().filter(ReplicaStatus::isOnline).toList();
        reply.array(3);
        reply.bulk("master");
        reply.integer(replicas.primaryOffset);
        reply.array(online.size());
        for (ReplicaStatus replica : online) {
            reply.array(3);
            reply.bulk(replica.host());
            reply.bulkLong(replica.port());
            reply.bulkLong(replica.offset());
        }
    }

    /** Writes INFO replication. The members are the other nodes of the group. */
    public void writeInfo(InfoText text, long groupOffset, List<ReplicaStatus> members, boolean isSwitching) {
        if (replicaOf.writeInfo(text, groupOffset, members)) {
            return;
        }
        Replicas replicas = withRedisReplicas(groupOffset, members);
        text.field("role", "master");
        writeReplicas(text, replicas.all);
        writeStream(text, isSwitching, feed.replicationId(), replicas.primaryOffset);
    }

    static void writeReplicas(InfoText text, List<ReplicaStatus> replicas) {
        text.field("connected_slaves", replicas.size());
        for (int i = 0; i < replicas.size(); i++) {
            text.field("slave" + i, replicas.get(i).infoText());
        }
    }

    /** Writes the last fields of the section, which all roles have. */
    public static void writeStream(InfoText text, boolean isSwitching, String replicationId, long offset) {
        text.field("master_failover_state", isSwitching ? "failover-in-progress" : "no-failover")
                .field("master_replid", replicationId)
                .field("master_repl_offset", offset)
                .field("second_repl_offset", -1)
                .field("repl_backlog_active", 0)
                .field("repl_backlog_size", 0)
                .field("repl_backlog_first_byte_offset", 0)
                .field("repl_backlog_histlen", 0);
    }
}
