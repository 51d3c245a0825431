package dev.rondo.server.relay;

import dev.rondo.membership.Identity;
import dev.rondo.membership.Member;
import dev.rondo.membership.NodeId;
import dev.rondo.membership.bus.RateLimitedWarning;
import dev.rondo.runtime.NodeRuntime;
import dev.rondo.server.command.Timer;
import dev.rondo.server.config.Config;
import dev.rondo.server.dispatch.Node;
import dev.rondo.server.net.Connection;
import dev.rondo.server.net.Listener;
import dev.rondo.server.net.RequestHandler;
import dev.rondo.server.replicated.Group;
import dev.rondo.server.transport.RelayedClient;
import dev.rondo.server.transport.Transport;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Knows where the clients of this node are served, and closes their connections when that changes. In an orderly
 * switch, the primary does so before it hands over. Thread-safe.
 */
public final class PrimaryRouter {
    private static final Logger log = LoggerFactory.getLogger(PrimaryRouter.class);

    /** With a shorter time, a client that does not read could make a switch fail. */
    private static final long MIN_DRAIN_MS = Epoch.SLOW_READERS_MS + 1000;

    private final NodeRuntime runtime;
    private final Group group;
    private final Transport transport;
    private final Config config;
    private final Timer timer;
    private final RateLimitedWarning refusals;
    private volatile Epoch epoch;
    private volatile boolean isSwitching;

    /** Completes when all past epochs have their last replies. Guarded by this. */
    private CompletableFuture<Void> drained = CompletableFuture.completedFuture(null);

    public PrimaryRouter(NodeRuntime runtime, Group group, Transport transport, Config config, Timer timer) {
        this.runtime = runtime;
        this.refusals = new RateLimitedWarning(runtime, log, "Clients refused for lack of a primary");
        this.epoch = new Epoch(runtime, null, 0);
        this.group = group;
        this.transport = transport;
        this.config = config;
        this.timer = timer;
    }

    /** Begins to follow the group, and lets the listener serve the clients that other nodes relay. */
    public void start(Listener listener) {
        transport.acceptRelayed(
                listener, client -> listener.isServing() ? refusalOf(client) : "the node is starting or stopping");
        group.whenChanged(this::refresh);
        group.drainBy(new Group.Drain() {
            @Override
            public CompletableFuture<?> begin() {
                long timeoutMs = TimeUnit.SECONDS.toMillis(config.get(Config.SHUTDOWN_TIMEOUT));
                return runtime.orTimeout(
                        switching(true), TimeUnit.MILLISECONDS.toNanos(Math.max(MIN_DRAIN_MS, timeoutMs)));
            }

            @Override
            public void end() {
                switching(false);
            }
        });
        refresh();
    }

    /** Creates the handler of the main ports for one event loop. */
    public RequestHandler newHandler(Node node) {
        return new RelayHandler(this, node);
    }

    /** A refusal costs the client nothing. The other node has sent none of its bytes yet, and tries again. */
    private @Nullable String refusalOf(RelayedClient client) {
        if (client.header().hasLocal()) {
            return null;
        }
        if (!serves(epoch)) {
            return "it is not the primary now";
        }
        return hears(client.via().id()) ? null : "it does not hear this node";
    }

    private synchronized CompletableFuture<Void> switching(boolean yes) {
        isSwitching = yes;
        refresh();
        return drained.copy();
    }

    /** Begins a new epoch if the primary has changed. */
    private synchronized void refresh() {
        Member primary = group.primary();
        long ownTerm = 0;
        if (primary != null && primary.id().equals(group.self().id())) {
            if (group.isPrimary() && !isSwitching) {
                ownTerm = group.term();
            } else {
                primary = null;
            }
        }
        Epoch old = epoch;
        if (ownTerm == old.ownTerm && Objects.equals(identity(primary), identity(old.primary))) {
            return;
        }
        epoch = new Epoch(runtime, primary, ownTerm);
        drained = CompletableFuture.allOf(drained, old.end(timer));
    }

    private static @Nullable Identity identity(@Nullable Member member) {
        return member == null ? null : Identity.of(member);
    }

    /**
     * Must be called regularly. Ends the links with nodes that have fallen silent. Their clients would wait for ever,
     * and their blocked pops would swallow elements.
     */
    public void tick() {
        refresh();
        Set<NodeId> lost = group.members().stream()
                .map(each -> each.member().id())
                .filter(node -> !hears(node))
                .collect(Collectors.toSet());
        if (!lost.isEmpty()) {
            epoch.dropClientsOf(lost);
        }
    }

    boolean hears(NodeId node) {
        return group.hears(node);
    }

    Epoch epoch() {
        return epoch;
    }

    Transport transport() {
        return transport;
    }

    /** Whether this node hands the role of the primary over. */
    boolean isSwitching() {
        return isSwitching;
    }

    /** Whether this node may run a request of the epoch. It asks the group, which knows before {@link #refresh}. */
    boolean serves(Epoch of) {
        return of.isOwn() && of.takesRequests() && group.isPrimary() && group.term() == of.ownTerm;
    }

    /** Whether a client has waited long enough. Nobody waits at a node that has long been without a quorum. */
    boolean isWaitOver(Epoch of, long waitsSinceNs) {
        long overNs = runtime.nanoTime() - TimeUnit.MILLISECONDS.toNanos(config.get(Config.PRIMARY_WAIT_TIMEOUT_MS));
        return overNs - waitsSinceNs > 0 || of.primary == null && overNs - of.beganAtNs > 0 && !group.hasQuorum();
    }

    /**
     * Counts a refused client, and returns its error. Libraries take LOADING for a reason to try again. Most other
     * codes end the workers of Celery and RQ.
     */
    String refuse(Epoch of, Connection client) {
        String reason;
        if (of.primary != null) {
            reason = of.primary.address() + " can't be used (" + of.dialFailure() + ")";
        } else if (isSwitching) {
            reason = "a switch is under way";
        } else {
            reason =
                    group.hasQuorum() ? "an election is under way" : "this node does not reach a majority of the group";
        }
        refusals.happened(client.remoteAddress() + ", " + reason);
        return "LOADING No primary: " + reason + ". The request has not run.";
    }

    /** Why a new client would find no primary, as a sentence; null if it would, perhaps after an orderly switch. */
    public @Nullable String outage() {
        Epoch now = epoch;
        if (now.primary == null) {
            return isSwitching ? null : "The node knows no primary.";
        }
        return now.isOwn() || hears(now.primary.id()) && !now.areDialsFailing()
                ? null
                : "The node can't relay clients to " + now.primary.address() + " (" + now.dialFailure() + ").";
    }

    /** The number of clients that were refused for lack of a primary. */
    public long refusedClients() {
        return refusals.count();
    }
}
