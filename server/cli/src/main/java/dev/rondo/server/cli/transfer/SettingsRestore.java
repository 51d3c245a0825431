package dev.rondo.server.cli.transfer;

import dev.rondo.server.backup.BackupSourceStatus;
import dev.rondo.server.backup.SettingsFile;
import dev.rondo.server.config.Config;
import dev.rondo.server.config.Directive;
import dev.rondo.server.resp.OneLine;
import java.io.IOException;
import java.io.PrintStream;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.exceptions.JedisDataException;

/**
 * Gives a target the settings of a backup. Most apply before the keys, because they decide how keys are stored. Those
 * that could break the connections of the restore apply after the keys. For one thread.
 */
final class SettingsRestore implements RestoreStep {
    /** The backup's values could make a target of another size refuse all writes, or run out of memory. */
    private static final List<Directive<?>> OF_SIZE_AND_MODE =
            List.of(Config.COMMIT_MODE, Config.COMMIT_WITHOUT_REPLICAS, Config.REPLICAS, Config.MIN_REPLICAS_TO_WRITE);
    /** The keys are written with the higher one of the two values. */
    private static final List<Directive<?>> LIMITS =
            List.of(Config.MAX_BULK_BYTES, Config.MAX_QUERY_BYTES, Config.COMMIT_TIMEOUT_MS);

    private static final List<Directive<?>> DISCONNECTING = List.of(Config.TIMEOUT, Config.OUTPUT_LIMITS);

    // Equal values are sent too. So a second attempt confirms a change that the first one left unconfirmed.
    private final Map<String, String> early = new LinkedHashMap<>();
    private final Map<String, String> late = new LinkedHashMap<>();
    private final List<String> notes = new ArrayList<>();

    /** Compares the settings of a backup with those of the target. Changes nothing. */
    SettingsRestore(byte[] file, Jedis target, BackupSourceStatus status) throws IOException {
        Map<String, String> present = target.configGet("*");
        for (Map.Entry<Directive<?>, String> each : SettingsFile.decode(file).entrySet()) {
            String old = present.get(each.getKey().name());
            if (old == null) {
                throw new IOException(
                        "the target has no setting " + each.getKey().name());
            }
            plan(each.getKey(), old, each.getValue(), status);
        }
        checkPermission(target);
    }

    /** A node checks the permission first, and then refuses this request because it names no directive. */
    private static void checkPermission(Jedis target) {
        try {
            target.configSet("", "");
        } catch (JedisDataException e) {
            if (!String.valueOf(e.getMessage()).startsWith("ERR Unknown option")) {
                throw e;
            }
        }
    }

    private void plan(Directive<?> directive, String old, String saved, BackupSourceStatus status) {
        String name = directive.name();
        String reason = reasonToKeep(directive, saved, status);
        if (reason == null) {
            boolean isLate = DISCONNECTING.contains(directive)
                    || LIMITS.contains(directive) && Long.parseLong(saved) < Long.parseLong(old);
            (isLate ? late : early).put(name, saved);
        }
        if (!saved.equals(old)) {
            notes.add(
                    reason == null
                            ? "  %s will be \"%s\"; it was \"%s\".".formatted(name, saved, old)
                            : "  %s stays \"%s\", not \"%s\": %s.".formatted(name, old, saved, reason));
        }
    }

    /** Why the target keeps its own value; null if it gets that of the backup. */
    private static @Nullable String reasonToKeep(Directive<?> directive, String saved, BackupSourceStatus status) {
        if (OF_SIZE_AND_MODE.contains(directive)) {
            return "it depends on the size and form of the target";
        }
        if (directive == Config.IMPORT_MODE || directive == Config.TLS_REPLICATION) {
            return "it belongs to a copy from another server";
        }
        if (directive == Config.CROSS_SLOT_TRANSACTIONS) {
            if (!status.needsCommonCut()) {
                return "only a sharded cluster in mode raft has it";
            }
            return saved.equals("yes") ? null : "the clients of a server without shards may need it";
        }
        return null;
    }

    /** Lists the differences first: after a failure, a second attempt could not tell the old values. */
    @Override
    public void beforeKeys(Jedis target, PrintStream out) {
        if (!notes.isEmpty()) {
            out.println("These settings differ in the backup:");
            notes.forEach(note -> out.println(OneLine.escaped(note)));
        }
        set(target, early);
    }

    @Override
    public void afterKeys(Jedis target) {
        set(target, late);
    }

    /** One CONFIG SET changes all of its directives or none. */
    private static void set(Jedis target, Map<String, String> settings) {
        if (!settings.isEmpty()) {
            target.configSet(settings);
        }
    }

    @Override
    public void report(PrintStream out) {
        out.println((early.size() + late.size()) + " settings were restored.");
    }
}
