/** Redis's RDB format, for DUMP, for files and between nodes. Each data type brings the codec of its values. */
@org.jspecify.annotations.NullMarked
package dev.rondo.server.rdb;
