package dev.rondo.server.cli.admin;

import static java.util.Objects.requireNonNull;

import dev.rondo.server.net.RespClient;
import dev.rondo.server.resp.Ascii;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Sends requests for keys to the node that serves them, in any form. Bulk strings come as bytes. For one thread. */
final class KeyClient implements AutoCloseable {
    /** Requests for one slot. They come again if one of them is refused, so they must leave no MULTI open. */
    @FunctionalInterface
    interface Step<T> {
        T run(RespClient node) throws IOException;
    }

    private static final Pattern MOVED = Pattern.compile("MOVED \\d+ (\\S+)");
    private static final Pattern TEMPORARY = Pattern.compile("(TRYAGAIN|CLUSTERDOWN) .*");
    private static final Pattern DATABASE = Pattern.compile("^db(\\d+):", Pattern.MULTILINE);
    /** In a line of CLUSTER NODES. */
    private static final int FIELDS_BEFORE_SLOTS = 8;

    private static final int MAX_ATTEMPTS = 200;
    private static final long PAUSE_MS = 50;

    private final Session session;
    private final RespClient named;
    private final Map<String, RespClient> others = new HashMap<>(); // by address
    private RespClient current;
    private @Nullable String database; // null until one is selected

    KeyClient(Session session) throws IOException {
        this.session = session;
        this.named = session.connectAsClient();
        this.current = named;
        named.useBinaryElements();
    }

    boolean isSharded() throws IOException {
        return text(named, "INFO", "cluster").contains("cluster_enabled:1");
    }

    /** The databases that have keys on any primary, in ascending order. */
    Set<Integer> usedDatabases() throws IOException {
        Set<Integer> used = new TreeSet<>();
        for (RespClient node : isSharded() ? primaries() : List.of(named)) {
            DATABASE.matcher(text(node, "INFO", "keyspace"))
                    .results()
                    .forEach(found -> used.add(Integer.valueOf(found.group(1))));
        }
        return used;
    }

    private List<RespClient> primaries() throws IOException {
        List<RespClient> primaries = new ArrayList<>();
        for (String line : text(named, "CLUSTER", "NODES").lines().toList()) {
            String[] fields = line.split(" ", -1);
            if (fields.length > FIELDS_BEFORE_SLOTS) {
                primaries.add(connectionTo(fields[1].substring(0, fields[1].indexOf('@'))));
            }
        }
        return primaries;
    }

    private static String text(RespClient node, String... request) throws IOException {
        return Ascii.string((byte[]) requireNonNull(node.command(request)));
    }

    /** Selects the database of all later steps. */
    void select(int number) throws IOException {
        String text = Integer.toString(number);
        named.command("SELECT", text);
        for (RespClient other : others.values()) {
            other.command("SELECT", text);
        }
        database = text;
    }

    /**
     * Runs a step. Follows redirections, and waits for about 10 s while no node serves the slot.
     *
     * @throws IOException after that time, for any other error reply, or if a connection fails
     */
    <T> T run(Step<T> step) throws IOException, InterruptedException {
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
            if (database != null) {
                node.command("SELECT", database);
            }
        }
        return node;
    }

    @Override
    public void close() {
        others.values().forEach(RespClient::close);
        named.close();
    }
}
