package dev.rondo.server.client.session;

/** The waits that have no timeout on this node, and that CLIENT UNBLOCK can't end. */
public enum ExternalWait implements Blocked {
    /** A pause, such as CLIENT PAUSE, holds the request back. */
    PAUSE,
    /** A gateway has sent the command to another node, where it blocks. */
    OTHER_NODE;

    @Override
    public boolean isOver() {
        return false;
    }

    @Override
    public boolean hasTimeout() {
        return false;
    }

    @Override
    public boolean unblock(boolean withError) {
        return false;
    }
}
