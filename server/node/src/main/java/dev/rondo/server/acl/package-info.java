/** Access control: users, their rules, and the log of denied access. This package runs no commands. */
@org.jspecify.annotations.NullMarked
package dev.rondo.server.acl;
