package dev.rondo.membership.placement;

import dev.rondo.membership.Member;
import dev.rondo.membership.NodeId;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.IntStream;

/** Members and codec round trips for the tests. */
public final class Samples {

    private Samples() {}

    /** The i-th member of a cluster, with an id that depends on {@code i} alone. */
    public static Member member(int i) {
        return member(i, "", 1);
    }

    public static Member member(int i, String zone, int weight) {
        NodeId id = NodeId.random(new SplittableRandom(i));
        return new Member(id, 1000 + i, "127.0.0.1", 7000 + i, 7100 + i, 7200 + i, 17000 + i, zone, weight);
    }

    /** The first members of a cluster. */
    public static List<Member> members(int count) {
        return IntStream.range(0, count).mapToObj(Samples::member).toList();
    }
}
