package dev.rondo.server.client;

import dev.rondo.server.client.session.Transaction;
import dev.rondo.server.command.CommandSpec;
import dev.rondo.server.net.Connection;

/** Formats a client as a line of CLIENT LIST. */
public final class ClientLine {
    private static final int MAX_NAME_BYTES = 1024;

    private ClientLine() {}

    /**
     * Writes the fields of Redis 8.8 in the same order. Reply buffers count as 0, because Rondo shares them between
     * clients. As in Redis, {@code events} contains "r" even for a blocked client.
     */
    public static String of(Client client, long nowMs) {
        return of(client, client.connection().remoteAddress(), shown(client.name()), nowMs);
    }

    /** The line for a log of requests. On a gateway's link, it has the address and name of its client. */
    public static String ofOrigin(Client client, long nowMs) {
        return of(client, client.originAddress(), client.originName(), nowMs);
    }

    private static String of(Client client, String address, String name, long nowMs) {
        Connection connection = client.connection();
        Transaction transaction = client.transaction();
        CommandSpec last = client.lastCommand();
        Connection.Traffic traffic = connection.traffic();
        long outputBytes = connection.pendingOutputBytes();
        long inputBytes = connection.pendingInputBytes();
        return "id=" + client.id()
                + " addr=" + address
                + " laddr=" + connection.localAddress()
                + " fd=" + connection.fileDescriptor()
                + " name=" + name
                + " age=" + seconds(nowMs - client.connectedAtMs())
                + " idle=" + seconds(nowMs - client.lastRequestMs())
                + " flags=" + flags(client)
                + " db=" + client.database()
                + " sub=" + client.channels()
                + " psub=" + client.patterns()
                + " ssub=" + client.shardChannels()
                + " multi=" + client.queuedCommands()
                + " watch=" + transaction.watchCount()
                + " qbuf=" + inputBytes
                + " qbuf-free=0 argv-mem=0 multi-mem=" + transaction.bytes()
                + " rbs=0 rbp=0 obl=0 oll=" + connection.pendingOutputPieces()
                + " omem=" + outputBytes
                + " omem-shared=0 omem-unshared=" + outputBytes
                + " tot-mem=" + client.memoryBytes()
                + " events=" + (connection.isServed() ? "r" : "") + (outputBytes > 0 ? "w" : "")
                + " cmd=" + (last == null ? "NULL" : last.fullName())
                + " user=" + client.account().name()
                + " redir=" + redirect(client)
                + " resp=" + client.protocol()
                + " lib-name=" + shown(client.libraryName())
                + " lib-ver=" + shown(client.libraryVersion())
                + " io-thread=" + connection.loopIndex()
                + " tot-net-in=" + traffic.receivedBytes()
                + " tot-net-out=" + traffic.sentBytes()
                + " tot-cmds=" + traffic.requests()
                + " read-events=" + traffic.reads()
                + " avg-pipeline-len-sum=" + traffic.requests()
                + " avg-pipeline-len-cnt=" + traffic.batches();
    }

    /** Cuts a name that a client has chosen. Lists copy it, and logs keep it after the client has gone. */
    static String shown(String name) {
        return name.substring(0, Math.min(name.length(), MAX_NAME_BYTES));
    }

    private static long seconds(long ms) {
        return Math.max(0, ms / 1000);
    }

    private static long redirect(Client client) {
        ClientCache cache = client.cache();
        return cache == null ? -1 : cache.redirection();
    }

    /** The letters of the field "flags". */
    public static String flags(Client client) {
        StringBuilder flags = new StringBuilder();
        flag(flags, client.isMonitor(), 'O');
        flag(flags, client.isReplica(), 'S');
        flag(flags, client.isSubscribed(), 'P');
        flag(flags, client.isInTransaction(), 'x');
        flag(flags, client.isBlocked(), 'b');
        ClientCache cache = client.cache();
        flags.append(cache == null ? "" : cache.flags());
        flag(flags, client.transaction().isMarkedTouched(), 'd');
        flag(flags, client.connection().usesUnixSocket(), 'U');
        flag(flags, client.isReadOnly(), 'r');
        flag(flags, client.isNoEvict(), 'e');
        flag(flags, client.isNoTouch(), 'T');
        flag(flags, client.isImportSource(), 'I');
        return flags.isEmpty() ? "N" : flags.toString();
    }

    private static void flag(StringBuilder flags, boolean set, char letter) {
        if (set) {
            flags.append(letter);
        }
    }
}
