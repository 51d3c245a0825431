package dev.rondo.server.persistence.aof.file;

/**
 * A command that was read from the AOF.
 *
 * @param offset its offset in the file
 * @param database the database in which it ran
 * @param version the version of the keys that it writes; 0 if the AOF does not say, or says it for the whole unit
 * @param isOwn whether Rondo has written it. Redis also logs commands that have replied with an error
 */
public record AofCommand(long offset, int database, byte[][] arguments, long version, boolean isOwn) {}
