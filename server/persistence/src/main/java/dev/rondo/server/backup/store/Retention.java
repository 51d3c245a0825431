package dev.rondo.server.backup.store;

import java.io.IOException;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.format.ResolverStyle;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Names backups, and deletes the scheduled ones that are no longer needed. Touches nothing else in a store. */
public final class Retention {
    private static final Logger log = LoggerFactory.getLogger(Retention.class);
    private static final String SCHEDULED = "scheduled-";
    private static final Pattern SCHEDULED_FOLDER = Pattern.compile(SCHEDULED + "\\d{8}T\\d{6}\\.\\d{3}Z/");
    private static final DateTimeFormatter TIME = DateTimeFormatter.ofPattern("uuuuMMdd'T'HHmmss.SSS'Z'", Locale.ROOT)
            .withResolverStyle(ResolverStyle.STRICT)
            .withZone(ZoneOffset.UTC);
    /** Until then, another node may still write to a folder without a manifest. */
    private static final Duration ABANDONED_AFTER = Duration.ofDays(1);

    /** A complete backup, with the time in its name. It keeps no manifest, because those can be large. */
    private record Scheduled(String folder, Instant time, boolean isEmpty) {}

    private Retention() {}

    /** The name of a backup that stays until somebody deletes it. */
    public static String manualName(Instant time) {
        return TIME.format(time);
    }

    public static String scheduledName(Instant time) {
        return SCHEDULED + TIME.format(time);
    }

    private static boolean isScheduled(String folder) {
        return SCHEDULED_FOLDER.matcher(folder).matches();
    }

    /** The time of the newest complete scheduled backup that is not dated after {@code now}. */
    public static Optional<Instant> newest(BackupStore store, Instant now) throws IOException {
        return scheduledUntil(store, now).stream().map(Scheduled::time).max(Comparator.naturalOrder());
    }

    /** The oldest comes first. Later dates are from a wrong clock or forged, and must not displace any backup. */
    private static List<Scheduled> scheduledUntil(BackupStore store, Instant last) throws IOException {
        List<Scheduled> found = new ArrayList<>();
        for (String folder :
                store.list("").stream().filter(Retention::isScheduled).toList()) {
            try {
                Instant time = TIME.parse(folder.substring(SCHEDULED.length(), folder.length() - 1), Instant::from);
                if (time.isAfter(last)) {
                    log.warn("The backup {} is dated in the future, and is ignored", store.locate(folder));
                } else {
                    long keys = StoredBackup.open(store, folder).manifest().keys();
                    found.add(new Scheduled(folder, time, keys == 0));
                }
            } catch (IOException | DateTimeException e) {
                log.debug("The folder {} is ignored: {}", folder, e.getMessage());
            }
        }
        return found;
    }

    /**
     * Keeps the newest {@code keep} scheduled backups. Those without keys are counted apart. Otherwise, a cluster that
     * has lost its data would go on to delete the backups too.
     *
     * @param newest the time in the name of the backup that was just taken. This one always stays
     */
    public static void apply(BackupStore store, int keep, Instant newest) throws IOException {
        Map<Boolean, List<Scheduled>> byEmptiness =
                scheduledUntil(store, newest).stream().collect(Collectors.partitioningBy(Scheduled::isEmpty));
        for (List<Scheduled> backups : byEmptiness.values()) {
            for (Scheduled old : backups.subList(0, Math.max(0, backups.size() - keep))) {
                delete(store, old.folder());
            }
        }
        String abandoned = scheduledName(newest.minus(ABANDONED_AFTER));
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
            if (StoredBackup.isOwnFile(file)) {
                store.delete(folder + file);
            }
        }
        store.delete(folder);
    }
}
