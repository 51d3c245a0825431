package dev.rondo.server.cli.admin;

import dev.rondo.server.bootstrap.AllTypes;
import dev.rondo.server.datatype.QuarantinedValue;
import dev.rondo.server.net.RespClient;
import dev.rondo.server.rdb.DumpPayload;
import dev.rondo.server.rdb.RdbFormatException;
import dev.rondo.server.resp.Ascii;
import java.io.IOException;
import java.io.PrintStream;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParseResult;

/** {@code rondo admin quarantine}. It reads and changes keys as any client does, so the user's rules for keys apply. */
final class QuarantineAction {
    private static final String RELEASE = "--release";
    private static final Pattern DATABASE = Pattern.compile("^db(\\d+):", Pattern.MULTILINE);
    /** In a line of CLUSTER NODES. */
    private static final int FIELDS_BEFORE_SLOTS = 8;

    /** A change of the primary breaks a WATCH too. */
    private static final int RELEASE_ATTEMPTS = 3;

    private final PrintStream out;
    private final boolean releases;
    private long keys;
    private long failures;

    private QuarantineAction(PrintStream out, boolean releases) {

        this.out = out;
        this.releases = releases;
    }

    static Action action() {
        return Action.of(
                        "quarantine",
                        "Lists the quarantined keys, with the writes that they lack.",
                        QuarantineAction::run)
                .with(OptionSpec.builder(RELEASE)
                        .type(String.class)
                        .paramLabel("PATTERN")
                        .description("gives the keys that match their last known values, without those writes"));
    }

    private static void run(Session session, ParseResult options) throws IOException {
        QuarantineAction action = new QuarantineAction(session.out(), options.hasMatchedOption(RELEASE));
        String pattern = options.matchedOptionValue(RELEASE, "*");
        try (RespClient server = session.connectAsClient()) {
            if (String.valueOf(server.command("INFO", "cluster")).contains("cluster_enabled:1")) {
                for (String address : primariesOf(server)) {
                    try (RespClient node = session.connect(address)) { // it leaves out its former slots
                        action.scan(node, pattern);
                    }
                }
            } else {
                action.scan(server, pattern);
            }
        }
        session.out()
                .println(
                        (action.releases ? "Released keys: " : "Quarantined keys: ") + (action.keys - action.failures));
        if (action.failures > 0) {
            throw new IOException("some keys were not released; delete them, or restore them from a backup");
        }
    }

    /** The addresses of the nodes of a sharded cluster that serve slots. */
    private static List<String> primariesOf(RespClient node) throws IOException {
        return String.valueOf(node.command("CLUSTER", "NODES"))
                .lines()
                .map(line -> line.split(" "))
                .filter(fields -> fields.length > FIELDS_BEFORE_SLOTS)
                .map(fields -> fields[1].substring(0, fields[1].indexOf('@')))
                .toList();
    }

    private void scan(RespClient server, String pattern) throws IOException {
        Matcher databases = DATABASE.matcher(String.valueOf(server.command("INFO", "keyspace")));
        server.useBinaryElements();
        while (databases.find()) {
            scan(server, databases.group(1), pattern);
        }
    }

    private void scan(RespClient server, String database, String pattern) throws IOException {
        server.command("SELECT", database);
        String type = QuarantinedValue.TYPE.redisName();
        String cursor = "0";
        do {
            List<Object> page =
                    Replies.list(server.command("SCAN", cursor, "MATCH", pattern, "TYPE", type, "COUNT", "1000"));
            cursor = Ascii.string((byte[]) page.get(0));
            for (Object key : Replies.list(page.get(1))) {
                visit(server, database, (byte[]) key);
            }
        } while (!cursor.equals("0"));
    }

    private void visit(RespClient server, String database, byte[] key) throws IOException {
        QuarantinedValue value = watch(server, key);
        if (value != null) {
            keys++;
            out.println(quoted(key) + " in database " + database + ": " + Ascii.quoted(Ascii.bytes(value.reason())));
            print(value);
            String failure = releases ? release(server, key, value) : null;
            if (failure != null) {
                failures++;
                out.println("  not released: " + failure);
            }
        }
        server.command("UNWATCH");
    }

    /** Watches a key and reads it. Returns null if a client has ended the quarantine since the scan. */
    private static @Nullable QuarantinedValue watch(RespClient server, byte[] key) throws IOException {
        server.await(server.send(Ascii.bytes("WATCH"), key));
        try {
            return server.await(server.send(Ascii.bytes("DUMP"), key)) instanceof byte[] payload
                            && DumpPayload.parse(payload, AllTypes.TYPES) instanceof QuarantinedValue value
                    ? value
                    : null;
        } catch (RdbFormatException e) {
            throw new IOException("the key " + quoted(key) + " can't be read: " + e.getMessage(), e);
        }
    }

    private void print(QuarantinedValue value) {
        int bytes = value.last().payload().length;
        out.println(
                "  last value: " + (bytes > 0 ? bytes + " bytes" : value.last().existed() ? "not kept" : "none"));
        for (byte[][] effect : value.firstSkipped()) {
            out.println("  lacks: "
                    + Stream.of(effect).map(QuarantineAction::quoted).collect(Collectors.joining(" ")));
        }
        if (value.skipped() > value.firstSkipped().size()) {
            out.println("  lacks " + (value.skipped() - value.firstSkipped().size()) + " writes that were not kept");
        }
    }

    private static String quoted(byte[] text) {
        return Ascii.quoted(text, Integer.MAX_VALUE);
    }

    /** Returns why the key stays as it is; null if it is released. */
    private static @Nullable String release(RespClient server, byte[] key, QuarantinedValue watched)
            throws IOException {
        QuarantinedValue value = watched;
        for (int i = 0; value != null && i < RELEASE_ATTEMPTS; i++) {
            if (value.last().existed() && value.last().payload().length == 0) {
                return "its last value was not kept";
            }
            Object replies = restore(server, key, value.last());
            if (replies != null) {
                return Replies.list(replies).get(0) instanceof String reply && !reply.equals("OK") ? reply : null;
            }
            value = watch(server, key);
        }
        return value == null ? "a client has just changed it" : "it or its primary keeps changing";
    }

    /** Gives a watched key its last state. Returns the reply of EXEC, which is null if the watch is broken. */
    private static @Nullable Object restore(RespClient server, byte[] key, QuarantinedValue.LastState last)
            throws IOException {
        byte[] expiry = Ascii.decimal(Math.max(0, last.expireAtMs()));
        server.command("MULTI");
        server.await(
                last.existed()
                        ? server.send(
                                Ascii.bytes("RESTORE"),
                                key,
                                expiry,
                                last.payload(),
                                Ascii.bytes("REPLACE"),
                                Ascii.bytes("ABSTTL"))
                        : server.send(Ascii.bytes("DEL"), key));
        return server.command("EXEC");
    }
}
