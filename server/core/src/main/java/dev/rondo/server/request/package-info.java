/** Bytes of a connection to requests. This package has no network code and no shared state. */
@org.jspecify.annotations.NullMarked
package dev.rondo.server.request;
