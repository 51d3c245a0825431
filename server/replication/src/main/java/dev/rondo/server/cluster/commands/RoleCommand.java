package dev.rondo.server.cluster.commands;

import static dev.rondo.server.command.CommandSpec.command;

import dev.rondo.membership.Member;
import dev.rondo.server.client.Client;
import dev.rondo.server.cluster.shard.ReplicaLag;
import dev.rondo.server.cluster.shard.ShardService;
import dev.rondo.server.command.Category;
import dev.rondo.server.command.CommandSpec;
import dev.rondo.server.command.Flag;
import dev.rondo.server.command.Routing;
import dev.rondo.server.resp.ReplyWriter;
import java.util.List;

/** ROLE. The assembly of a server without shards replaces its body. */
public final class RoleCommand {

    private RoleCommand() {}

    /** Replies as a primary without replicas. */
    public static CommandSpec plain() {
        return spec(call -> roleOfPrimary(call.reply(), 0, List.of()));
    }

    /** Replies as a primary, because every node is the primary of its slots, except at the replica port. */
    public static CommandSpec of(ShardService shards) {
        return spec(call -> {
            if (Client.of(call).isAtReplicaPort()) {
                roleOfReplica(
                        call.reply(),
                        shards.clientRouting().ownPrimary(),
                        shards.cluster().reachable());
            } else if (Client.of(call).gateway().isInUse()) { // the gateway hides the nodes
                roleOfPrimary(call.reply(), 0, List.of());
            } else {
                List<ReplicaLag> replicas = shards.followers();
                roleOfPrimary(call.reply(), shards.replication().offset(), replicas);
            }
        });
    }

    private static CommandSpec spec(CommandSpec.Body body) {
        return command("role", 1)
                .flags(Flag.NOSCRIPT, Flag.LOADING, Flag.STALE, Flag.FAST)
                .acl(Category.ADMIN, Category.DANGEROUS)
                .routing(Routing.ANY_NODE)
                .runs(body);
    }

    private static void roleOfPrimary(ReplyWriter reply, long offset, List<ReplicaLag> replicas) {
        reply.array(3);
        reply.bulk("master");
        reply.integer(offset);
        reply.array(replicas.size());
        for (ReplicaLag replica : replicas) {
            reply.array(3);
            reply.bulk(replica.member().host());
            reply.bulkLong(replica.member().mainPort());
            reply.bulkLong(offset - replica.backlogBytes());
        }
    }

    /** The replicas follow several primaries. Their offsets can't be compared, so the reply has none. */
    private static void roleOfReplica(ReplyWriter reply, Member primary, List<Member> reachable) {
        reply.array(5);
        reply.bulk("slave");
        reply.bulk(primary.host());
        reply.integer(primary.mainPort());
        reply.bulk(reachable.contains(primary) ? "connected" : "connect");
        reply.integer(-1);
    }
}
