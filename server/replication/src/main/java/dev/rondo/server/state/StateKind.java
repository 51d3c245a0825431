package dev.rondo.server.state;

/** The sections of a {@link StateDocument}. Files and messages depend on their order. */
public enum StateKind {
    /** The line of ACL LIST, by user name. */
    USER("users", 4),
    /** The text of a directive. A deletion stands for the default. */
    SETTING("settings", 1),
    /** The code of a function library. */
    LIBRARY("function libraries", 8),
    /** The text of a script, by its SHA-1. The oldest scripts make room for new ones. */
    SCRIPT("loaded scripts", 4),
    /** For a user or setting, the last edits of any node's configuration. */
    EDIT("edits", 8);

    /** The longest name of a user or library. Deletions keep their names, and count toward no other limit in bytes. */
    public static final int MAX_NAME_BYTES = 1024;

    private final String plural;
    private final int maxMegabytes;

    StateKind(String plural, int maxMegabytes) {
        this.plural = plural;
        this.maxMegabytes = maxMegabytes;
    }

    /** Each section has its own limit, so that a flood of scripts can't prevent a revocation. */
    public long maxBytes() {
        return (long) maxMegabytes << 20;
    }

    /** The error reply for a name that is too long. */
    public String longNameError() {
        return "ERR The " + plural + " of a cluster can have names of up to " + MAX_NAME_BYTES + " bytes.";
    }

    /** The error reply for a change that exceeds the limit. */
    public String fullError() {
        return "ERR The " + plural + " of a cluster can take up to " + maxMegabytes + " MB. Nothing was changed.";
    }
}
