/** Rondo as a client of its own nodes: the demo, and the operator's command line. */
@org.jspecify.annotations.NullMarked
package dev.rondo.server.cli.transfer;
