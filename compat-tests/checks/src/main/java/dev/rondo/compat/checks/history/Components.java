package dev.rondo.compat.checks.history;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * The strongly connected components of a graph, without those that have only one node. Every cycle lies within one
 * component. The algorithm is Tarjan's ("Depth-First Search and Linear Graph Algorithms", 1972), with arrays instead of
 * recursion.
 */
final class Components {
    private static final int OPEN = -1;
    /** The component of all nodes that are in no cycle. */
    private static final int ALONE = -2;

    private final Graph graph;
    private final int dependencies;
    private final int[] component;
    private final List<int[]> members = new ArrayList<>();

    private final int[] order;
    private final int[] lowest;
    private final int[] nextEdge;
    /** The nodes on the way from the root to the present node. */
    private final int[] path;

    private int pathLength;
    /** The nodes that have no component yet. */
    private final int[] stack;

    private int stackSize;
    private int visited;

    /** Finds the components. Only edges with one of these dependencies count. */
    Components(Graph graph, int dependencies) {
        this.graph = graph;
        this.dependencies = dependencies | Dependency.CONTINUED.bit();
        component = new int[graph.nodes()];
        order = new int[graph.nodes()];
        lowest = new int[graph.nodes()];
        nextEdge = new int[graph.nodes()];
        path = new int[graph.nodes()];
        stack = new int[graph.nodes()];
        Arrays.fill(component, OPEN);
        for (int node = 0; node < graph.nodes(); node++) {
            if (order[node] == 0) {
                enter(node);
                walk();
            }
        }
    }

    /** The nodes of each component. */
    List<int[]> members() {
        return members;
    }

    boolean areTogether(int node, int other) {
        return component[node] == component[other] && component[node] != ALONE;
    }

    private void enter(int node) {
        order[node] = ++visited;
        lowest[node] = visited;
        nextEdge[node] = graph.firstEdge(node);
        path[pathLength++] = node;
        stack[stackSize++] = node;
    }

    private void walk() {
        while (pathLength > 0) {
            int node = path[pathLength - 1];
            if (nextEdge[node] == graph.endOfEdges(node)) {
                leave(node);
                continue;
            }
            int edge = nextEdge[node]++;
            int target = graph.target(edge);
            if (graph.isIn(dependencies, edge)) {
                if (order[target] == 0) {
                    enter(target);
                } else if (component[target] == OPEN) {
                    lowest[node] = Math.min(lowest[node], order[target]);
                }
            }
        }
    }

    private void leave(int node) {
        pathLength--;
        if (pathLength > 0) {
            int before = path[pathLength - 1];
            lowest[before] = Math.min(lowest[before], lowest[node]);
        }
        if (lowest[node] == order[node]) {
            int begin = stackSize - 1;
            while (stack[begin] != node) {
                begin--;
            }
            boolean isAlone = begin == stackSize - 1;
            for (int i = begin; i < stackSize; i++) {
                component[stack[i]] = isAlone ? ALONE : members.size();
            }
            if (!isAlone) {
                members.add(Arrays.copyOfRange(stack, begin, stackSize));
            }
            stackSize = begin;
        }
    }
}
