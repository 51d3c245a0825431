/**
 * The console: a page in the browser that shows the cluster and talks to its nodes. Its port serves the page, and
 * passes requests and replies in RESP between the page and the nodes. What they mean is known only to the scripts of
 * the page, which are among the resources. Read {@code Console} first, then {@code HttpRequestHandler} and {@code
 * Exchange}.
 */
@org.jspecify.annotations.NullMarked
package dev.rondo.server.console;
