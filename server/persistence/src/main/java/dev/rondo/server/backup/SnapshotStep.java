package dev.rondo.server.backup;

import dev.rondo.server.backup.store.Supplement;

/** The steps of {@code RONDO SNAPSHOT}, in their order. Each reply is one bulk string. */
public enum SnapshotStep {
    /** Returns a {@link BackupSourceStatus}. */
    STATUS,
    /** For a common cut: holds back new transactions over several slots, and waits for the running ones. */
    HOLD,
    /**
     * Takes a snapshot of the slots in the argument, or of all served ones. Returns the number of keys, a blank, and
     * the slots that it has.
     */
    TAKE,
    /** For a common cut: fails unless the snapshot is committed, and no transaction has used its slots since. */
    CONFIRM,
    /** Ends {@link #HOLD}. */
    RELEASE,
    /** Returns the users in the format of {@code aclfile}. Empty if the client may not run ACL LIST. */
    USERS,
    /** Returns a {@link SettingsFile}. Empty if the client may not run CONFIG GET. */
    SETTINGS,
    /** Returns eight bytes that count the keys so far, and the next piece of the RDB file. Empty after the end. */
    READ,
    /**
     * Tells the node that there is a backup. The argument is its age in milliseconds. With a schedule, only its backups
     * count.
     */
    DONE;

    /** The step that returns a supplement. */
    public static SnapshotStep of(Supplement supplement) {
        return switch (supplement) {
            case USERS -> USERS;
            case SETTINGS -> SETTINGS;
        };
    }
}
