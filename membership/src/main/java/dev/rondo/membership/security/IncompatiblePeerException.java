package dev.rondo.membership.security;

import java.io.IOException;

/**
 * A peer has another protocol version, cluster name, secret or system user. The message continues a sentence that
 * starts with the peer, as in "the node at 10.0.0.2:16379 has another cluster secret than this one; ...".
 */
public final class IncompatiblePeerException extends IOException {
    private static final long serialVersionUID = 1;

    IncompatiblePeerException(String difference) {
        super(difference);
    }
}
