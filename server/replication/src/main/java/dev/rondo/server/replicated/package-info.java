/** What the other packages know of the nodes of a replicated server. */
@org.jspecify.annotations.NullMarked
package dev.rondo.server.replicated;
