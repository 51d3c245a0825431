package dev.rondo.server.relay;

import dev.rondo.membership.Member;
import dev.rondo.server.client.Client;
import dev.rondo.server.command.Arguments;
import dev.rondo.server.command.Call;
import dev.rondo.server.command.CommandException;
import dev.rondo.server.command.CommandSpec;
import dev.rondo.server.metrics.InfoText;
import dev.rondo.server.net.Connection;
import dev.rondo.server.psync.PrimaryRole;
import dev.rondo.server.psync.ReplicaStatus;
import dev.rondo.server.replicated.Group;
import dev.rondo.server.replicated.GroupMember;
import dev.rondo.server.resp.ReplyWriter;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * ROLE, FAILOVER and INFO replication of a replicated server. At the replica port every node is a replica, the primary
 * too. Thread-safe.
 */
public final class RoleCommands {
    public static final String FAILOVER_IN_PROGRESS = "ERR FAILOVER already in progress.";
    public static final String NO_REPLICA = "ERR FAILOVER requires connected replicas.";
    public static final String NOT_PRIMARY = "ERR FAILOVER is not valid when server is a replica.";

    /** Redis's default for a replica that may be promoted. */
    private static final int PRIORITY = 100;

    private static final Logger log = LoggerFactory.getLogger(RoleCommands.class);

    private final Group group;
    private final PrimaryRole primaryRole;

    public RoleCommands(Group group, PrimaryRole primaryRole) {
        this.primaryRole = primaryRole;
        this.group = group;
    }

    /** The port for reads from a replica. Without a replica port, the main port leads the reads to the primary. */
    private static int readPort(Member replica) {
        return replica.replicaPort() == 0 ? replica.mainPort() : replica.replicaPort();
    }

    /** A replica with priority 0 is never promoted. */
    public static int priority(GroupMember replica) {
        return replica.isVoter() ? PRIORITY : 0;
    }

    /** Gives ROLE and FAILOVER their meaning in a group. Returns other commands unchanged. */
    public CommandSpec adapt(CommandSpec spec) {
        return switch (spec.name()) {
            case "role" -> spec.runs(this::role);
            case "failover" -> spec.runs(this::failover);
            default -> spec;
        };
    }

    private void role(Call call) {
        ReplyWriter reply = call.reply();
        if (!group.isPrimary() || Client.of(call).isAtReplicaPort()) {
            Member primary = group.primary();
            reply.array(5);
            reply.bulk("slave");
            reply.bulk(primary == null ? "?" : primary.host());
            reply.integer(primary == null ? 0 : primary.mainPort());
            reply.bulk(primary == null ? "connect" : isInSync() ? "connected" : "sync");
            reply.integer(offset());
            return;
        }
        primaryRole.writeRole(reply, offset(), replicas());
    }

    /** As in Redis, OK means that the switch has begun. */
    private void failover(Call call) {
        if (call.count() > 1) {
            throw new CommandException(
                    call.count() == 2 && Arguments.is(call.argument(1), "abort") && !group.isSwitching()
                            ? "ERR No failover in progress."
                            : "ERR FAILOVER takes no options here: the group chooses the replica, and gives up after a few seconds.");
        }
        if (Client.of(call).isAtReplicaPort()) {
            throw new CommandException(NOT_PRIMARY);
        }
        beginSwitch(Client.of(call).connection());
        call.reply().ok();
    }

    /** Begins to hand the role of the primary over, or throws a {@link CommandException}. */
    public void beginSwitch(Connection client) {
        if (group.isSwitching()) {
            throw new CommandException(FAILOVER_IN_PROGRESS);
        }
        if (!group.isPrimary()) {
            throw new CommandException(NOT_PRIMARY);
        }
        if (!group.canSwitch()) {
            throw new CommandException(NO_REPLICA);
        }
        log.info("FAILOVER asked for by {}", client.remoteAddress());
        group.switchPrimary().whenComplete((primary, failure) -> {
            if (failure != null) {
                log.warn("FAILOVER has failed: {}", failure.getMessage());
            }
        });
    }

    /** Writes the fields of INFO replication that Redis has. */
    public void describe(InfoText text, boolean isAtReplicaPort) {
        Member primary = group.primary();
        if (group.isPrimary() && !isAtReplicaPort) {
            primaryRole.writeInfo(text, offset(), replicas(), group.isSwitching());
        } else {
            describeReplica(text, primary);
            PrimaryRole.writeStream(
                    text,
                    group.isSwitching(),
                    (primary == null ? group.self() : primary).id().hex(),
                    offset());
        }
    }

    private void describeReplica(InfoText text, @Nullable Member primary) {
        boolean isUp = primary != null && isInSync();
        text.field("role", "slave")
                .field("master_host", primary == null ? "?" : primary.host())
                .field("master_port", primary == null ? 0 : primary.mainPort())
                .field("master_link_status", isUp ? "up" : "down")
                .field("master_last_io_seconds_ago", isUp ? 0 : -1)
                .field("master_sync_in_progress", primary != null && !isUp)
                .field("slave_repl_offset", offset())
                .field(
                        "slave_priority",
                        own().map(RoleCommands::priority).orElse(0).intValue())
                .field("slave_read_only", true)
                .field("replica_announced", true)
                .field("connected_slaves", 0);
    }

    private boolean isSelf(GroupMember member) {
        return member.member().id().equals(group.self().id());
    }

    private Optional<GroupMember> own() {
        return group.members().stream().filter(this::isSelf).findAny();
    }

    private boolean isInSync() {
        return group.isPrimary() || own().filter(GroupMember::isInSync).isPresent();
    }

    private long offset() {
        return own().map(GroupMember::offset).orElse(0L);
    }

    private List<ReplicaStatus> replicas() {
        return group.members().stream()
                .filter(each -> each.isUp() && !isSelf(each))
                .map(each -> new ReplicaStatus(
                        each.member().host(),
                        readPort(each.member()),
                        each.isInSync(),
                        each.offset(),
                        each.lagSeconds()))
                .toList();
    }
}
