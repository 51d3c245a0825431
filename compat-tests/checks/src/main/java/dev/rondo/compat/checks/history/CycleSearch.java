package dev.rondo.compat.checks.history;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Looks for short cycles of transactions in a component. It starts at the earliest transactions, because an edge back
 * in time leads to them. For one thread.
 */
final class CycleSearch {
    /** From how many transactions of a component a search starts. */
    private static final int MAX_STARTS = 64;

    /** The searches in a component end after they have reached so many points. */
    private static final long MAX_REACHED = 20_000_000;

    private static final int SHORTEST = 2;

    private final List<Transaction> transactions;
    private final Graph graph;
    private final Anomaly anomaly;
    private final Components components;
    /**
     * The last search that reached each point. There are two points for each node: before and after the one
     * {@link Dependency#READ_WRITE}, if only one may be in the cycle.
     */
    private final int[] searches;

    private final int[] pointBefore;
    private final byte[] reason;
    private int search;
    private long reached;

    /** An edge of a cycle, between two transactions. */
    record Link(int source, int target, Dependency reason) {}

    CycleSearch(List<Transaction> transactions, Graph graph, Anomaly anomaly) {
        this.transactions = transactions;
        this.graph = graph;
        this.anomaly = anomaly;
        this.components = new Components(graph, anomaly.dependencies);
        int points = components.members().isEmpty() ? 0 : 2 * graph.nodes();
        this.searches = new int[points];
        this.pointBefore = new int[points];
        this.reason = new byte[points];
    }

    /** Returns a cycle of each component that has one. */
    List<List<Link>> cycles() {
        List<List<Link>> cycles = new ArrayList<>();
        for (int[] members : components.members()) {
            List<Link> cycle = shortest(members);
            if (cycle != null) {
                cycles.add(cycle);
            }
        }
        return cycles;
    }

    private @Nullable List<Link> shortest(int[] members) {
        List<Integer> starts = IntStream.of(members)
                .filter(this::isTransaction)
                .boxed()
                .sorted(Comparator.comparingLong(each -> transactions.get(each).callNs()))
                .limit(MAX_STARTS)
                .toList();
        List<Link> shortest = null;
        reached = 0;
        for (int start : starts) {
            List<Link> cycle = from(start);
            if (cycle != null && (shortest == null || cycle.size() < shortest.size())) {
                shortest = cycle;
            }
            if (shortest != null && shortest.size() == SHORTEST || reached > MAX_REACHED) {
                break;
            }
        }
        return shortest;
    }

    private boolean isTransaction(int node) {
        return node < transactions.size();
    }

    /** Searches in breadth. Nodes that are no transactions do not count as a step. */
    private @Nullable List<Link> from(int start) {
        search++;
        Points present = new Points();
        present.add(2 * start);
        while (present.size > 0) {
            Points next = new Points();
            for (int i = 0; i < present.size; i++) {
                int point = present.points[i];
                for (int edge = graph.firstEdge(point / 2); edge < graph.endOfEdges(point / 2); edge++) {
                    int target = target(point, edge);
                    if (target < 0 || searches[target] == search) {
                        continue;
                    }
                    searches[target] = search;
                    pointBefore[target] = point;
                    reason[target] = (byte) graph.reason(edge).ordinal();
                    if (target / 2 == start) {
                        return links(target, start);
                    }
                    (isTransaction(target / 2) ? next : present).add(target);
                }
            }
            reached += present.size;
            present = next;
        }
        return null;
    }

    /** Returns the point at the end of an edge, or a negative number if the edge cannot be in the cycle. */
    private int target(int point, int edge) {
        int node = graph.target(edge);
        if (!graph.isIn(anomaly.dependencies | Dependency.CONTINUED.bit(), edge)
                || !components.areTogether(point / 2, node)) {
            return -1;
        }
        if (!anomaly.isSingle || graph.reason(edge) != Dependency.READ_WRITE) {
            return 2 * node + point % 2;
        }
        return point % 2 == 0 ? 2 * node + 1 : -1;
    }

    /** Follows the way back from the end of a cycle, and leaves out nodes that are no transactions. */
    private List<Link> links(int end, int start) {
        List<Link> links = new ArrayList<>();
        int target = start;
        int point = end;
        while (links.isEmpty() || target != start) {
            Dependency last = Graph.REASONS[reason[point]];
            point = pointBefore[point];
            if (isTransaction(point / 2)) {
                links.add(new Link(point / 2, target, last));
                target = point / 2;
            }
        }
        Collections.reverse(links);
        return links;
    }

    private static final class Points {
        int[] points = new int[16];
        int size;

        void add(int point) {
            if (size == points.length) {
                points = Arrays.copyOf(points, 2 * size);
            }
            points[size++] = point;
        }
    }
}
