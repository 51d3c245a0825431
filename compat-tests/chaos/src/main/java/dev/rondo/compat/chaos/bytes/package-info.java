/**
 * A fuzzer for all parsers of bytes from outside. To cover another parser, add a line to
 * {@link dev.rondo.compat.chaos.bytes.ByteTargets} and a folder of examples.
 */
@NullMarked
package dev.rondo.compat.chaos.bytes;

import org.jspecify.annotations.NullMarked;
