/** Places on the earth, stored as the scores of a sorted set. */
@org.jspecify.annotations.NullMarked
package dev.rondo.server.types.geo;
