/**
 * The files of the AOF, in the layout of Redis 7: a folder with a manifest, one base file, and incremental
 * files of commands. {@link dev.rondo.server.persistence.aof.file.AofDirectory} has the files, {@link
 * dev.rondo.server.persistence.aof.file.AofWriter} writes commands, and {@link
 * dev.rondo.server.persistence.aof.file.AofReader} reads them.
 */
@org.jspecify.annotations.NullMarked
package dev.rondo.server.persistence.aof.file;
