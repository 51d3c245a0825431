package dev.rondo.compat.checks.history;

import java.util.Arrays;

/** Collects the edges of a {@link Graph}. Nodes are numbers. The first ones are transactions. For one thread. */
final class Edges {
    private static final int FIRST_CAPACITY = 1024;

    private int nodes;
    private int size;
    private int[] sources = new int[FIRST_CAPACITY];
    private int[] targets = new int[FIRST_CAPACITY];
    private byte[] reasons = new byte[FIRST_CAPACITY];

    Edges(int transactions) {
        nodes = transactions;
    }

    /** Adds nodes that are no transactions. Returns the first one. */
    int addNodes(int count) {
        nodes += count;
        return nodes - count;
    }

    void add(int source, int target, Dependency reason) {
        if (size == sources.length) {
            sources = Arrays.copyOf(sources, 2 * size);
            targets = Arrays.copyOf(targets, 2 * size);
            reasons = Arrays.copyOf(reasons, 2 * size);
        }
        sources[size] = source;
        targets[size] = target;
        reasons[size++] = (byte) reason.ordinal();
    }

    int nodes() {
        return nodes;
    }

    int size() {
        return size;
    }

    int source(int edge) {
        return sources[edge];
    }

    int target(int edge) {
        return targets[edge];
    }

    Dependency reason(int edge) {
        return Graph.REASONS[reasons[edge]];
    }
}
