package dev.rondo.server.types.zset;

import static dev.rondo.server.command.CommandSpec.command;
import static dev.rondo.server.types.zset.SortedSetRangeCommands.addResult;

import dev.rondo.server.command.Arguments;
import dev.rondo.server.command.Call;
import dev.rondo.server.command.Category;
import dev.rondo.server.command.CommandException;
import dev.rondo.server.command.CommandSpec;
import dev.rondo.server.command.CrossSlotWrite;
import dev.rondo.server.command.Flag;
import dev.rondo.server.command.Portability;
import dev.rondo.server.command.RepeatedKeys;
import dev.rondo.server.encoding.HashTable;
import dev.rondo.server.encoding.ObjectSize;
import dev.rondo.server.resp.Ascii;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.function.Predicate;

/** Unions, intersections and differences of sorted sets. Inputs can also be sets. Their members have the score 1. */
final class SortedSetAlgebraCommands {
    private enum Operation {
        UNION,
        INTERSECTION,
        DIFFERENCE
    }

    /** What the command does with the result. */
    private enum Use {
        REPLY,
        STORE,
        COUNT
    }

    private enum Aggregate {
        SUM,
        MIN,
        MAX,
        /** The sum of the weights of the inputs that have the member. */
        COUNT;

        double weigh(SortedSetInput input, double score) {
            return this == COUNT ? input.weight : input.weight * score;
        }

        /** As in Redis, infinities of both signs add up to 0. */
        double of(double total, double score) {
            return switch (this) {
                case SUM, COUNT -> orZero(total + score);
                case MIN -> score < total ? score : total;
                case MAX -> score > total ? score : total;
            };
        }
    }

    /** A member and its aggregated score so far. */
    private static final class Total extends HashTable.Node<Total> {
        double score;

        Total(byte[] member, int hash, double score) {
            super(member, hash);
            this.score = score;
        }
    }

    /** A member that a difference leaves out. */
    private static final class Excluded extends HashTable.Node<Excluded> {
        Excluded(byte[] member) {
            super(member);
        }
    }

    private SortedSetAlgebraCommands() {}

    static List<CommandSpec> commands() {
        return List.of(
                reading("zunion").runs(call -> run(call, Operation.UNION, Use.REPLY)),
                storing("zunionstore")
                        .portability(Portability.REDIS_8.when(SortedSetAlgebraCommands::aggregatesByCount))
                        .runs(call -> run(call, Operation.UNION, Use.STORE)),
                reading("zinter").runs(call -> run(call, Operation.INTERSECTION, Use.REPLY)),
                storing("zinterstore")
                        .portability(Portability.REDIS_8.when(SortedSetAlgebraCommands::aggregatesByCount))
                        .runs(call -> run(call, Operation.INTERSECTION, Use.STORE)),
                reading("zintercard").runs(call -> run(call, Operation.INTERSECTION, Use.COUNT)),
                reading("zdiff").runs(call -> run(call, Operation.DIFFERENCE, Use.REPLY)),
                storing("zdiffstore").runs(call -> run(call, Operation.DIFFERENCE, Use.STORE)));
    }

    private static CommandSpec reading(String name) {
        return command(name, -3)
                .flags(Flag.READONLY, Flag.MOVABLEKEYS)
                .acl(Category.SORTEDSET)
                .countedKeys(1, "RO", "access");
    }

    private static CommandSpec storing(String name) {
        return command(name, -4)
                .flags(Flag.WRITE, Flag.DENYOOM, Flag.MOVABLEKEYS)
                .acl(Category.SORTEDSET)
                .keys(1, 1, 1, "OW", "update")
                .countedKeys(2, "RO", "access")
                .crossSlotWrite(CrossSlotWrite.TO_FIRST_KEY);
    }

    private static void run(Call call, Operation operation, Use use) {
        int countAt = use == Use.STORE ? 2 : 1;
        long keys = call.longArgument(countAt);
        if (keys < 1) {
            throw new CommandException(
                    "ERR at least 1 input key is needed for '" + call.spec().fullName() + "' command");
        }
        if (keys > call.count() - countAt - 1) {
            throw CommandException.syntax();
        }
        SortedSetInput[] inputs = new SortedSetInput[(int) keys];
        RepeatedKeys.check(call, countAt + 1, countAt + 1 + inputs.length);
        for (int i = 0; i < inputs.length; i++) {
            inputs[i] = SortedSetInput.of(call, call.keys().read(call.argument(countAt + 1 + i)));
        }
        Options options = Options.parse(call, operation, use, countAt + 1 + inputs.length, inputs);
        switch (use) {
            case COUNT -> call.reply().integer(intersectionSize(inputs, options.limit));
            case STORE -> {
                SortedSetValue result = result(call, operation, inputs, options.aggregate);
                result.fit(call.limits());
                SortedSetRangeCommands.store(
                        call, call.argument(1), result, call.spec().name());
            }
            case REPLY -> {
                ScoredReply reply = new ScoredReply(call.reply(), options.withScores);
                result(call, operation, inputs, options.aggregate).forEach(reply);
                reply.end();
            }
        }
    }

