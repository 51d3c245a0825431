package dev.rondo.server.cli.admin;

import dev.rondo.server.bootstrap.AllTypes;
import dev.rondo.server.datatype.QuarantinedValue;
import dev.rondo.server.net.RespClient;
import dev.rondo.server.rdb.DumpPayload;
import dev.rondo.server.rdb.RdbFormatException;
import dev.rondo.server.resp.Ascii;
import java.io.IOException;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParseResult;

/** {@code rondo admin quarantine}. It reads and changes keys as any client does, so the user's rules for keys apply. */
final class QuarantineAction {
    private static final String RELEASE = "--release";
    /** A change of the primary breaks a WATCH too. */
    private static final int RELEASE_ATTEMPTS = 3;

    private final KeyClient client;
    private final Output out;
    private final boolean releases;
    private long keys;
    private long failures;

    private QuarantineAction(KeyClient client, Output out, boolean releases) {
        this.client = client;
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

    private static void run(Session session, ParseResult options) throws IOException, InterruptedException {
        try (KeyClient client = new KeyClient(session)) {
            QuarantineAction action = new QuarantineAction(client, session.out(), options.hasMatchedOption(RELEASE));
            action.scanDatabases(options.matchedOptionValue(RELEASE, "*"));
            action.finish();
        }
    }

    private void finish() throws IOException {
        out.println((releases ? "Released keys: " : "Quarantined keys: ") + (keys - failures));
        if (failures > 0) {
            throw new IOException("some keys were not released; delete them, or restore them from a backup");
        }
    }

    /** Asks twice for the databases, since the only keys of one may move while the nodes are asked. */
    private void scanDatabases(String pattern) throws IOException, InterruptedException {
        String command = client.isSharded() ? "CLUSTERSCAN" : "SCAN"; // SCAN would miss the slots that move meanwhile
        Set<Integer> scanned = new HashSet<>();
        for (int round = 0; round < 2; round++) {
            for (int database : client.usedDatabases()) {
                if (scanned.add(database)) {
                    client.select(database);
                    scan(command, database, pattern);
                }
            }
        }
    }

    private void scan(String command, int database, String pattern) throws IOException, InterruptedException {
        String type = QuarantinedValue.TYPE.redisName();
        Set<String> seen = new HashSet<>(); // a scan can return a key twice
        String cursor = "0";
        do {
            String[] request = {command, cursor, "MATCH", pattern, "TYPE", type, "COUNT", "1000"};
            List<Object> page = client.run(node -> Replies.list(node.command(request)));
            cursor = Ascii.string((byte[]) page.get(0));
            for (Object key : Replies.list(page.get(1))) {
                if (seen.add(Ascii.string((byte[]) key))) {
                    visit(database, (byte[]) key);
                }
            }
        } while (!cursor.equals("0"));
    }

    private void visit(int database, byte[] key) throws IOException, InterruptedException {
        QuarantinedValue value =
                client.run(node -> Optional.ofNullable(read(node, key))).orElse(null);
        if (value != null) {
            keys++;
            out.println(quoted(key) + " in database " + database + ": " + Ascii.quoted(Ascii.bytes(value.reason())));
            print(value);
            if (releases) {
                client.run(node -> Optional.ofNullable(release(node, key))).ifPresent(failure -> {
                    failures++;
                    out.println("  not released: " + failure);
                });
            }
        }
    }

    /** Returns null if a client has ended the quarantine since the scan. */
    private static @Nullable QuarantinedValue read(RespClient server, byte[] key) throws IOException {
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
    private static @Nullable String release(RespClient server, byte[] key) throws IOException {
        for (int i = 0; i < RELEASE_ATTEMPTS; i++) {
            server.command("UNWATCH");
            server.await(server.send(Ascii.bytes("WATCH"), key));
            QuarantinedValue value = read(server, key);
            if (value == null) {
                return "a client has just changed it";
            }
            if (value.last().existed() && value.last().payload().length == 0) {
                return "its last value was not kept";
            }
            Object replies = restore(server, key, value.last());
            if (replies != null) {
                return Replies.list(replies).get(0) instanceof String reply && !reply.equals("OK") ? reply : null;
            }
        }
        return "it or its primary keeps changing";
    }

    /** Gives a watched key its last state. Returns the reply of EXEC, which is null if the watch is broken. */
    private static @Nullable Object restore(RespClient server, byte[] key, QuarantinedValue.LastState last)
            throws IOException {
        byte[] expiry = Ascii.decimal(Math.max(0, last.expireAtMs()));
        byte[][] write = last.existed()
                ? new byte[][] {
                    Ascii.bytes("RESTORE"), key, expiry, last.payload(), Ascii.bytes("REPLACE"), Ascii.bytes("ABSTTL")
                }
                : new byte[][] {Ascii.bytes("DEL"), key};
        server.command("MULTI");
        try {
            server.await(server.send(write));
        } catch (RespClient.ReplyException e) {
            server.command("DISCARD");
            throw e;
        }
        return server.command("EXEC");
    }
}
