package dev.rondo.server.persistence.aof.file;

/**
 * Why the AOF can't keep its promise now.
 *
 * @param reason for the log and for the error reply to writes
 * @param needsNewBase false if the writer tries again until it succeeds. True if the current file has lost data: only
 *     {@link AofWriter#rotate} and then a new base file, confirmed by {@link AofWriter#baseCovers}, end the failure
 */
public record AofFailure(String reason, boolean needsNewBase) {}
