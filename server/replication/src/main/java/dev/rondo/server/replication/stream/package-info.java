/**
 * The ordered byte stream of records from one node to another. It knows how records are written and delivered, but not
 * what they do.
 */
@org.jspecify.annotations.NullMarked
package dev.rondo.server.replication.stream;
