/**
 * Access control: users, their rules, and the log of denied access. {@code dispatch.AccessControl} checks each request
 * against these rules.
 */
@org.jspecify.annotations.NullMarked
package dev.rondo.server.acl;
