package dev.rondo.server.backup.store;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Names backups, and deletes the scheduled ones that are no longer needed. Touches nothing else in a store. */
public final class Retention {
    private static final String SCHEDULED = "scheduled-";
    private static final Pattern SCHEDULED_FOLDER = Pattern.compile(SCHEDULED + "\\d{8}T\\d{6}\\.\\d{3}Z/");
    private static final DateTimeFormatter TIME =
            DateTimeFormatter.ofPattern("uuuuMMdd'T'HHmmss.SSS'Z'", Locale.ROOT).withZone(ZoneOffset.UTC);
    /** Until then, another node may still write to a folder without a manifest. */
    private static final Duration ABANDONED_AFTER = Duration.ofDays(1);

    private Retention() {}

    /** The name of a backup that stays until somebody deletes it. */
    public static String manualName(Instant time) {
        return TIME.format(time);
    }

    public static String scheduledName(Instant time) {
        return SCHEDULED + TIME.format(time);
    }

    public static boolean isScheduled(String folder) {
        return SCHEDULED_FOLDER.matcher(folder).matches();
    }

    /**
     * Keeps the newest {@code keep} scheduled backups. Those without keys are counted apart. Otherwise, a cluster that
     * has lost its data would go on to delete the backups too.
     */
    public static void apply(BackupStore store, int keep, Instant now) throws IOException {
        Map<Boolean, List<StoredBackup>> byEmptiness = StoredBackup.list(store, problem -> {}).stream()
                .filter(each -> isScheduled(each.folder()))
                .collect(Collectors.partitioningBy(each -> each.manifest().keys() == 0));
        for (List<StoredBackup> backups : byEmptiness.values()) {
            for (StoredBackup old : backups.subList(0, Math.max(0, backups.size() - keep))) {
                delete(store, old.folder());
            }
        }
        String abandoned = scheduledName(now.minus(ABANDONED_AFTER));
        for (String folder : store.list("")) {
            if (isScheduled(folder)
                    && folder.compareTo(abandoned) < 0
                    && !store.list(folder).contains(BackupManifest.FILE)) {
                delete(store, folder);
            }
        }
    }

    /** Deletes the manifest first, so that the rest never looks like a backup. */
    private static void delete(BackupStore store, String folder) throws IOException {
        store.delete(folder + BackupManifest.FILE);
        for (String file : store.list(folder)) {
            if (file.matches("(part-\\d+\\.rdb|manifest)(\\.\\d+\\.tmp)?")) {
                store.delete(folder + file);
            }
        }
        store.delete(folder);
    }
}
