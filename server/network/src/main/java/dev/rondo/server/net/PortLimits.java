package dev.rondo.server.net;

/**
 * Counts the clients of each port, so that the clients of one port can't lock out those of another. Thread-safe.
 *
 * <ul>
 *   <li>Each port takes up to {@code maxclients}, and a few more from loopback.
 *   <li>All ports share the sockets that the limit of open files allows. The side ports together get at most half of
 *       them, and each always gets a few.
 * </ul>
 */
final class PortLimits {
    /** The connections beyond a limit, with which an operator can still look at a full node. */
    static final int LOOPBACK_RESERVE = 4;
    /** These sockets of a side port come from the files that a node keeps for itself. */
    static final int OWN_SOCKETS = 16;

    /** The main port, or a side port such as {@code sentinel-port}. */
    static final class Port {
        private final boolean isMain;
        private int clients;
        private int sockets; // a client that another node relays has none

        Port(boolean isMain) {
            this.isMain = isMain;
        }
    }

    private int maxSockets = Integer.MAX_VALUE;
    private int mainSockets;
    private int sideSockets; // without their own ones

    synchronized void maxSockets(int most) {
        maxSockets = most;
    }

    /** Counts a client until {@link #release}. Returns false if there is no room for it. */
    synchronized boolean tryAdmit(Port port, int maxClients, boolean hasSocket, boolean isLoopback) {
        boolean hasRoom = hasRoom(port, maxClients, hasSocket, isLoopback ? LOOPBACK_RESERVE : 0);
        if (hasRoom) {
            count(port, hasSocket, 1);
        }
        return hasRoom;
    }

    synchronized void release(Port port, boolean hasSocket) {
        count(port, hasSocket, -1);
    }

    /** Whether a client from another machine would be refused. */
    synchronized boolean isFull(Port port, int maxClients) {
        return !hasRoom(port, maxClients, true, 0);
    }

    private boolean hasRoom(Port port, int maxClients, boolean hasSocket, int reserve) {
        if (port.clients - reserve >= maxClients) {
            return false;
        }
        if (!hasSocket || !port.isMain && port.sockets < OWN_SOCKETS) {
            return true;
        }
        return mainSockets + sideSockets - reserve < maxSockets
                && (port.isMain || sideSockets - reserve < maxSockets / 2);
    }

    private void count(Port port, boolean hasSocket, int change) {
        port.clients += change;
        if (hasSocket && port.isMain) {
            mainSockets += change;
        } else if (hasSocket) {
            sideSockets -= Math.max(0, port.sockets - OWN_SOCKETS);
            port.sockets += change;
            sideSockets += Math.max(0, port.sockets - OWN_SOCKETS);
        }
    }
}
