package dev.rondo.server.commit;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The commits that some replies wait for together. Confined to one thread, which must not hold a slot's lock when it
 * creates or reevaluates the condition.
 */
public final class Condition {
    private final List<PendingCommit> commits;
    private final CommitStats stats;
    private int decided; // all commits before this index

    /** Asks for the confirmations. */
    public Condition(List<PendingCommit> pending, CommitStats stats) {
        this.commits = new ArrayList<>(pending.size());
        this.stats = stats;
        PendingCommit last = null;
        for (PendingCommit each : pending) {
            last = each.request(last);
            commits.add(last);
        }
    }

    /** Checks the acknowledgements, at low cost. Returns true if every commit is decided. */
    public boolean decide() {
        while (decided < commits.size() && commits.get(decided).isDecided(false)) {
            decided++;
        }
        return decided == commits.size();
    }

    /** Like {@link #decide}, but also looks at changed circumstances, and decides each commit that it can. */
    public boolean reevaluate() {
        for (int i = decided; i < commits.size(); i++) {
            if (commits.get(i).isDecided(true) && i == decided) {
                decided++;
            }
        }
        return decided == commits.size();
    }

    /** Whether the replies must wait even after {@code commit-timeout}. */
    public boolean outlastsTimeout() {
        return commits.subList(decided, commits.size()).stream()
                .anyMatch(each -> each.hasOwnTimeout() && !each.isDecided(false));
    }

    /** Whether {@link #error} would now send the client of a request to another node, or tell it to ask again. */
    public boolean redirects(int first, int next) {
        List<PendingCommit> request = commits.subList(first, next);
        return mayRedirect(request) && !request.stream().allMatch(PendingCommit::isConfirmed);
    }

    /**
     * The error for a request if its reply is sent now; null if the normal reply is right. Counts the outcome.
     *
     * @param first the request's first commit
     * @param next the first commit of the next request
     * @param withTls whether the client uses TLS, and so must be sent to the port for it
     */
    public @Nullable String error(int first, int next, boolean withTls) {
        boolean isConfirmed = true;
        for (int i = first; i < next; i++) {
            if (!commits.get(i).isConfirmed()) {
                isConfirmed = false;
                String error = commits.get(i).error(commits.subList(first, next), withTls);
                if (error != null) {
                    stats.refused.increment();
                    return error;
                }
            }
        }
        if (!isConfirmed) {
            stats.unconfirmed.increment();
        }
        return null;
    }

    /** The error for a client without TLS. */
    public @Nullable String error(int first, int next) {
        return error(first, next, false);
    }

    /** Nobody must repeat a write without its client's wish, so a request that has written is never redirected. */
    static boolean mayRedirect(List<PendingCommit> request) {
        for (PendingCommit each : request) {
            if (!each.mayRedirect()) {
                return false;
            }
        }
        return true;
    }

    /** The one slot of a request's commits, or {@link PendingCommit#ALL_SLOTS}. */
    public static int slotOf(List<PendingCommit> request) {
        int slot = request.get(0).slot();
        for (PendingCommit each : request) {
            if (each.slot() != slot) {
                return PendingCommit.ALL_SLOTS;
            }
        }
        return slot;
    }
}
