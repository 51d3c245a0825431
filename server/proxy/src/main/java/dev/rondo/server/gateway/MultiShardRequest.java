package dev.rondo.server.gateway;

import dev.rondo.runtime.NodeRuntime;
import dev.rondo.server.command.CommandSpec;
import dev.rondo.server.command.KeySpec;
import dev.rondo.server.command.Routing.ResponsePolicy;
import dev.rondo.server.keyspace.KeySlot;
import dev.rondo.server.resp.Ascii;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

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

    /**
     * Whether each key has all of its arguments, such as its value in MSET. For counted keys, {@link
     * CommandSpec#maySplit} checks that.
     */
    static boolean isComplete(CommandSpec spec, byte[][] arguments) {
        KeySpec keys = spec.keySpecs().get(0);
        return !keys.isRange() || (arguments.length - 1) % keys.step() == 0;
    }

    /** Splits a complete request by slot. If the keys are counted, each part has its own count, and all options. */
    static MultiShardRequest of(NodeRuntime runtime, CommandSpec spec, byte[][] arguments) {
        KeySpec keySpec = spec.keySpecs().get(0);
        int[] positions = Objects.requireNonNull(keySpec.positions(arguments));
        Map<Integer, List<Integer>> keysBySlot = new LinkedHashMap<>();
        for (int key = 0; key < positions.length; key++) {
            keysBySlot
                    .computeIfAbsent(KeySlot.of(arguments[positions[key]]), slot -> new ArrayList<>(1))
                    .add(key);
        }
        int step = keySpec.step();
        int options = arguments.length - keySpec.first() - positions.length * step;
        List<Part> parts = new ArrayList<>();
        keysBySlot.forEach((slot, keys) -> {
            byte[][] command = new byte[keySpec.first() + keys.size() * step + options][];
            command[0] = arguments[0];
            if (!keySpec.isRange()) {
                command[keySpec.countAt()] = Ascii.decimal(keys.size());
            }
            for (int i = 0; i < keys.size(); i++) {
                System.arraycopy(arguments, positions[keys.get(i)], command, keySpec.first() + i * step, step);
            }
            System.arraycopy(arguments, arguments.length - options, command, command.length - options, options);
            parts.add(new Part(slot, command, keys));
        });
        return new MultiShardRequest(parts, ReplyAggregator.of(spec, runtime));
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
