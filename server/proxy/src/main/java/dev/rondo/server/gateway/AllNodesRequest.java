package dev.rondo.server.gateway;

import static dev.rondo.server.commit.CommitMode.MAY_OR_MAY_NOT;

import dev.rondo.membership.Member;
import dev.rondo.membership.NodeId;
import dev.rondo.server.command.Routing.ResponsePolicy;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/**
 * A command about the state of nodes, such as CONFIG SET. It runs on each node that this one reaches, and has one
 * reply. A node that is down has nothing to show, but a change that misses it is no success. Confined to one event
 * loop.
 */
final class AllNodesRequest {
    private static final byte[] LEFT =
            ForwardedRequest.error("ERR This node is leaving the cluster" + MAY_OR_MAY_NOT + "have run the command");

    private final ProxySession session;
    private final Router router;
    private final byte[][] arguments;

    AllNodesRequest(ProxySession session, Router router, byte[]... arguments) {
        this.session = session;
        this.router = router;
        this.arguments = arguments;
    }

    /** Sends the command to each node, and passes one reply on. */
    void start(ReplyAggregator aggregator, Consumer<byte[]> onReply) {
        List<Member> members = members();
        send(members, replies -> onReply.accept(merge(aggregator, members, replies)));
    }

    /** Sends the command to each node, and passes all replies on. Some can be {@link ForwardedRequest#GONE}. */
    void collect(Consumer<List<byte[]>> onReplies) {
        send(members(), onReplies);
    }

    /** This node comes first. */
    private List<Member> members() {
        List<Member> members = new ArrayList<>(router.members());
        members.removeIf(router::isSelf);
        members.add(0, router.self());
        return members;
    }

    private void send(List<Member> members, Consumer<List<byte[]>> onReplies) {
        ReplyCollector replies = new ReplyCollector(session, members.size(), onReplies);
        for (int i = 0; i < members.size(); i++) {
            session.submit(ForwardedRequest.to(members.get(i), session, arguments, replies.callbackFor(i))
                    .exclusive());
        }
    }

    @SuppressWarnings("ReferenceEquality")
    private byte[] merge(ReplyAggregator aggregator, List<Member> asked, List<byte[]> replies) {
        if (replies.get(0) == ForwardedRequest.GONE) {
            return LEFT;
        }
        Map<NodeId, byte[]> byNode = new LinkedHashMap<>();
        for (int i = 0; i < asked.size(); i++) {
            if (replies.get(i) != ForwardedRequest.GONE) {
                byNode.put(asked.get(i).id(), replies.get(i));
            }
        }
        if (aggregator.policy() == ResponsePolicy.ALL_SUCCEEDED) {
            for (Member member : router.knownMembers()) {
                byNode.putIfAbsent(
                        member.id(), ForwardedRequest.error("ERR The node " + member.address() + " was not reached"));
            }
        }
        return aggregator.aggregate(List.copyOf(byNode.values()), arguments);
    }
}
