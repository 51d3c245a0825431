package dev.rondo.server.gateway;

import dev.rondo.runtime.NodeRuntime;
import dev.rondo.server.command.CommandSpec;
import dev.rondo.server.command.Errors;
import dev.rondo.server.command.Flag;
import dev.rondo.server.command.Routing.ResponsePolicy;
import dev.rondo.server.dispatch.PartialErrors;
import dev.rondo.server.resp.Ascii;
import dev.rondo.server.resp.ReplyWriter;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.random.RandomGenerator;

/**
 * Makes one reply of the replies to the parts of a command. For one thread.
 *
 * @param isWrite whether the parts change keys
 * @param random chooses among the replies to RANDOMKEY
 */
record ReplyAggregator(ResponsePolicy policy, boolean isWrite, RandomGenerator random) {
    private static final byte[] NOT_BUSY = ForwardedRequest.error(Errors.NOT_BUSY);
    private static final byte[] NO_SUCH_CLIENT = ForwardedRequest.error(Errors.NO_SUCH_CLIENT);

    static ReplyAggregator of(CommandSpec spec, NodeRuntime runtime) {
        return new ReplyAggregator(
                spec.routing().response(),
                spec.is(Flag.WRITE),
                () -> runtime.random().nextLong());
    }

    /** Whether the parts change keys or the state of nodes. */
    boolean changesState() {
        return isWrite || policy == ResponsePolicy.ALL_SUCCEEDED || skipsNodes();
    }

    /** Whether the command can find nothing to do on some nodes. */
    private boolean skipsNodes() {
        return policy == ResponsePolicy.ONE_SUCCEEDED || policy == ResponsePolicy.KILLED_CLIENTS;
    }

    /**
     * Merges replies. An error of any part is an error of the whole. It looks like a refusal only if no part has
     * changed anything.
     *
     * @param request the arguments of the command, if the policy needs them
     */
    byte[] aggregate(List<byte[]> all, byte[]... request) {
        List<byte[]> replies = skipsNodes() ? ofConcernedNodes(all) : all;
        List<String> errors = replies.stream()
                .filter(EncodedReplies::isError)
                .map(ForwardedRequest::text)
                .toList();
        if (errors.isEmpty()) {
            return ofSuccesses(replies, request);
        }
        String error =
                errors.stream().filter(PartialErrors::admitsChanges).findFirst().orElse(errors.get(0));
        boolean isPartial = changesState() && replies.stream().anyMatch(this::showsChange);
        return ForwardedRequest.error(isPartial ? PartialErrors.ofParts(error) : error);
    }

    private boolean showsChange(byte[] reply) {
        return !EncodedReplies.isError(reply) && (!EncodedReplies.isInteger(reply) || EncodedReplies.number(reply) > 0);
    }

    private static List<byte[]> ofConcernedNodes(List<byte[]> replies) {
        List<byte[]> concerned = replies.stream()
                .filter(reply -> !Arrays.equals(reply, NOT_BUSY) && !Arrays.equals(reply, NO_SUCH_CLIENT))
                .toList();
        return concerned.isEmpty() ? replies : concerned;
    }

    private byte[] ofSuccesses(List<byte[]> replies, byte[][] request) {
        byte[] first = replies.get(0);
        return switch (policy) {
            case ALL_SUCCEEDED, ONE_SUCCEEDED -> first;
            case AGG_SUM -> sum(replies);
            case KILLED_CLIENTS -> EncodedReplies.isInteger(first) ? sum(replies) : first;
            case AGG_LOGICAL_OR -> logicalOr(replies);
            case DEFAULT -> concatenation(replies);
            case RANDOM -> random(replies);
            case COMMON_DIRECTIVES -> commonDirectives(replies, request);
            case LINES -> EncodedReplies.withText(first, Ascii.bytes(String.join("", texts(replies))));
            case INFO -> EncodedReplies.withText(first, Ascii.bytes(InfoAggregator.merge(texts(replies))));
        };
    }

    private static List<String> texts(List<byte[]> replies) {
        return replies.stream()
                .map(reply -> Ascii.string(EncodedReplies.text(reply)))
                .toList();
    }

    private static byte[] sum(List<byte[]> replies) {
        return EncodedReplies.integer(
                replies.stream().mapToLong(EncodedReplies::number).sum());
    }

    /** For arrays of the same length with 0 and 1: 1 where any node says so. */
    private static byte[] logicalOr(List<byte[]> replies) {
        List<byte[]> merged = new ArrayList<>(EncodedReplies.elements(replies.get(0)));
        for (byte[] reply : replies) {
            List<byte[]> flags = EncodedReplies.elements(reply);
            for (int i = 0; i < merged.size(); i++) {
                if (EncodedReplies.number(flags.get(i)) == 1) {
                    merged.set(i, flags.get(i));
                }
            }
        }
        return EncodedReplies.array(merged);
    }

    private static byte[] concatenation(List<byte[]> replies) {
        long count = replies.stream().mapToLong(EncodedReplies::number).sum();
        List<ByteBuffer> contents = replies.stream()
                .map(reply -> ByteBuffer.wrap(reply).position(EncodedReplies.headerEnd(reply)))
                .toList();
        return EncodedReplies.array(count, contents);
    }

    private byte[] random(List<byte[]> replies) {
        List<byte[]> present =
                replies.stream().filter(reply -> !EncodedReplies.isNull(reply)).toList();
        return present.isEmpty() ? replies.get(0) : present.get(random.nextInt(present.size()));
    }

    /** The cluster has no value for a directive that differs. A pattern does not match it, and its name is an error. */
    private static byte[] commonDirectives(List<byte[]> replies, byte[][] request) {
        Map<String, Set<String>> values = new LinkedHashMap<>();
        for (byte[] reply : replies) {
            List<String> words = texts(EncodedReplies.elements(reply));
            for (int i = 0; i < words.size(); i += 2) {
                values.computeIfAbsent(words.get(i), name -> new HashSet<>()).add(words.get(i + 1));
            }
        }
        for (byte[] name : request) {
            if (values.getOrDefault(Ascii.string(name), Set.of()).size() > 1) {
                return ForwardedRequest.error("ERR The nodes have different values for '" + Ascii.string(name)
                        + "'. Ask each at its client port");
            }
        }
        values.values().removeIf(distinct -> distinct.size() > 1);
        ReplyWriter common = new ReplyWriter();
        common.resp3(replies.get(0)[0] == '%');
        common.map(values.size());
        values.forEach((name, value) -> {
            common.bulk(Ascii.bytes(name));
            common.bulk(Ascii.bytes(value.iterator().next()));
        });
        return common.toByteArray();
    }
}
