/** How fast slots are copied. {@code SpareTimeRate} chooses the rate, and {@code CopyThrottle} keeps to it. */
@org.jspecify.annotations.NullMarked
package dev.rondo.server.replication.rate;
