/**
 * This node's part in the cluster: joining, leases and leaving. Start with {@code ClusterService}.
 *
 * <p>In the commit modes async and replica, the subpackage {@code table} decides which slots this node serves. In the
 * mode raft, {@code raft} does. {@code routing} redirects clients in all modes.
 */
@org.jspecify.annotations.NullMarked
package dev.rondo.server.cluster;
