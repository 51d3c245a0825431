/** {@code rondo import} and {@code rondo export}: move keys between Rondo, files and other servers. */
@org.jspecify.annotations.NullMarked
package dev.rondo.server.cli.transfer;
