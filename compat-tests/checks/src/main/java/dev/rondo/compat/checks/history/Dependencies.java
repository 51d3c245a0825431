package dev.rondo.compat.checks.history;

import static java.util.Objects.requireNonNull;

import java.util.Arrays;
import java.util.BitSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Infers which transaction comes before which, after Kingsbury and Alvaro ("Elle: Inferring Isolation Anomalies from
 * Experimental Observations", 2020). The reads of a list show the order in which transactions appended to it. For one
 * thread.
 */
final class Dependencies {
    private final List<Transaction> transactions;
    private final ListDependencies.Objections objections;
    private final Graph graph;
    private final Map<String, Versions> lists = new LinkedHashMap<>();
    /** The transactions that took effect: they have committed, or a read shows one of their tokens. */
    private final BitSet happened = new BitSet();

    /** Infers all dependencies, and passes on what is wrong with single transactions. */
    Dependencies(List<Transaction> transactions, ListDependencies.Objections objections) {
        this.transactions = transactions;
        this.objections = objections;
        collectReads();
        collectAppends();
        collectUnseen();
        Edges edges = new Edges(transactions.size());
        addDependencies(edges);
        addRealTime(edges);
        graph = new Graph(edges);
    }

    Graph graph() {
        return graph;
    }

    Versions list(String key) {
        return lists.computeIfAbsent(key, Versions::new);
    }

    private void collectReads() {
        for (int i = 0; i < transactions.size(); i++) {
            Transaction transaction = transactions.get(i);
            if (transaction.isCommitted()) {
                happened.set(i);
                for (Access each : transaction.accesses()) {
                    if (each instanceof Access.Read read) {
                        list(read.key()).addRead(i, transaction.callNs(), read.tokens());
                    }
                }
            }
        }
        lists.values().forEach(Versions::order);
    }

    private void collectAppends() {
        for (int i = 0; i < transactions.size(); i++) {
            Transaction transaction = transactions.get(i);
            boolean isAborted = transaction.outcome() == Transaction.Outcome.ABORTED;
            for (Access each : transaction.accesses()) {
                if (each instanceof Access.Append append) {
                    Versions list = list(append.key());
                    boolean isOrdered = list.addAppend(i, append.token(), isAborted);
                    if (!list.isSeen(append.token())) {
                        continue;
                    }
                    if (isAborted) {
                        String words = "a read shows " + append.token() + " in " + append.key()
                                + ", but this transaction was aborted";
                        objections.add("READ COMMITTED IS BROKEN (G1a)", i, words);
                    } else if (!isOrdered) {
                        String words = "a read shows " + append.token() + " in " + append.key()
                                + ", but not what this transaction appended before";
                        objections.add("A READ IS WRONG", i, words);
                    }
                    happened.set(i, !isAborted);
                }
            }
        }
    }

    private void collectUnseen() {
        for (int i = happened.nextSetBit(0); i >= 0; i = happened.nextSetBit(i + 1)) {
            for (Access each : transactions.get(i).accesses()) {
                if (each instanceof Access.Append append && !list(append.key()).isSeen(append.token())) {
                    if (list(append.key()).lastReadNs() > transactions.get(i).returnNs()) {
                        String words = "no read shows " + append.token() + " in " + append.key()
                                + ", not even one that began after this transaction";
                        objections.add("AN APPEND IS MISSING", i, words);
                    } else {
                        list(append.key()).addUnseen(i);
                    }
                }
            }
        }
    }

    private void addDependencies(Edges edges) {
        Map<String, ListDependencies> dependencies = new LinkedHashMap<>();
        lists.forEach((key, versions) -> dependencies.put(key, new ListDependencies(versions, edges, objections)));
        for (int i = 0; i < transactions.size(); i++) {
            if (transactions.get(i).isCommitted()) {
                for (Access each : transactions.get(i).accesses()) {
                    ListDependencies ofKey = requireNonNull(dependencies.get(each.key()));
                    if (each instanceof Access.Read read) {
                        ofKey.read(i, read.tokens());
                    } else {
                        ofKey.append(i);
                    }
                }
            }
        }
        dependencies.values().forEach(ListDependencies::finish);
    }

    /**
     * Adds a node for each return, which stands for "these transactions have ended". Each of these nodes leads to the
     * next one, and to the transactions that began then. So the number of edges grows only with the number of
     * transactions.
     */
    private void addRealTime(Edges edges) {
        long[] returnsNs = transactions.stream()
                .filter(Transaction::isCommitted)
                .mapToLong(Transaction::returnNs)
                .sorted()
                .toArray();
        int first = edges.addNodes(returnsNs.length);
        for (int i = 1; i < returnsNs.length; i++) {
            edges.add(first + i - 1, first + i, Dependency.CONTINUED);
        }
        for (int i = happened.nextSetBit(0); i >= 0; i = happened.nextSetBit(i + 1)) {
            Transaction transaction = transactions.get(i);
            int endedBefore = countBefore(returnsNs, transaction.callNs());
            if (endedBefore > 0) {
                edges.add(first + endedBefore - 1, i, Dependency.CONTINUED);
            }
            if (transaction.isCommitted()) {
                edges.add(i, first + countBefore(returnsNs, transaction.returnNs() + 1) - 1, Dependency.REAL_TIME);
            }
        }
    }

    /** Returns how many of the times, which are ascending, are before this one. */
    private static int countBefore(long[] timesNs, long atNs) {
        int place = Arrays.binarySearch(timesNs, atNs);
        if (place < 0) {
            return -place - 1;
        }
        while (place > 0 && timesNs[place - 1] == atNs) {
            place--;
        }
        return place;
    }
}
