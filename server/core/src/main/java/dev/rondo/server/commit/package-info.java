/** The commit modes: what must happen to the effects of a command before its client gets the reply. */
@org.jspecify.annotations.NullMarked
package dev.rondo.server.commit;
