/**
 * How each connection between nodes begins: a hello with the protocol version, then TLS 1.3 with a key that is derived
 * from the cluster secret. Without a secret, the nodes must run as one system user. Start with
 * {@link dev.rondo.membership.security.ClusterSecurity}.
 */
@org.jspecify.annotations.NullMarked
package dev.rondo.membership.security;
