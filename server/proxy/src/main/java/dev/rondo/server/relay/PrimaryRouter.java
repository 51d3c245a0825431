package dev.rondo.server.relay;

import dev.rondo.membership.Identity;
import dev.rondo.membership.Member;
import dev.rondo.membership.NodeId;
import dev.rondo.membership.bus.RateLimitedWarning;
import dev.rondo.runtime.NodeRuntime;
import dev.rondo.server.config.Config;
import dev.rondo.server.replicated.Group;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Follows the group from one {@link Epoch} to the next, and so knows where clients are served. Thread-safe. */
final class PrimaryRouter {
    private static final Logger log = LoggerFactory.getLogger(PrimaryRouter.class);

    /** Is told of each change, under the router's lock. It must not block. */
    interface Observer {
        /** Called before any thread sees the epoch. */
        void begins(Epoch next);

        /** Called when new clients no longer get the old epoch. */
        void replaced(Epoch old);
    }

    private final NodeRuntime runtime;
    private final Group group;
    private final Config config;
    private final Observer observer;
    private final RateLimitedWarning refusals;
    private volatile Epoch epoch;
    private volatile boolean isSwitching; // from the first step of a switch
    private boolean takesNoClients; // from the halt of the epoch; guarded by this

    PrimaryRouter(NodeRuntime runtime, Group group, Config config, Observer observer) {
        this.runtime = runtime;
        this.refusals = new RateLimitedWarning(runtime, log, "Clients refused for lack of a primary");
        this.epoch = new Epoch(runtime, null, 0);
        this.group = group;
        this.config = config;
        this.observer = observer;
    }

    /** Begins a new epoch if the primary has changed. */
    synchronized void refresh() {
        Member primary = group.primary();
        long ownTerm = 0;
        if (primary != null && primary.id().equals(group.self().id())) {
            if (group.isPrimary() && !takesNoClients) {
                ownTerm = group.term();
            } else {
                primary = null;
            }
        }
        if (ownTerm != epoch.ownTerm || !Objects.equals(identity(primary), identity(epoch.primary))) {
            begin(new Epoch(runtime, primary, ownTerm));
        }
    }

    private void begin(Epoch next) {
        Epoch old = epoch;
        observer.begins(next);
        epoch = next;
        observer.replaced(old);
    }

    private static @Nullable Identity identity(@Nullable Member member) {
        return member == null ? null : Identity.of(member);
    }

    Epoch epoch() {
        return epoch;
    }

    /** The term of the last known primary. */
    long term() {
        return group.term();
    }

    boolean hears(NodeId node) {
        return group.hears(node);
    }

    /** Whether this node still is the primary of an epoch. It asks the group, which knows before {@link #refresh}. */
    boolean leads(Epoch of) {
        return of.isOwn() && group.isPrimary() && group.term() == of.ownTerm;
    }

    /** Whether this node may begin a request of the epoch. */
    boolean serves(Epoch of) {
        return !of.isHalted() && leads(of);
    }

    // ---- an orderly switch ----

    /** Whether this node hands the role of the primary over. */
    boolean isSwitching() {
        return isSwitching;
    }

    void beginSwitch() {
        isSwitching = true;
    }

    /** Lets no further request begin. Returns the epoch that is halted; null if this node is not the primary. */
    synchronized @Nullable Epoch halt() {
        Epoch own = epoch.isOwn() ? epoch : null;
        takesNoClients = true;
        if (own != null) {
            own.halted(true);
        }
        refresh();
        return own;
    }

    /** Returns true if the switch has failed, and the halted epoch goes on. */
    synchronized boolean endSwitch(@Nullable Epoch halted) {
        takesNoClients = false;
        boolean goesOn = halted != null && leads(halted);
        if (halted != null && goesOn) {
            halted.halted(false);
            begin(halted);
        } else {
            refresh();
        }
        isSwitching = false;
        return goesOn;
    }

    // ---- without a primary ----

    /** Whether a client has waited long enough. Nobody waits at a node that has long been without a quorum. */
    boolean isWaitOver(Epoch of, long waitsSinceNs) {
        long overNs = runtime.nanoTime() - TimeUnit.MILLISECONDS.toNanos(config.get(Config.PRIMARY_WAIT_TIMEOUT_MS));
        return overNs - waitsSinceNs > 0 || of.primary == null && overNs - of.beganAtNs > 0 && !group.hasQuorum();
    }

    /**
     * Counts a refused client, and returns its error. Libraries take LOADING for a reason to try again. Most other
     * codes end the workers of Celery and RQ.
     */
    String refuse(Epoch of, String clientAddress) {
        String reason;
        if (of.primary != null) {
            reason = of.primary.address() + " can't be used (" + of.failure() + ")";
        } else if (isSwitching) {
            reason = "a switch is under way";
        } else if (group.hasElected()) {
            reason = "the elected node still loads its keys";
        } else {
            reason =
                    group.hasQuorum() ? "an election is under way" : "this node does not reach a majority of the group";
        }
        refusals.happened(clientAddress + ", " + reason);
        return "LOADING No primary: " + reason + ". The request has not run.";
    }

    /** See {@link RelayService#outage}. */
    @Nullable String outage() {
        Epoch now = epoch;
        if (now.primary == null) {
            return isSwitching ? null : "The node knows no primary.";
        }
        return now.isOwn() || hears(now.primary.id()) && !now.areCallsFailing()
                ? null
                : "The node can't relay clients to " + now.primary.address() + " (" + now.failure() + ").";
    }

    long refusedClients() {
        return refusals.count();
    }
}
