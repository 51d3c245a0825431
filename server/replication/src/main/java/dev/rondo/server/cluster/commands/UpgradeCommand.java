package dev.rondo.server.cluster.commands;

import static java.util.Objects.requireNonNullElse;

import dev.rondo.membership.ClusterVersion;
import dev.rondo.membership.Member;
import dev.rondo.membership.placement.table.SlotTable;
import dev.rondo.server.client.Client;
import dev.rondo.server.cluster.ClusterService;
import dev.rondo.server.command.Call;
import dev.rondo.server.command.CommandException;
import dev.rondo.server.resp.Ascii;
import dev.rondo.server.resp.ReplyWriter;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** RONDO UPGRADE STATUS|FINISH: shows and raises the {@link ClusterVersion}. */
record UpgradeCommand(ClusterService cluster) {
    void run(Call call) {
        switch (Ascii.string(call.argument(2)).toLowerCase(Locale.ROOT)) {
            case "status" -> status(call.reply(), Client.of(call).connection().usesTls());
            case "finish" -> finish(call.reply());
            default -> throw CommandException.syntax();
        }
    }

    private void status(ReplyWriter reply, boolean withTls) {
        reply.map(4);
        reply.bulk("cluster-version");
        reply.integer(cluster.version().number());
        reply.bulk("supported-version");
        reply.integer(cluster.newestVersion().number());
        reply.bulk("obstacle");
        reply.bulk(requireNonNullElse(obstacle(), ""));
        reply.bulk("nodes");
        Collection<Member> members = cluster.known();
        reply.array(members.size());
        for (Member member : members) {
            ClusterVersion supported = cluster.bus().supportedVersion(member.id());
            reply.map(3);
            reply.bulk("id");
            reply.bulk(member.id().hex());
            reply.bulk("address");
            reply.bulk(member.address(withTls));
            reply.bulk("supported-version");
            reply.integer(supported == null ? 0 : supported.number());
        }
    }

    /** The nodes follow with the next slot table. STATUS on a node says when it has the version on disk. */
    private void finish(ReplyWriter reply) {
        String obstacle = obstacle();
        if (obstacle != null) {
            throw new CommandException("ERR The upgrade can't be finished: " + obstacle);
        }
        cluster.bus().raiseVersion(cluster.newestVersion());
        reply.ok();
    }

    private @Nullable String obstacle() {
        if (cluster.version().allows(cluster.newestVersion())) {
            return null;
        }
        for (Member member : cluster.known()) {
            ClusterVersion supported = cluster.bus().supportedVersion(member.id());
            if (supported == null) {
                return away(member.address());
            }
            if (!supported.allows(cluster.newestVersion())) {
                return "node " + member.address() + " runs an older release";
            }
        }
        List<String> voters = cluster.authority().absentVoters();
        if (!voters.isEmpty()) {
            return away(voters.get(0));
        }
        SlotTable table = cluster.table();
        return table.anyRun(slot -> table.owners(slot).isEmpty())
                ? "not all slots are served, so nodes may be away"
                : null;
    }

    private static String away(String node) {
        return "node " + node + " is away, and may return with an older release";
    }
}
