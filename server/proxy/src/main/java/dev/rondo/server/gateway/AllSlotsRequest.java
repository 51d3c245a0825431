package dev.rondo.server.gateway;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.function.Consumer;

/**
 * A command on all keys, such as KEYS or FLUSHALL. It covers each slot exactly once, or fails. Each node is asked for
 * the slots that it seems to serve, and tells which of them it has covered: see {@link
 * dev.rondo.server.command.SlotScope}. The next round asks for the rest. A node that covers nothing refuses, so each
 * round makes progress or ends the command. Confined to one event loop.
 */
final class AllSlotsRequest {
    private final ProxySession session;
    private final Router router;
    private final byte[][] arguments;
    private final ReplyAggregator aggregator;
    private final Consumer<byte[]> onReply;
    private final BitSet missing;
    private final List<byte[]> replies = new ArrayList<>();

    /** @param slots the slots to cover; not empty */
    AllSlotsRequest(
            ProxySession session,
            Router router,
            byte[][] arguments,
            BitSet slots,
            ReplyAggregator aggregator,
            Consumer<byte[]> onReply) {
        this.session = session;
        this.router = router;
        this.arguments = arguments;
        this.aggregator = aggregator;
        this.onReply = onReply;
        this.missing = (BitSet) slots.clone();
    }

    /** Asks for the slots that are not covered yet. */
    void start() {
        List<BitSet> slotsByNode = router.slotsByNode(missing);
        ReplyCollector round = new ReplyCollector(session, slotsByNode.size(), this::take);
        for (int i = 0; i < slotsByNode.size(); i++) {
            BitSet share = slotsByNode.get(i);
            session.submit(new ForwardedRequest(
                            session, arguments, share.nextSetBit(0), !aggregator.changesState(), round.callbackFor(i))
                    .limitedTo(share)
                    .partOf(round));
        }
    }

    private void take(List<byte[]> round) {
        for (byte[] reply : round) {
            if (EncodedReplies.isError(reply)) {
                replies.add(reply);
            } else {
                List<byte[]> halves = EncodedReplies.elements(reply);
                replies.add(halves.get(0));
                missing.andNot(BitSet.valueOf(EncodedReplies.text(halves.get(1))));
            }
        }
        if (missing.isEmpty() || round.stream().anyMatch(EncodedReplies::isError)) {
            onReply.accept(aggregator.aggregate(replies));
        } else {
            start();
        }
    }
}
