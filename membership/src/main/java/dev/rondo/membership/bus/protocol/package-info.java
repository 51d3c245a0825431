/**
 * Changes to the JGroups protocols that detect silent members and splits. Only the bus uses them.
 */
@org.jspecify.annotations.NullMarked
package dev.rondo.membership.bus.protocol;
