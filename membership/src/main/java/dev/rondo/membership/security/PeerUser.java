package dev.rondo.membership.security;

/** The system user at the other end of a connection, compared with that of this process. */
public enum PeerUser {
    SAME,

    /** Another user, or another machine. */
    OTHER,

    /** Nobody has asked, or the kernel shows no owner because the peer has closed its socket. */
    UNKNOWN
}
