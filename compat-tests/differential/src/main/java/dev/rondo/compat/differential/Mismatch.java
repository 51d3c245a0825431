package dev.rondo.compat.differential;

/**
 * The first difference in an episode.
 *
 * @param stepIndex the step that showed the difference, or the number of steps if the final comparison showed it
 * @param subject what kind of thing differs: the name of a command, or an aspect of the keyspace
 * @param detail the answers of the model and the candidate
 */
record Mismatch(int stepIndex, String subject, String detail) {
    boolean isOfExpiry() {
        return subject.endsWith("TTL") || subject.endsWith("EXPIRETIME");
    }
}
