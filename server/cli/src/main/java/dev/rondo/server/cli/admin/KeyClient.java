package dev.rondo.server.cli.admin;

import dev.rondo.server.net.RespClient;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Sends requests for keys to the node that serves them, in any form. Bulk strings come as bytes. For one thread. */
final class KeyClient implements AutoCloseable {
    /** Requests for one slot. They come again if one of them is refused, so they must leave no MULTI open. */
    @FunctionalInterface
    interface Step<T extends @Nullable Object> {
        T run(RespClient node) throws IOException;
    }

    private static final Pattern MOVED = Pattern.compile("MOVED \\d+ (\\S+)");
    private static final Pattern TEMPORARY = Pattern.compile("(TRYAGAIN|CLUSTERDOWN) .*");
    private static final int MAX_ATTEMPTS = 200;
    private static final long PAUSE_MS = 50;

    private final Session session;
    private final RespClient named;
    private final Map<String, RespClient> others = new HashMap<>(); // by address
    private RespClient current;
    private String database = "0";

    KeyClient(Session session) throws IOException {
        this.session = session;
        this.named = session.connectAsClient();
        this.current = named;
        named.useBinaryElements();
    }

    /** Selects a database. Returns false if there is none with this number. */
    boolean select(int number) throws IOException {
        String text = Integer.toString(number);
        try {
            named.command("SELECT", text);
        } catch (RespClient.ReplyException e) {
            if ("ERR DB index is out of range".equals(e.getMessage())) {
                return false;
            }
            throw e;
        }
        for (RespClient other : others.values()) {
            other.command("SELECT", text);
        }
        database = text;
        return true;
    }

    /**
     * Runs a step. Follows redirections, and waits for about 10 s while no node serves the slot.
     *
     * @throws IOException after that time, for any other error reply, or if a connection fails
     */
    <T extends @Nullable Object> T run(Step<T> step) throws IOException, InterruptedException {
        for (int attempt = 1; ; attempt++) {
            try {
                return step.run(current);
            } catch (RespClient.ReplyException e) {
                String error = String.valueOf(e.getMessage());
                Matcher moved = MOVED.matcher(error);
                boolean isMoved = moved.matches();
                if (attempt == MAX_ATTEMPTS
                        || !isMoved && !TEMPORARY.matcher(error).matches()) {
                    throw e;
                }
                if (isMoved) {
                    current = connectionTo(moved.group(1));
                }
                if (!isMoved || attempt > 1) { // the nodes don't agree yet
                    TimeUnit.MILLISECONDS.sleep(PAUSE_MS);
                }
            }
        }
    }

    private RespClient connectionTo(String address) throws IOException {
        RespClient node = others.get(address);
        if (node == null) {
            node = session.connectRedirected(address);
            others.put(address, node);
            node.useBinaryElements();
            node.command("SELECT", database);
        }
        return node;
    }

    @Override
    public void close() {
        others.values().forEach(RespClient::close);
        named.close();
    }
}
