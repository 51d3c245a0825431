package dev.rondo.server.cluster.raft;

import java.time.Duration;

/**
 * The present directives that decide where the groups belong.
 *
 * @param awayTimeout how long a silent node keeps its places
 * @param isPlanned whether the cluster version allows planned groups. Otherwise their places come from a hash
 */
public record PlacementSettings(String zone, int weight, int replicas, Duration awayTimeout, boolean isPlanned) {}
