package dev.rondo.server.gateway;

import static dev.rondo.server.commit.CommitMode.MAY_OR_MAY_NOT;

import dev.rondo.membership.Member;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/**
 * A command about the state of nodes, such as CONFIG SET. It runs on each node that this one reaches, and has one
 * reply. A node that leaves meanwhile does not count, like one that has left before. Confined to one event loop.
 */
final class AllNodesRequest {
    private static final byte[] LEFT =
            ForwardedRequest.error("ERR This node is leaving the cluster" + MAY_OR_MAY_NOT + "have run the command");

    private final ProxySession session;
    private final Router router;
    private final byte[][] arguments;
    private final ReplyAggregator aggregator;
    private final Consumer<byte[]> onReply;

    AllNodesRequest(
            ProxySession session,
            Router router,
            byte[][] arguments,
            ReplyAggregator aggregator,
            Consumer<byte[]> onReply) {
        this.session = session;
        this.router = router;
        this.arguments = arguments;
        this.aggregator = aggregator;
        this.onReply = onReply;
    }

    /** Sends the command to each node. */
    void start() {
        List<Member> members = new ArrayList<>(router.members());
        members.removeIf(router::isSelf);
        members.add(0, router.self());
        ReplyCollector replies = new ReplyCollector(session, members.size(), this::take);
        for (int i = 0; i < members.size(); i++) {
            session.submit(ForwardedRequest.to(members.get(i), session, arguments, replies.callbackFor(i))
                    .exclusive());
        }
    }

    private void take(List<byte[]> all) {
        List<byte[]> present =
                all.stream().filter(reply -> reply != ForwardedRequest.GONE).toList();
        onReply.accept(all.get(0) == ForwardedRequest.GONE ? LEFT : aggregator.aggregate(present));
    }
}
