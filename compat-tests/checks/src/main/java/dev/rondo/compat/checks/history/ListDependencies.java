package dev.rondo.compat.checks.history;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Infers dependencies from the accesses to one list. The caller passes the accesses of one transaction after the other,
 * and then calls {@link #finish}. For one thread.
 *
 * <p>A token that no read shows comes after all others. The order of several such tokens is unknown.
 */
final class ListDependencies {
    private static final int UNKNOWN = -1;

    private final Versions versions;
    private final Edges edges;
    private final Objections objections;

    /** A node between the readers of the newest version and the writers of unseen tokens, or {@link #UNKNOWN}. */
    private int newest = UNKNOWN;
    /** The transactions that read the newest version and then appended an unseen token. */
    private final List<Integer> rivals = new ArrayList<>();

    // What the present transaction did with the list.
    private int present = Versions.NOBODY;
    private int appended;
    private int expectedLength;

    /** Receives what is wrong with a single transaction. */
    interface Objections {
        void add(String title, int transaction, String words);
    }

    ListDependencies(Versions versions, Edges edges, Objections objections) {
        this.versions = versions;
        this.edges = edges;
        this.objections = objections;
    }

    private void enter(int transaction) {
        if (present != transaction) {
            present = transaction;
            appended = 0;
            expectedLength = UNKNOWN;
        }
    }

    void append(int transaction) {
        enter(transaction);
        appended++;
        expectedLength += expectedLength == UNKNOWN ? 0 : 1;
    }

    void read(int transaction, long... tokens) {
        enter(transaction);
        String objection = versions.tokens().objection(tokens);
        if (objection == null) {
            objection = objection(tokens.length);
        }
        if (objection != null) {
            objections.add("A READ IS WRONG", transaction, "a read of " + versions.key() + " " + objection);
            return;
        }
        boolean isFirst = expectedLength == UNKNOWN;
        expectedLength = tokens.length;
        if (isFirst) {
            addWriter(tokens.length - appended);
            if (appended == 0) {
                addNextWriter(tokens.length);
            }
        }
    }

    /** Says why a read of this length contradicts what the transaction did before, or returns null. */
    private @Nullable String objection(int length) {
        if (expectedLength != UNKNOWN && expectedLength != length) {
            return "has " + length + " tokens, but an earlier one and the appends since then make " + expectedLength;
        }
        for (int i = Math.max(0, length - appended); i < length; i++) {
            if (versions.writer(i) != present) {
                return "does not end with the transaction's own appends";
            }
        }
        if (length < appended) {
            return "does not show the transaction's own appends";
        }
        return length > appended && versions.writer(length - appended - 1) == present
                ? "shows what the transaction appended only later"
                : null;
    }

    /** Adds the writer of the version that the present transaction has read. */
    private void addWriter(int length) {
        if (length == 0 || versions.writer(length - 1) < 0) {
            return;
        }
        int writer = versions.writer(length - 1);
        edges.add(writer, present, Dependency.WRITE_READ);
        if (versions.isUnfinished(length - 1)) {
            String token = versions.tokens().token(length - 1) + " in " + versions.key();
            objections.add(
                    "READ COMMITTED IS BROKEN (G1b)",
                    present,
                    "a read ends with " + token + ", but the same transaction appended more");
        }
    }

    /** Adds the writer of the version that follows the one that the present transaction has read. */
    private void addNextWriter(int length) {
        for (int i = length; i < versions.tokens().length(); i++) {
            int writer = versions.writer(i);
            if (writer >= 0) {
                if (writer != present) {
                    edges.add(present, writer, Dependency.READ_WRITE);
                }
                return;
            }
        }
        if (versions.unseenWriters().isEmpty()) {
            return;
        }
        if (newest == UNKNOWN) {
            newest = edges.addNodes(2);
        }
        if (Collections.binarySearch(versions.unseenWriters(), present) >= 0) {
            rivals.add(present);
        } else {
            edges.add(present, newest, Dependency.READ_WRITE);
        }
    }

    /** Adds the dependencies between writers. */
    void finish() {
        int last = Versions.NOBODY;
        for (int i = 0; i < versions.tokens().length(); i++) {
            int writer = versions.writer(i);
            if (versions.isFromNobody(i)) {
                String token = versions.tokens().token(i) + " in " + versions.key();
                objections.add("A READ IS WRONG", versions.reader(), "it shows " + token + ", which nobody appended");
            }
            if (writer >= 0) {
                if (last >= 0 && last != writer) {
                    edges.add(last, writer, Dependency.WRITE_WRITE);
                }
                last = writer;
            }
        }
        for (int writer : versions.unseenWriters()) {
            if (last >= 0 && last != writer) {
                edges.add(last, writer, Dependency.WRITE_WRITE);
            }
        }
        if (newest != UNKNOWN) {
            addUnseen();
        }
    }

    /**
     * Each reader of the newest version comes before each writer of an unseen token, except itself. Two nodes replace
     * most of these edges. Rivals come before each other, so a ring is enough for them.
     */
    private void addUnseen() {
        int others = newest + 1;
        edges.add(newest, others, Dependency.CONTINUED);
        for (int writer : versions.unseenWriters()) {
            boolean isRival = Collections.binarySearch(rivals, writer) >= 0;
            edges.add(isRival ? newest : others, writer, Dependency.CONTINUED);
        }
        for (int i = 0; i < rivals.size(); i++) {
            edges.add(rivals.get(i), others, Dependency.READ_WRITE);
            if (rivals.size() > 1) {
                edges.add(rivals.get(i), rivals.get((i + 1) % rivals.size()), Dependency.READ_WRITE);
            }
        }
    }
}
