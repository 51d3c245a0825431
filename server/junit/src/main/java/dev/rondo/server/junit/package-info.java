/** Runs a cluster inside JUnit tests: {@link dev.rondo.server.junit.RondoTest}. */
@org.jspecify.annotations.NullMarked
package dev.rondo.server.junit;
