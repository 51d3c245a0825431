package dev.rondo.server.cluster.commands;

import dev.rondo.server.command.Arguments;
import dev.rondo.server.command.Call;
import dev.rondo.server.command.CommandException;
import dev.rondo.server.keyspace.KeySlot;
import dev.rondo.server.keyspace.Slot;
import dev.rondo.server.metrics.SlotLoad;
import dev.rondo.server.resp.Ascii;
import dev.rondo.server.resp.ReplyWriter;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * CLUSTER SLOT-STATS: the load of the slots that this node serves. Without cluster-slot-stats-enabled, it has only the
 * number of keys. Reads the slots without their locks, so the stats of one slot may be from slightly different
 * moments.
 */
final class SlotStatsCommand {
    private static final List<String> METRICS =
            List.of("key-count", "memory-bytes", "cpu-usec", "network-bytes-in", "network-bytes-out");

    private final Supplier<@Nullable SlotLoad> measured;

    /** {@code measured} returns null while the load of slots is not measured. */
    SlotStatsCommand(Supplier<@Nullable SlotLoad> measured) {
        this.measured = measured;
    }

    /** The stats of one slot, in the order of the metrics. */
    private record Row(int slot, long[] stats) {
        static Row of(Slot slot, @Nullable SlotLoad load) {
            int index = slot.index();
            return new Row(
                    index,
                    load == null
                            ? new long[] {slot.size()}
                            : new long[] {
                                slot.size(),
                                slot.bytes(),
                                load.microseconds(index),
                                load.bytesIn(index),
                                load.bytesOut(index)
                            });
        }
    }

    void reply(Call call) {
        SlotLoad load = measured.get();
        List<String> metrics = load == null ? METRICS.subList(0, 1) : METRICS;
        Stream<Row> rows;
        if (Arguments.is(call.argument(2), "slotsrange") && call.count() == 5) {
            int first = ClusterCommands.slotNumber(call, 3);
            int last = ClusterCommands.slotNumber(call, 4);
            if (first > last) {
                throw new CommandException(
                        "ERR Start slot number " + first + " is greater than end slot number " + last);
            }
            rows = rows(call.keyspace().slots().subList(first, last + 1), load);
        } else if (Arguments.is(call.argument(2), "orderby")) {
            rows = new Order(call, metrics).apply(rows(call.keyspace().slots(), load));
        } else {
            throw new CommandException(
                    "ERR unknown subcommand or wrong number of arguments for 'SLOT-STATS'. Try CLUSTER HELP.");
        }
        write(call.reply(), metrics, rows.toList());
    }

    private static Stream<Row> rows(List<Slot> slots, @Nullable SlotLoad load) {
        return slots.stream().filter(Slot::isServed).map(slot -> Row.of(slot, load));
    }

    private static void write(ReplyWriter reply, List<String> metrics, List<Row> rows) {
        reply.array(rows.size());
        for (Row row : rows) {
            reply.array(2);
            reply.integer(row.slot);
            reply.map(metrics.size());
            for (int i = 0; i < metrics.size(); i++) {
                reply.bulk(metrics.get(i));
                reply.integer(row.stats[i]);
            }
        }
    }

    /** ORDERBY and its options. */
    private static final class Order {
        private final int column;
        private boolean isAscending;
        private int limit = KeySlot.SLOTS;

        Order(Call call, List<String> metrics) {
            column = metrics.indexOf(Ascii.string(call.argument(3)).toLowerCase(Locale.ROOT));
            if (column < 0) {
                throw new CommandException("ERR Unrecognized sort metric for ORDERBY.");
            }
            int limits = 0;
            int directions = 0;
            for (int i = 4; i < call.count(); i++) {
                byte[] word = call.argument(i);
                if (Arguments.is(word, "limit") && i + 1 < call.count()) {
                    limit = limit(call.argument(++i));
                    limits++;
                } else if (Arguments.is(word, "asc") || Arguments.is(word, "desc")) {
                    isAscending = Arguments.is(word, "asc");
                    directions++;
                } else {
                    throw CommandException.syntax();
                }
                if (limits > 1 || directions > 1) {
                    throw new CommandException("ERR Multiple filters of the same type are disallowed.");
                }
            }
        }

        private static int limit(byte[] text) {
            return (int) Arguments.toLong(
                    text, 1, KeySlot.SLOTS, "ERR Limit has to lie in between 1 and 16384 (maximum number of slots).");
        }

        /** Slots with the same figure are in ascending order. */
        Stream<Row> apply(Stream<Row> rows) {
            Comparator<Row> ascending = Comparator.comparingLong(row -> row.stats[column]);
            return rows.sorted((isAscending ? ascending : ascending.reversed()).thenComparingInt(Row::slot))
                    .limit(limit);
        }
    }
}
