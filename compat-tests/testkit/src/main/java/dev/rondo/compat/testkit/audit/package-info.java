/** Looks for known vulnerabilities of libraries, without a network. */
@org.jspecify.annotations.NullMarked
package dev.rondo.compat.testkit.audit;
