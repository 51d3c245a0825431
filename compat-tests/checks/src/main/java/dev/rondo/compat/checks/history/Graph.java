package dev.rondo.compat.checks.history;

/**
 * Which transaction comes before which. The edges of a node stand together in one array, so that millions of them need
 * little memory. Immutable.
 */
final class Graph {
    static final Dependency[] REASONS = Dependency.values();

    /** The first edge of each node, and the end. */
    private final int[] first;

    private final int[] targets;
    private final byte[] reasons;

    Graph(Edges edges) {
        first = new int[edges.nodes() + 1];
        targets = new int[edges.size()];
        reasons = new byte[edges.size()];
        for (int i = 0; i < edges.size(); i++) {
            first[edges.source(i) + 1]++;
        }
        for (int node = 0; node < edges.nodes(); node++) {
            first[node + 1] += first[node];
        }
        int[] next = first.clone();
        for (int i = 0; i < edges.size(); i++) {
            int place = next[edges.source(i)]++;
            targets[place] = edges.target(i);
            reasons[place] = (byte) edges.reason(i).ordinal();
        }
    }

    int nodes() {
        return first.length - 1;
    }

    int firstEdge(int node) {
        return first[node];
    }

    /** The number behind the last edge of a node. */
    int endOfEdges(int node) {
        return first[node + 1];
    }

    int target(int edge) {
        return targets[edge];
    }

    Dependency reason(int edge) {
        return REASONS[reasons[edge]];
    }

    /** Whether the reason of an edge is in a set of bits. */
    boolean isIn(int dependencies, int edge) {
        return (1 << reasons[edge] & dependencies) != 0;
    }
}
