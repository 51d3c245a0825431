package dev.rondo.server.bootstrap;

import dev.rondo.server.cluster.commands.LogTracker;
import dev.rondo.server.cluster.commands.RoleCommand;
import dev.rondo.server.cluster.safety.SafetyCheck;
import dev.rondo.server.command.CommandSpec;
import dev.rondo.server.commit.CommitStats;
import dev.rondo.server.config.Config;
import dev.rondo.server.consensus.RaftCluster;
import dev.rondo.server.consensus.ReplicatedForm;
import dev.rondo.server.dispatch.NodeParts;
import dev.rondo.server.engine.Housekeeping;
import dev.rondo.server.metrics.InfoSection;
import dev.rondo.server.metrics.InfoSections;
import dev.rondo.server.metrics.Metrics;
import dev.rondo.server.net.Listener;
import dev.rondo.server.net.RequestHandler;
import dev.rondo.server.psync.PrimaryRole;
import dev.rondo.server.relay.RelayService;
import dev.rondo.server.relay.RoleCommands;
import dev.rondo.server.relay.sentinel.Sentinel;
import dev.rondo.server.replicated.Group;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Puts together what clients of a replicated server meet: the relay, the roles of the nodes, and the sentinel. */
final class GroupPorts implements ClientPorts {
    private static final long TICK_MS = 200;

    private final ClusterNode node;
    private final ReplicatedForm form;
    private final RaftCluster raft;
    private final NodeParts parts;
    private final Group group;
    private final Config config;
    private final Housekeeping housekeeping;
    private final RelayService relay;
    private final RoleCommands role;

    GroupPorts(ClusterNode node, ReplicatedForm form, RaftCluster raft, NodeParts parts, PrimaryRole primaryRole) {
        this.node = node;
        this.form = form;
        this.raft = raft;
        this.parts = parts;
        this.group = form.group();
        this.config = node.config;
        this.housekeeping = node.core.engine.housekeeping();
        this.relay = new RelayService(parts, group, node.cluster.transport());
        this.role = new RoleCommands(group, primaryRole);
    }

    @Override
    public void complete(List<CommandSpec> commands, List<CommandSpec> ofRondo, @Nullable SafetyCheck safety) {
        commands.addAll(Commands.ofCluster(node.core, node.cluster, null, safety, Commands.withLinks(parts, ofRondo)));
        commands.addAll(Commands.ofReplicas(node.core, new LogTracker(form.writes()), RoleCommand.plain()));
        commands.replaceAll(role::adapt);
    }

    @Override
    public RequestHandler newHandler() {
        return relay.newHandler();
    }

    /** Relayed requests take the same links as Raft's entries. */
    @Override
    public @Nullable String outage() {
        String linkFault = raft.linkFault();
        return linkFault != null ? linkFault : relay.outage();
    }

    @Override
    public void open(Listener listener) {
        InfoSections info = parts.info();
        info.add(InfoSection.of(
                "Cluster",
                text -> text.field("cluster_enabled", false)
                        .field("cluster_version", node.cluster.version().number())));
        raft.status().addTo(info);
        node.acceptLinks(listener);
        relay.start(listener, form.writes());
        housekeeping.every(TICK_MS, relay::tick);
        info.add(replication(listener, false)).replaceAtReplicaPort(replication(listener, true));
        if (config.get(Config.LOCAL_PORT) > 0) {
            listener.alsoOn(config.get(Config.LOCAL_PORT), relay::newLocalHandler);
        }
        int port = config.get(Config.SENTINEL_PORT);
        if (port > 0) {
            int announced = config.get(Config.ANNOUNCE_SENTINEL_PORT);
            group.announceSentinelPort(announced == 0 ? port : announced);
            Sentinel sentinel = new Sentinel(group, relay, role, config);
            group.whenChanged(sentinel::refresh);
            housekeeping.every(TICK_MS, sentinel::refresh);
            listener.alsoOn(port, () -> sentinel.newHandler(node.core.node()));
        }
    }

    private InfoSection replication(Listener listener, boolean isAtReplicaPort) {
        CommitStats commits = node.core.node().commitMode().stats();
        return InfoSection.of("Replication", text -> {
            role.describe(text, isAtReplicaPort);
            text.field("commit_mode", config.get(Config.COMMIT_MODE))
                    .field("commit_held_batches", commits.held.sum())
                    .field("commit_refused_requests", commits.refused.sum())
                    .field("commit_unconfirmed_requests", commits.unconfirmed.sum())
                    .field("relayed_clients", listener.relayedClients())
                    .field("relay_refused_clients", relay.refusedClients())
                    .field("relay_lost_sessions", relay.lostSessions());
        });
    }

    @Override
    public void addTo(Metrics metrics, Listener listener) {
        metrics.gauge(
                        "rondo_relayed_clients",
                        "Clients that this node relays to the primary",
                        listener.relayedClients())
                .counter(
                        "rondo_relay_refused_clients",
                        "Clients that were refused for lack of a primary",
                        relay.refusedClients())
                .counter(
                        "rondo_relay_lost_sessions",
                        "Clients that were disconnected in an orderly switch",
                        relay.lostSessions());
    }
}
