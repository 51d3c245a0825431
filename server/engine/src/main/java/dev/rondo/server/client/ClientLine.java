package dev.rondo.server.client;

import dev.rondo.server.client.session.Transaction;
import dev.rondo.server.command.CommandSpec;
import dev.rondo.server.net.Connection;
import dev.rondo.server.resp.OneLine;

/** Formats a client as a line of CLIENT LIST. */
public final class ClientLine {
    private static final int MAX_NAME_BYTES = 1024;

    private ClientLine() {}

    /**
     * Writes the fields of Redis 8.8 in the same order. Reply buffers count as 0, because Rondo shares them between
     * clients. As in Redis, {@code events} contains "r" even for a blocked client.
     */
    public static String of(Client client, long nowMs) {
        return of(
                client,
                client.connection().remoteAddress(),
                shown(client.names().name()),
                nowMs);
    }

    /** The line for a log of requests. On a gateway's link, it has the address and name of its client. */
    public static String ofOrigin(Client client, long nowMs) {
        return of(client, client.origin().address(), client.origin().name(), nowMs);
    }

    private static String of(Client client, String address, String name, long nowMs) {
        Connection connection = client.connection();
        Transaction transaction = client.transaction();
        CommandSpec last = client.request().lastCommand();
        Connection.Traffic traffic = connection.traffic();
        long outputBytes = connection.pendingOutputBytes();
        long inputBytes = connection.pendingInputBytes();
        return "id=" + client.id()
                + " addr=" + word(address)
                + " laddr=" + word(connection.localAddress())
                + " fd=" + connection.fileDescriptor()
                + " name=" + name
                + " age=" + seconds(nowMs - client.connectedAtMs())
                + " idle=" + seconds(nowMs - client.request().lastRequestMs())
                + " flags=" + flags(client)
                + " db=" + client.options().database()
                + " sub=" + client.subscriptions().channels()
                + " psub=" + client.subscriptions().patterns()
                + " ssub=" + client.subscriptions().shardChannels()
                + " multi=" + (transaction.isOpen() ? transaction.queue().size() : -1)
                + " watch=" + transaction.watchCount()
                + " qbuf=" + inputBytes
                + " qbuf-free=0 argv-mem=0 multi-mem=" + transaction.bytes()
                + " rbs=0 rbp=0 obl=0 oll=" + connection.pendingOutputPieces()
                + " omem=" + outputBytes
                + " omem-shared=0 omem-unshared=" + outputBytes
                + " tot-mem=" + client.memoryBytes()
                + " events=" + (connection.isServed() ? "r" : "") + (outputBytes > 0 ? "w" : "")
                + " cmd=" + (last == null ? "NULL" : last.fullName())
                + " user=" + word(client.login().account().name())
                + " redir=" + client.tracking().redirection()
                + " resp=" + client.options().protocol()
                + " lib-name=" + shown(client.names().libraryName())
                + " lib-ver=" + shown(client.names().libraryVersion())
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

    /** For the path of a Unix socket and the name of a user. The other names can have only graphic characters. */
    private static String word(String text) {
        return OneLine.field(text, " ");
    }

    private static long seconds(long ms) {
        return Math.max(0, ms / 1000);
    }

    /** The letters of the field "flags". */
    public static String flags(Client client) {
        StringBuilder flags = new StringBuilder();
        flag(flags, client.subscriptions().isMonitor(), 'O');
        flag(flags, client.isReplica(), 'S');
        flag(flags, client.subscriptions().isSubscribed(), 'P');
        flag(flags, client.isInTransaction(), 'x');
        flag(flags, client.blocking().isBlocked(), 'b');
        flags.append(client.tracking().flags());
        flag(flags, client.transaction().isMarkedTouched(), 'd');
        flag(flags, client.connection().usesUnixSocket(), 'U');
        flag(flags, client.options().isReadOnly(), 'r');
        flag(flags, client.options().isNoEvict(), 'e');
        flag(flags, client.options().isNoTouch(), 'T');
        flag(flags, client.options().isImportSource(), 'I');
        return flags.isEmpty() ? "N" : flags.toString();
    }

    private static void flag(StringBuilder flags, boolean set, char letter) {
        if (set) {
            flags.append(letter);
        }
    }
}
