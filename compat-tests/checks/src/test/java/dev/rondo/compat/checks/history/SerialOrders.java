package dev.rondo.compat.checks.history;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.LongStream;

/** Tries all serial orders of a few transactions. This is the definition of strict serializability, word by word. */
final class SerialOrders {
    private SerialOrders() {}

    static boolean explain(List<Transaction> transactions) {
        List<Transaction> candidates = transactions.stream()
                .filter(each -> each.outcome() != Transaction.Outcome.ABORTED)
                .toList();
        return explain(candidates, Map.of());
    }

    private static boolean explain(List<Transaction> left, Map<String, List<Long>> lists) {
        if (left.stream().noneMatch(Transaction::isCommitted)) {
            return true;
        }
        for (Transaction next : left) {
            if (left.stream().allMatch(each -> each.returnNs() >= next.callNs())) {
                Map<String, List<Long>> after = new HashMap<>(lists);
                List<Transaction> others = new ArrayList<>(left);
                others.remove(next);
                if (run(next, after) && explain(others, after)) {
                    return true;
                }
            }
        }
        return false;
    }

    /** Runs a transaction. Returns whether its reads are right. */
    private static boolean run(Transaction transaction, Map<String, List<Long>> lists) {
        for (Access each : transaction.accesses()) {
            List<Long> list = lists.getOrDefault(each.key(), List.of());
            if (each instanceof Access.Append append) {
                List<Long> longer = new ArrayList<>(list);
                longer.add(append.token());
                lists.put(each.key(), longer);
            } else if (each instanceof Access.Read read
                    && transaction.isCommitted()
                    && !LongStream.of(read.tokens()).boxed().toList().equals(list)) {
                return false;
            }
        }
        return true;
    }
}
