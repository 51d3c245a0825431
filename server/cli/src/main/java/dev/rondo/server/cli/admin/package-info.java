/** {@code rondo admin}: shows and steers a running cluster. */
@NullMarked
package dev.rondo.server.cli.admin;

import org.jspecify.annotations.NullMarked;
