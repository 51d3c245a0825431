package dev.rondo.server.commit;

import org.jspecify.annotations.Nullable;

/**
 * A condition that some commits must meet before the replies to their requests may be sent, for example that the
 * replicas have applied them. Confined to one event loop.
 */
public interface Condition {
    /** Checks the acknowledgements, at low cost. Returns true if every commit is decided. */
    boolean decide();

    /**
     * Like {@link #decide}, but also decides commits after a change of circumstances, such as the loss of a replica.
     * The caller must not hold a slot's lock.
     */
    boolean reconsider();

    /** Like {@link #reconsider}, but decides each commit that it can, even if others must stay undecided. */
    boolean decideEach();

    /** Whether {@link #error} would now send the client of a request to another node, or tell it to ask again. */
    default boolean redirects(int first, int next) {
        return false;
    }

    /**
     * The error for a request if its reply is sent now; null if the normal reply is right.
     *
     * @param first the request's first commit
     * @param next the first commit of the next request
     * @param withTls whether the client uses TLS, and so must be sent to the port for it
     */
    @Nullable String error(int first, int next, boolean withTls);

    /** The error for a client without TLS. */
    default @Nullable String error(int first, int next) {
        return error(first, next, false);
    }
}
