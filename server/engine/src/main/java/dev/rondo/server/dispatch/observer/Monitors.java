package dev.rondo.server.dispatch.observer;

import dev.rondo.runtime.Guard;
import dev.rondo.server.client.Client;
import dev.rondo.server.resp.Ascii;
import dev.rondo.server.resp.OneLine;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Clients in MONITOR mode, which see every command that this node runs. Thread-safe. It never blocks, because lines
 * wait in the output of the connections, up to their output limits.
 */
public final class Monitors {
    private static final Logger log = LoggerFactory.getLogger(Monitors.class);
    private static final long MICROS_PER_S = 1_000_000;
    /** How each byte is shown between quotes, as by Redis's sdscatrepr. */
    private static final byte[][] FORMS = forms();

    private final List<Client> clients = new CopyOnWriteArrayList<>();
    private volatile boolean present;

    /** Whether any client monitors. If none does, this check is the only cost for a command. */
    boolean isPresent() {
        return present;
    }

    /** Shows the client every command from now on. */
    public synchronized void add(Client client) {
        client.subscriptions().beginMonitoring(() -> remove(client));
        clients.add(client);
        present = true;
    }

    private synchronized void remove(Client client) {
        clients.remove(client);
        present = !clients.isEmpty();
    }

    /**
     * Shows a command to all monitoring clients.
     *
     * @param origin address of the client that sent the command, or "lua"
     */
    void show(long micros, int database, String origin, byte[][] arguments) {
        // The leading 1 of the sum keeps the zeros of the fraction.
        String fraction = Long.toString(MICROS_PER_S + micros % MICROS_PER_S).substring(1);
        String source = " [" + database + " " + OneLine.withBlanks(origin) + "]";
        byte[] head = Ascii.bytes("+" + micros / MICROS_PER_S + "." + fraction + source);
        long lineBytes = head.length + 2L;
        for (byte[] argument : arguments) {
            lineBytes += 1 + quotedBytes(argument);
        }
        byte[] line = Arrays.copyOf(head, Math.toIntExact(lineBytes));
        int at = head.length;
        for (byte[] argument : arguments) {
            line[at] = ' ';
            at = quote(argument, line, at + 1);
        }
        line[at] = '\r';
        line[at + 1] = '\n';
        for (Client client : clients) {
            client.connection().push(line, client.subscriptions()::isMonitor);
        }
    }

    /** Closes the connections of all monitoring clients, because they have missed a command. */
    void disconnectAll(Throwable cause) {
        Guard.tell(log, "Closing the clients of MONITOR: a command can't be shown", cause);
        for (Client client : clients) {
            client.connection().close();
        }
    }

    private static long quotedBytes(byte[] text) {
        long bytes = 2;
        for (byte b : text) {
            bytes += FORMS[b & 0xff].length;
        }
        return bytes;
    }

    /** Writes the text in quotes at {@code offset}, and returns the offset behind it. */
    private static int quote(byte[] text, byte[] line, int offset) {
        int at = offset;
        line[at++] = '"';
        for (byte b : text) {
            for (byte part : FORMS[b & 0xff]) {
                line[at++] = part;
            }
        }
        line[at++] = '"';
        return at;
    }

    private static byte[][] forms() {
        byte[][] forms = new byte[256][];
        for (char c = 0; c < forms.length; c++) {
            forms[c] = Ascii.bytes(Ascii.escaped(c));
        }
        return forms;
    }
}
