package dev.rondo.compat.checks.history;

import java.util.List;

/** Describes a cycle of transactions: first the transactions, then why each one comes before the next one. */
final class CycleWords {
    private static final int MAX_LINKS = 10;

    private final List<Transaction> transactions;
    private final Dependencies dependencies;
    private final long startNs;

    CycleWords(List<Transaction> transactions, Dependencies dependencies, long startNs) {
        this.transactions = transactions;
        this.dependencies = dependencies;
        this.startNs = startNs;
    }

    String words(List<CycleSearch.Link> cycle) {
        int shown = Math.min(cycle.size(), MAX_LINKS);
        StringBuilder words = new StringBuilder("these transactions come before each other:");
        for (int i = 0; i < shown; i++) {
            Transaction transaction = transactions.get(cycle.get(i).source());
            words.append("\n    ").append(name(i)).append(" is ").append(transaction.line(startNs));
        }
        for (int i = 0; i < shown; i++) {
            String first = name(i);
            String second = name((i + 1) % cycle.size());
            words.append("\n  ")
                    .append(first)
                    .append(" comes before ")
                    .append(second)
                    .append(": ");
            words.append(reason(cycle.get(i), first, second));
        }
        if (shown < cycle.size()) {
            words.append("\n  and so on, over ").append(cycle.size() - shown).append(" more transactions back to T1");
        }
        return words.toString();
    }

    private static String name(int index) {
        return "T" + (index + 1);
    }

    private String reason(CycleSearch.Link link, String first, String second) {
        Transaction source = transactions.get(link.source());
        Transaction target = transactions.get(link.target());
        return switch (link.reason()) {
            case WRITE_WRITE -> writeWrite(source, target, first, second);
            case WRITE_READ -> writeRead(source, target, first, second);
            case READ_WRITE -> readWrite(source, target, first, second);
            case REAL_TIME, CONTINUED ->
                first + " ended at " + Milliseconds.time(source.returnNs(), startNs) + ", and " + second + " began at "
                        + Milliseconds.time(target.callNs(), startNs);
        };
    }

    private String writeWrite(Transaction source, Transaction target, String first, String second) {
        for (Access.Append earlier : appends(source)) {
            for (Access.Append later : appends(target)) {
                ListOrder order = dependencies.list(later.key()).tokens();
                int position = order.position(earlier.token());
                int next = order.position(later.token());
                if (earlier.key().equals(later.key()) && position >= 0 && (next < 0 || next > position)) {
                    return second + " appended " + later.token() + " to " + later.key() + " after " + earlier.token()
                            + " of " + first;
                }
            }
        }
        throw new IllegalStateException("no reason for " + first + " before " + second);
    }

    private String writeRead(Transaction source, Transaction target, String first, String second) {
        for (Access.Append append : appends(source)) {
            for (Access.Read read : reads(target)) {
                if (read.key().equals(append.key()) && shows(read, append)) {
                    return second + " read " + append.token() + " in " + read.key() + ", which " + first + " appended";
                }
            }
        }
        throw new IllegalStateException("no reason for " + first + " before " + second);
    }

    private String readWrite(Transaction source, Transaction target, String first, String second) {
        for (Access.Append append : appends(target)) {
            for (Access.Read read : reads(source)) {
                if (read.key().equals(append.key()) && !shows(read, append)) {
                    return first + " did not read " + append.token() + " in " + read.key() + ", which " + second
                            + " appended";
                }
            }
        }
        throw new IllegalStateException("no reason for " + first + " before " + second);
    }

    private boolean shows(Access.Read read, Access.Append append) {
        int position = dependencies.list(append.key()).tokens().position(append.token());
        return position >= 0 && position < read.tokens().length;
    }

    private static List<Access.Append> appends(Transaction transaction) {
        return transaction.accesses().stream()
                .filter(Access.Append.class::isInstance)
                .map(Access.Append.class::cast)
                .toList();
    }

    private static List<Access.Read> reads(Transaction transaction) {
        return transaction.accesses().stream()
                .filter(Access.Read.class::isInstance)
                .map(Access.Read.class::cast)
                .toList();
    }
}
