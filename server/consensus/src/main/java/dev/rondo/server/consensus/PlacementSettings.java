package dev.rondo.server.consensus;

import java.time.Duration;

/**
 * The present directives that decide where the groups belong.
 *
 * @param awayTimeout how long a silent node keeps its places
 */
public record PlacementSettings(String zone, int weight, int replicas, Duration awayTimeout) {}
