package dev.rondo.server.gateway;

import dev.rondo.server.command.CommandSpec;
import dev.rondo.server.command.Routing.ResponsePolicy;
import dev.rondo.server.keyspace.KeySlot;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * A command on several keys as one command for each slot, and the reply to it from the replies to these. The commands
 * run independently, so others can see some of them done and others not. Immutable.
 *
 * @param parts the commands, one for each slot, in the order of their first keys
 */
record MultiShardRequest(List<Part> parts, ReplyAggregator aggregator) {
    /**
     * The command for one slot.
     *
     * @param keyIndexes the positions of its keys among the keys of the whole command
     */
    record Part(int slot, byte[][] arguments, List<Integer> keyIndexes) {}

    /** Whether each key has all of its arguments, such as its value in MSET. */
    static boolean isComplete(CommandSpec spec, byte[][] arguments) {
        return (arguments.length - 1) % step(spec) == 0;
    }

    private static int step(CommandSpec spec) {
        return spec.keySpecs().get(0).step();
    }

    /** Splits a complete request by slot. */
    static MultiShardRequest of(CommandSpec spec, byte[][] arguments) {
        int step = step(spec);
        Map<Integer, List<Integer>> keysBySlot = new LinkedHashMap<>();
        for (int key = 0; 1 + key * step < arguments.length; key++) {
            keysBySlot
                    .computeIfAbsent(KeySlot.of(arguments[1 + key * step]), slot -> new ArrayList<>(1))
                    .add(key);
        }
        List<Part> parts = new ArrayList<>();
        keysBySlot.forEach((slot, keys) -> {
            byte[][] command = new byte[1 + keys.size() * step][];
            command[0] = arguments[0];
            for (int i = 0; i < keys.size(); i++) {
                System.arraycopy(arguments, 1 + keys.get(i) * step, command, 1 + i * step, step);
            }
            parts.add(new Part(slot, command, keys));
        });
        return new MultiShardRequest(parts, ReplyAggregator.of(spec));
    }

    /** The reply to the whole command. */
    byte[] merge(List<byte[]> replies) {
        boolean hasValues = aggregator.policy() == ResponsePolicy.DEFAULT
                && replies.stream().noneMatch(EncodedReplies::isError);
        return hasValues ? inKeyOrder(replies) : aggregator.aggregate(replies);
    }

    private byte[] inKeyOrder(List<byte[]> replies) {
        int keys = parts.stream().mapToInt(part -> part.keyIndexes.size()).sum();
        ByteBuffer[] values = new ByteBuffer[keys];
        for (int part = 0; part < parts.size(); part++) {
            Iterator<ByteBuffer> elements =
                    EncodedReplies.slices(replies.get(part)).iterator();
            parts.get(part).keyIndexes.forEach(key -> values[key] = elements.next());
        }
        return EncodedReplies.array(keys, Arrays.asList(values));
    }
}
