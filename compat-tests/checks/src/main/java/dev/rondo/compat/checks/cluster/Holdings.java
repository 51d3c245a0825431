package dev.rondo.compat.checks.cluster;

import java.util.BitSet;

/**
 * The slots of one node at one moment, according to that node. Nobody may change the sets.
 *
 * @param served the slots of which it is the primary
 * @param held the slots of which it has a copy, or is about to get one
 */
public record Holdings(BitSet served, BitSet held) {}
