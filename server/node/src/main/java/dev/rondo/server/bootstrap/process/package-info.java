/** The process that a node runs in: its log, data folder, heap and background tasks. */
@org.jspecify.annotations.NullMarked
package dev.rondo.server.bootstrap.process;
