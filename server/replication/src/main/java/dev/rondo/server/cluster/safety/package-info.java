/** Whether the cluster can lose a node or a zone, and whether a node may stop. Begin with {@code SafetyRules}. */
@NullMarked
package dev.rondo.server.cluster.safety;

import org.jspecify.annotations.NullMarked;
