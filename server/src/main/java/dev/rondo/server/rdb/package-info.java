/** Redis's RDB format, for DUMP, for files and between nodes. The package {@code disk} uses it to save keys. */
@org.jspecify.annotations.NullMarked
package dev.rondo.server.rdb;
