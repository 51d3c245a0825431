/**
 * Runs a cluster inside JUnit tests: {@link junit.RondoTest}.
 *
 * <p>The package belongs to the server's jar, so that tests need one dependency and nobody has to match versions. The
 * server itself never uses it. So JUnit must be there only when tests run.
 */
@org.jspecify.annotations.NullMarked
package dev.rondo.server.junit;
