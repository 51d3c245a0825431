/**
 * The cluster bus. It connects the nodes over JGroups, detects failed nodes, and sends the same slot table to
 * every node. {@link dev.rondo.membership.bus.Cluster} is the entry point.
 *
 * <p>The package has three layers:
 *
 * <ul>
 *   <li>{@link dev.rondo.membership.bus.Membership} is the thread that handles views and slot tables, and reports
 *       which slots this node holds. On the first node of the view, the {@link dev.rondo.membership.bus.Coordinator}
 *       plans the tables from these reports.
 *   <li>{@link dev.rondo.membership.bus.Bus} exchanges messages with the other nodes.
 *       {@link dev.rondo.membership.bus.BusStack} lists its protocols, for discovery, failure detection and others.
 *   <li>{@link dev.rondo.membership.bus.BusSocketFactory} authenticates the nodes and encrypts their connections.
 * </ul>
 *
 * <p>Reading order: {@code BusConfig}, {@code ClusterListener}, {@code Cluster}, {@code Membership},
 * {@code Coordinator}, {@code Bus}, {@code BusStack}, {@code BusSocketFactory}.
 */
@NullMarked
package dev.rondo.membership.bus;

import org.jspecify.annotations.NullMarked;
