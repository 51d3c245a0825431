package dev.rondo.server.client;

import org.jspecify.annotations.Nullable;

/**
 * The part that a connection has in the gateway, if any. Confined to the thread that runs its requests.
 *
 * <ul>
 *   <li>A <em>client</em> of this node's gateway uses the whole cluster as one server.
 *   <li>A <em>link</em> comes from the gateway of a node, and carries the requests of its clients.
 * </ul>
 */
public final class GatewayRole {
    private @Nullable Object proxySession;
    private boolean isLink;
    private boolean isSharedLink;
    private @Nullable LinkHeaders headers;

    GatewayRole() {}

    /** Whether the present request comes from the client of a gateway, on this node or over a link. */
    public boolean isInUse() {
        return proxySession != null || headers != null;
    }

    /** Whether the connection is that of a client of this node's gateway. */
    public boolean isClient() {
        return proxySession != null;
    }

    /** What the gateway knows of its client; null for all other connections. */
    public @Nullable Object proxySession() {
        return proxySession;
    }

    public void becomesClient(Object newProxySession) {
        proxySession = newProxySession;
    }

    public boolean isLink() {
        return isLink;
    }

    /**
     * Whether requests of many clients come over the connection. Then none of them may wait here, because the others
     * are behind it.
     */
    public boolean isSharedLink() {
        return isSharedLink;
    }

    /** Called when the other side has proven that it is the gateway of a node. */
    public void becomesLink(boolean isShared) {
        isLink = true;
        isSharedLink = isShared;
    }

    /** What a gateway has said about the present request; null unless this is the link of a gateway. */
    public @Nullable LinkHeaders headers() {
        return headers;
    }

    void headers(LinkHeaders first) {
        headers = first;
    }
}
