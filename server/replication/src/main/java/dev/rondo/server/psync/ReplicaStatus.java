package dev.rondo.server.psync;

/** A replica, as ROLE and INFO of its primary show it. */
public record ReplicaStatus(String host, int port, boolean isOnline, long offset, long lagSeconds) {
    ReplicaStatus movedBy(long distance) {
        return new ReplicaStatus(host, port, isOnline, Math.max(0, offset + distance), lagSeconds);
    }

    String infoText() {
        return "ip=" + host + ",port=" + port + ",state=" + (isOnline ? "online" : "send_bulk") + ",offset=" + offset
                + ",lag=" + lagSeconds;
    }
}
