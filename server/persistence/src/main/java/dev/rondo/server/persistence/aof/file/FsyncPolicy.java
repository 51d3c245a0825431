package dev.rondo.server.persistence.aof.file;

/** When the AOF is forced to disk: the values of Redis's directive {@code appendfsync}. */
public enum FsyncPolicy {
    /** After each write. All commands that have piled up until then share it. */
    ALWAYS,
    /** Twice a second, so that a write is on disk within a second. */
    EVERYSEC,
    /** When the operating system decides. */
    NO
}
