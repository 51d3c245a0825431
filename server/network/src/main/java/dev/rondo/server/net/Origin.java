package dev.rondo.server.net;

import java.util.List;

/** The socket of a client at the node that relays it. These facts replace those of the link between the nodes. */
public interface Origin {
    /** The client's end, as {@code ip:port}. */
    String remoteAddress();

    /** The address that the client has connected to, as {@code ip:port}. */
    String localAddress();

    boolean isLoopback();

    boolean usesTls();

    /** See {@link Connection#certificateNames}. */
    default List<String> certificateNames() {
        return List.of();
    }
}
