package dev.rondo.server.backup.store;

/** Follows a long task. Any thread may call it. */
@FunctionalInterface
public interface Progress {
    Progress NONE = (done, total) -> {};

    /** Both numbers count keys. They can fall when a part of the task begins again. */
    void advanced(long done, long total);
}
