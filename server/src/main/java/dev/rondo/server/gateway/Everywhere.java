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
final class Everywhere {
    private static final byte[] LEFT =
            Request.error("ERR This node is leaving the cluster" + MAY_OR_MAY_NOT + "have run the command");

    private final Guest guest;
    private final Peers peers;
    private final byte[][] arguments;
    private final Merge merge;
    private final Consumer<byte[]> answer;

    Everywhere(Guest guest, Peers peers, byte[][] arguments, Merge merge, Consumer<byte[]> answer) {
        this.guest = guest;
        this.peers = peers;
        this.arguments = arguments;
        this.merge = merge;
        this.answer = answer;
    }

    /** Sends the command to each node. */
    void start() {
        List<Member> members = new ArrayList<>(peers.members());
        members.removeIf(peers::isSelf);
        members.add(0, peers.self());
        Gathered replies = new Gathered(guest, members.size(), this::take);
        for (int i = 0; i < members.size(); i++) {
            guest.submit(Request.to(members.get(i), guest, arguments, replies.answerOf(i))
                    .alone());
        }
    }

    private void take(List<byte[]> all) {
        List<byte[]> present =
                all.stream().filter(reply -> reply != Request.GONE).toList();
        answer.accept(all.get(0) == Request.GONE ? LEFT : merge.ofAll(present));
    }
}
