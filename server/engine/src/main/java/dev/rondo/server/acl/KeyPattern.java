package dev.rondo.server.acl;

/**
 * A permission for the keys that match a glob pattern.
 *
 * @param reads whether they may be read
 * @param writes whether they may be written; at least one of both is true
 */
record KeyPattern(GlobPattern glob, boolean reads, boolean writes) {
    boolean allows(KeyAccess access, byte[] key) {
        return (reads || !access.reads()) && (writes || !access.writes()) && glob.matches(key);
    }

    /** The rule for this permission, such as "~app:*" or "%R~app:*". */
    @Override
    public String toString() {
        return (reads && writes ? "~" : reads ? "%R~" : "%W~") + glob;
    }
}
