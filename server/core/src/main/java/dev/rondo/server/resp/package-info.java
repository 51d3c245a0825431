/**
 * The Redis serialization protocol (RESP2 and RESP3): its words, numbers and replies. This package has no network code
 * and no shared state.
 */
@org.jspecify.annotations.NullMarked
package dev.rondo.server.resp;
