package dev.rondo.server.client;

/** Who has sent the present request of a connection. On the link of a gateway, that is a client of the gateway. */
public final class RequestOrigin {
    private final Client client;

    RequestOrigin(Client client) {
        this.client = client;
    }

    public String address() {
        LinkHeaders headers = client.gateway().headers();
        return headers == null ? client.connection().remoteAddress() : headers.address();
    }

    /** The name that the sender has chosen, cut for logs. */
    public String name() {
        LinkHeaders headers = client.gateway().headers();
        return headers == null ? ClientLine.shown(client.names().name()) : headers.name();
    }

    /** Whether the sender runs on this machine. A gateway here does not make its clients local. */
    public boolean isThisHost() {
        LinkHeaders headers = client.gateway().headers();
        return client.connection().isFromThisHost() && (headers == null || headers.isLocal());
    }

    /** Whether the sender is that client, directly or through its gateway. */
    public boolean is(Client other) {
        return other == client
                || client.gateway().headers() != null
                        && other.gateway().isClient()
                        && address().equals(other.origin().address());
    }
}
