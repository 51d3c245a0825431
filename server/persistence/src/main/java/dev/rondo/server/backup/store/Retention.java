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

/**
 * Names backups, and deletes the scheduled ones of one cluster that are no longer needed. The name of a scheduled
 * backup ends with the id of its cluster, so an incomplete one has an owner too. Anything else in the store is neither
 * counted nor touched, also a scheduled backup without an id.
 */
public final class Retention {
    private static final Logger log = LoggerFactory.getLogger(Retention.class);
    private static final String SCHEDULED = "scheduled-";
    private static final DateTimeFormatter TIME = DateTimeFormatter.ofPattern("uuuuMMdd'T'HHmmss.SSS'Z'", Locale.ROOT)
            .withResolverStyle(ResolverStyle.STRICT)
            .withZone(ZoneOffset.UTC);
    /** Until then, another node may still write to a folder without a manifest. */
    private static final Duration ABANDONED_AFTER = Duration.ofDays(1);

    /** A complete backup, with the time in its name. It keeps no manifest, because those can be large. */
    private record Scheduled(String folder, Instant time, boolean isEmpty) {}

    private final BackupStore store;
    private final String clusterId;
    private final Pattern ownFolder;

    public Retention(BackupStore store, String clusterId) {
        this.store = store;
        this.clusterId = clusterId;
        this.ownFolder = Pattern.compile(SCHEDULED + "\\d{8}T\\d{6}\\.\\d{3}Z-" + Pattern.quote(clusterId) + "/");
    }

    /** The name of a backup that stays until somebody deletes it. */
    public static String manualName(Instant time) {
        return TIME.format(time);
    }

    public String scheduledName(Instant time) {
        return SCHEDULED + TIME.format(time) + "-" + clusterId;
    }

    private List<String> ownFolders() throws IOException {
        return store.list("").stream().filter(ownFolder.asMatchPredicate()).toList();
    }

    /** The time of the newest complete scheduled backup that is not dated after {@code now}. */
    public Optional<Instant> newest(Instant now) throws IOException {
        return scheduledUntil(now).stream().map(Scheduled::time).max(Comparator.naturalOrder());
    }

    /** The oldest comes first. Later dates are from a wrong clock or forged, and must not displace any backup. */
    private List<Scheduled> scheduledUntil(Instant last) throws IOException {
        List<Scheduled> found = new ArrayList<>();
        for (String folder : ownFolders()) {
            try {
                Instant time = TIME.parse(folder.substring(SCHEDULED.length(), folder.indexOf('Z') + 1), Instant::from);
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
    public void apply(int keep, Instant newest) throws IOException {
        Map<Boolean, List<Scheduled>> byEmptiness =
                scheduledUntil(newest).stream().collect(Collectors.partitioningBy(Scheduled::isEmpty));
        for (List<Scheduled> backups : byEmptiness.values()) {
            for (Scheduled old : backups.subList(0, Math.max(0, backups.size() - keep))) {
                delete(old.folder());
            }
        }
        String abandoned = scheduledName(newest.minus(ABANDONED_AFTER));
        for (String folder : ownFolders()) {
            if (folder.compareTo(abandoned) < 0 && !store.list(folder).contains(BackupManifest.FILE)) {
                delete(folder);
            }
        }
    }

    /** Deletes the manifest first, so that the rest never looks like a backup. */
    private void delete(String folder) throws IOException {
        store.delete(folder + BackupManifest.FILE);
        for (String file : store.list(folder)) {
            if (StoredBackup.isOwnFile(file)) {
                store.delete(folder + file);
            }
        }
        store.delete(folder);
    }
}
