package dev.rondo.server.gateway;

import dev.rondo.membership.Member;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/**
 * A command that runs on all nodes, and has one reply. If a node leaves meanwhile, the command runs again on those that
 * are left, because they have taken over its slots. Confined to one event loop.
 */
final class Everywhere {
    private static final int MOST_ATTEMPTS = 5;

    private final Guest guest;
    private final Peers peers;
    private final byte[][] arguments;
    private final Merge merge;
    private final Consumer<byte[]> answer;
    private int attempts;

    Everywhere(Guest guest, Peers peers, byte[][] arguments, Merge merge, Consumer<byte[]> answer) {
        this.guest = guest;
        this.peers = peers;
        this.arguments = arguments;
        this.merge = merge;
        this.answer = answer;
    }

    /** Sends the command to each node. */
    void start() {
        attempts++;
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
        if (all.stream().noneMatch(each -> each == Request.GONE)) {
            answer.accept(merge.ofAll(all));
        } else if (attempts < MOST_ATTEMPTS) {
            start();
        } else {
            answer.accept(Request.error("TRYAGAIN Nodes left the cluster during the command"));
        }
    }
}
