package dev.rondo.server.gateway;

import dev.rondo.server.command.CommandSpec;
import dev.rondo.server.command.Errors;
import dev.rondo.server.command.Flag;
import dev.rondo.server.command.Routing.ResponsePolicy;
import dev.rondo.server.dispatch.PartialErrors;
import dev.rondo.server.resp.Ascii;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Makes one reply of the replies to the parts of a command. Pure functions.
 *
 * @param isWrite whether the parts change keys
 */
record ReplyAggregator(ResponsePolicy policy, boolean isWrite) {
    private static final byte[] NOT_BUSY = ForwardedRequest.error(Errors.NOT_BUSY);
    private static final String KEYSPACE = "# Keyspace\r\n";
    private static final Pattern KEYS = Pattern.compile("db0:keys=(\\d+),expires=(\\d+),avg_ttl=(\\d+)([^\r]*)\r\n");

    static ReplyAggregator of(CommandSpec spec) {
        return new ReplyAggregator(spec.routing().response(), spec.is(Flag.WRITE));
    }

    /** Whether the parts change keys or the state of nodes. */
    boolean changesState() {
        return isWrite || policy == ResponsePolicy.ALL_SUCCEEDED || policy == ResponsePolicy.ONE_SUCCEEDED;
    }

    /**
     * Merges replies. An error of any part is an error of the whole. It looks like a refusal only if no part has
     * changed anything.
     */
    byte[] aggregate(List<byte[]> all) {
        List<byte[]> replies = policy == ResponsePolicy.ONE_SUCCEEDED ? ofBusyNodes(all) : all;
        List<String> errors = replies.stream()
                .filter(EncodedReplies::isError)
                .map(ForwardedRequest::text)
                .toList();
        if (errors.isEmpty()) {
            return ofSuccesses(replies);
        }
        String error =
                errors.stream().filter(PartialErrors::admitsChanges).findFirst().orElse(errors.get(0));
        boolean isPartial = changesState() && replies.stream().anyMatch(this::showsChange);
        return ForwardedRequest.error(isPartial ? PartialErrors.ofParts(error) : error);
    }

    private boolean showsChange(byte[] reply) {
        return !EncodedReplies.isError(reply) && (policy != ResponsePolicy.AGG_SUM || EncodedReplies.number(reply) > 0);
    }

    private static List<byte[]> ofBusyNodes(List<byte[]> replies) {
        List<byte[]> busy = replies.stream()
                .filter(reply -> !Arrays.equals(reply, NOT_BUSY))
                .toList();
        return busy.isEmpty() ? replies : busy;
    }

    private byte[] ofSuccesses(List<byte[]> replies) {
        return switch (policy) {
            case ALL_SUCCEEDED, ONE_SUCCEEDED -> replies.get(0);
            case AGG_SUM ->
                EncodedReplies.integer(
                        replies.stream().mapToLong(EncodedReplies::number).sum());
            case AGG_LOGICAL_AND -> logicalAnd(replies);
            case DEFAULT -> concatenation(replies);
            case RANDOM -> random(replies);
            case INFO -> info(replies);
        };
    }

    /** For arrays of the same length with 0 and 1: 1 where all nodes say so. */
    private static byte[] logicalAnd(List<byte[]> replies) {
        List<List<byte[]>> columns =
                replies.stream().map(EncodedReplies::elements).toList();
        List<byte[]> least = new ArrayList<>(columns.get(0));
        for (int i = 0; i < least.size(); i++) {
            int at = i;
            least.set(
                    i,
                    EncodedReplies.integer(columns.stream()
                            .mapToLong(column -> EncodedReplies.number(column.get(at)))
                            .min()
                            .orElse(0)));
        }
        return EncodedReplies.array(least);
    }

    private static byte[] concatenation(List<byte[]> replies) {
        long count = replies.stream().mapToLong(EncodedReplies::number).sum();
        List<ByteBuffer> contents = replies.stream()
                .map(reply -> ByteBuffer.wrap(reply).position(EncodedReplies.headerEnd(reply)))
                .toList();
        return EncodedReplies.array(count, contents);
    }

    private static byte[] random(List<byte[]> replies) {
        List<byte[]> present =
                replies.stream().filter(reply -> !EncodedReplies.isNull(reply)).toList();
        return present.isEmpty()
                ? replies.get(0)
                : present.get(ThreadLocalRandom.current().nextInt(present.size()));
    }

    /** The first text as if its node were a plain server, with the keys of all nodes. */
    private static byte[] info(List<byte[]> replies) {
        String text = Ascii.string(EncodedReplies.text(replies.get(0)))
                .replace("redis_mode:cluster", "redis_mode:standalone")
                .replaceAll("connected_slaves:\\d+", "connected_slaves:0")
                .replaceAll("slave\\d+:[^\r]*\r\n", "")
                .replaceAll("# Cluster\r\n[^#]*(?=\r\n#|$)", "# Cluster\r\ncluster_enabled:0\r\n");
        String keys = allKeys(replies.stream().map(reply -> Ascii.string(EncodedReplies.text(reply))));
        text = text.replaceAll("db0:[^\r]*\r\n", "").replace(KEYSPACE, KEYSPACE + keys);
        return EncodedReplies.withText(replies.get(0), Ascii.bytes(text));
    }

    private static String allKeys(Stream<String> texts) {
        List<Matcher> nodes = texts.map(KEYS::matcher).filter(Matcher::find).toList();
        long keys = sum(nodes, 1);
        long expires = sum(nodes, 2);
        long ttlMs = nodes.stream()
                .mapToLong(node -> Long.parseLong(node.group(2)) * Long.parseLong(node.group(3)))
                .sum();
        return keys == 0
                ? ""
                : "db0:keys=" + keys + ",expires=" + expires + ",avg_ttl=" + (expires == 0 ? 0 : ttlMs / expires)
                        + nodes.stream().limit(1).map(node -> node.group(4)).collect(Collectors.joining()) + "\r\n";
    }

    private static long sum(List<Matcher> nodes, int group) {
        return nodes.stream()
                .mapToLong(node -> Long.parseLong(node.group(group)))
                .sum();
    }
}