    /** The options after the keys. The weights are stored in the inputs. */
    private record Options(Aggregate aggregate, boolean withScores, long limit) {
        static Options parse(Call call, Operation operation, Use use, int from, SortedSetInput[] inputs) {
            boolean aggregates = operation != Operation.DIFFERENCE && use != Use.COUNT;
            Aggregate aggregate = Aggregate.SUM;
            boolean withScores = false;
            long limit = 0;
            for (int i = from; i < call.count(); i++) {
                byte[] word = call.argument(i);
                int more = call.count() - 1 - i;
                if (aggregates && more >= inputs.length && Arguments.is(word, "weights")) {
                    for (SortedSetInput input : inputs) {
                        input.weight = Arguments.toDouble(call.argument(++i), "ERR weight value is not a float");
                    }
                } else if (aggregates && more >= 1 && Arguments.is(word, "aggregate")) {
                    aggregate = aggregate(call.argument(++i));
                } else if (use == Use.REPLY && Arguments.is(word, "withscores")) {
                    withScores = true;
                } else if (use == Use.COUNT && more >= 1 && Arguments.is(word, "limit")) {
                    limit = Arguments.toLong(call.argument(++i), 0, Long.MAX_VALUE, "ERR LIMIT can't be negative");
                } else {
                    throw CommandException.syntax();
                }
            }
            return new Options(aggregate, withScores, limit);
        }

        private static Aggregate aggregate(byte[] word) {
            for (Aggregate aggregate : Aggregate.values()) {
                if (Arguments.is(word, aggregate.name().toLowerCase(java.util.Locale.ROOT))) {
                    return aggregate;
                }
            }
            throw CommandException.syntax();
        }
    }

    private static double orZero(double score) {
        return Double.isNaN(score) ? 0 : score;
    }

    /** Sorts the inputs by size, as Redis does. Sums of floating-point numbers depend on the order. */
    private static SortedSetInput[] bySize(SortedSetInput[] inputs) {
        SortedSetInput[] sorted = inputs.clone();
        Arrays.sort(sorted, Comparator.comparingInt(SortedSetInput::size));
        return sorted;
    }

    private static SortedSetValue result(Call call, Operation operation, SortedSetInput[] inputs, Aggregate aggregate) {
        SortedSetValue result = SortedSetValue.indexed();
        switch (operation) {
            case UNION ->
                union(call, bySize(inputs), aggregate)
                        .forEach(total -> addResult(call, result, total.key(), total.score));
            case INTERSECTION -> {
                SortedSetInput[] sorted = bySize(inputs);
                sorted[0].forEach((member, score) -> {
                    double total = intersection(sorted, member, score, aggregate);
                    return Double.isNaN(total) || addResult(call, result, member, total);
                });
            }
            case DIFFERENCE -> {
                Predicate<byte[]> excluded = excluded(inputs);
                inputs[0].forEach((member, score) -> excluded.test(member) || addResult(call, result, member, score));
            }
        }
        return result;
    }

    private static HashTable<Total> union(Call call, SortedSetInput[] inputs, Aggregate aggregate) {
        HashTable<Total> totals = new HashTable<>();
        for (SortedSetInput input : inputs) {
            input.forEach((member, score) -> {
                double weighed = orZero(aggregate.weigh(input, score));
                int hash = HashTable.hash(member);
                Total total = totals.find(member, hash);
                if (total == null) {
                    call.memory().requireWorkingRoom(ObjectSize.MEMBER_BYTES);
                    totals.add(new Total(member, hash, weighed));
                } else {
                    total.score = aggregate.of(total.score, weighed);
                }
                return true;
            });
        }
        return totals;
    }

    /** The aggregated score of a member of the first input; NaN if another input does not contain the member. */
    private static double intersection(SortedSetInput[] inputs, byte[] member, double score, Aggregate aggregate) {
        double total = orZero(aggregate.weigh(inputs[0], score));
        for (int i = 1; i < inputs.length; i++) {
            double other = inputs[i].score(member);
            if (Double.isNaN(other)) {
                return Double.NaN;
            }
            total = aggregate.of(total, aggregate.weigh(inputs[i], other));
        }
        return total;
    }

    /**
     * Returns a test of whether another input contains a member of the first input. As in Redis, there are two ways,
     * and the estimated work decides: look up each member in all other inputs, or walk the other inputs once.
     */
    private static Predicate<byte[]> excluded(SortedSetInput[] inputs) {
        SortedSetInput first = inputs[0];
        SortedSetInput[] others = Arrays.stream(inputs, 1, inputs.length)
                .filter(input -> input.size() > 0)
                .toArray(SortedSetInput[]::new);
        long otherMembers = 0;
        for (SortedSetInput other : others) {
            otherMembers += other.size();
        }
        if ((long) first.size() * others.length / 2 <= first.size() + otherMembers) {
            return member -> isInAny(others, member);
        }
        HashTable<Excluded> excluded = new HashTable<>();
        for (SortedSetInput other : others) {
            other.forEach((member, score) -> {
                if (excluded.find(member) == null && first.contains(member)) {
                    excluded.add(new Excluded(member));
                }
                return true;
            });
        }
        return member -> excluded.find(member) != null;
    }

    private static boolean isInAny(SortedSetInput[] inputs, byte[] member) {
        for (SortedSetInput input : inputs) {
            if (input.contains(member)) {
                return true;
            }
        }
        return false;
    }

    /** The size of the intersection. Counting stops at {@code limit}, unless it is 0. */
    private static int intersectionSize(SortedSetInput[] inputs, long limit) {
        SortedSetInput[] sorted = bySize(inputs);
        int[] size = {0};
        SortedSetValue.Visitor counter = (member, score) -> {
            boolean inAll = true;
            for (int i = 1; i < sorted.length && inAll; i++) {
                inAll = sorted[i].contains(member);
            }
            size[0] += inAll ? 1 : 0;
            return limit == 0 || size[0] < limit;
        };
        if (limit > 0 && limit < sorted[0].size()) {
            sorted[0].scan(counter);
        } else {
            sorted[0].forEach(counter);
        }
        return size[0];
    }

    private static boolean aggregatesByCount(byte[][] effect) {
        return Arguments.contains(effect, 3 + (int) Ascii.toLong(effect[2]), "count");
    }
}
