package dev.rondo.compat.checks.history;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.List;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * A list that only grows. Each token is appended once, so the reads and the replies tell the place of every token that
 * matters. Therefore the length is the whole state, and each append fits to one length only.
 */
final class ListModel implements Model {
    @Override
    public List<Step> steps(List<Operation> operations, BiConsumer<Operation, String> objections) {
        ListOrder order = order(operations);
        List<Step> steps = new ArrayList<>();
        List<Operation> unseen = new ArrayList<>();
        BitSet lengths = new BitSet(); // the lengths that an append is known to leave
        for (Operation each : operations) {
            if (each.action() instanceof Action.Append append) {
                int length = length(each, append, order);
                if (length == 0) {
                    unseen.add(each);
                } else if (length > operations.size()) {
                    objections.accept(each, "but fewer tokens were appended");
                } else {
                    object(each, objection(append, length, order), objections);
                    lengths.set(length);
                    steps.add(Step.change(each, length - 1, length));
                }
            }
        }
        int written = lengths.nextClearBit(1) - 1;
        for (Operation each : operations) {
            if (each.action() instanceof Action.ReadList read) {
                object(each, objection(read, written, order), objections);
                steps.add(Step.find(each, read.tokens().length));
            }
        }
        fillGaps(lengths, order.length(), unseen, steps);
        return steps;
    }

    private static void object(
            Operation operation, @Nullable String objection, BiConsumer<Operation, String> objections) {
        if (objection != null) {
            objections.accept(operation, objection);
        }
    }

    private static ListOrder order(List<Operation> operations) {
        long[] longest = {};
        for (Operation each : operations) {
            if (each.action() instanceof Action.ReadList read && read.tokens().length > longest.length) {
                longest = read.tokens();
            }
        }
        return new ListOrder(longest);
    }

    /** Returns the length after an append, from its reply or from a read, or 0 if neither tells it. */
    private static int length(Operation operation, Action.Append append, ListOrder order) {
        if (operation.isAnswered() && append.length() < 1) {
            throw new IllegalArgumentException("a reply without a length: " + operation);
        }
        return operation.isAnswered() ? append.length() : order.position(append.token()) + 1;
    }

    private static @Nullable String objection(Action.Append append, int length, ListOrder order) {
        int position = order.position(append.token());
        if (position >= 0 && position != length - 1) {
            return "but a read shows it as number " + (position + 1);
        }
        return position < 0 && length <= order.length()
                ? "but a read shows " + order.token(length - 1) + " as number " + length
                : null;
    }

    /** {@code written} is the number of tokens up to the first one that nobody appended. */
    private static @Nullable String objection(Action.ReadList read, int written, ListOrder order) {
        String objection = order.objection(read.tokens());
        return objection == null && read.tokens().length > written && written < order.length()
                ? "but nobody appended " + order.token(written)
                : objection;
    }

    /**
     * The replies can show that the list was longer than any read. Then appends without a reply explain the lengths in
     * between. These appends can stand for each other. So the one that was called first gets the first place.
     */
    private static void fillGaps(BitSet lengths, int read, List<Operation> unseen, List<Step> steps) {
        unseen.sort(Comparator.comparingLong(Operation::callNs));
        int length = lengths.nextClearBit(read + 1);
        for (Operation each : unseen) {
            if (length >= lengths.length()) {
                return; // the others need not have happened
            }
            steps.add(Step.change(each, length - 1, length));
            length = lengths.nextClearBit(length + 1);
        }
    }
}
