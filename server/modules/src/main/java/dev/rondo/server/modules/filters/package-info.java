/**
 * Bloom and Cuckoo filters, Count-Min, Top-K and t-digest, with the hashes and RDB forms of Redis. Every copy of a
 * value must compute the same bits, so this package takes logarithms and powers only from {@link StrictMath}.
 */
@org.jspecify.annotations.NullMarked
package dev.rondo.server.modules.filters;
