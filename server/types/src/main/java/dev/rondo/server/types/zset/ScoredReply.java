package dev.rondo.server.types.zset;

import dev.rondo.server.encoding.ScoreText;
import dev.rondo.server.resp.ReplyWriter;

/**
 * Writes members of a sorted set as an array. If scores are included, members and scores form pairs in RESP3, and
 * alternate in RESP2.
 */
final class ScoredReply implements SortedSetValue.Visitor {
    private final ReplyWriter reply;
    private final boolean withScores;
    private final boolean inPairs;
    private final int mark;
    private int count;

    ScoredReply(ReplyWriter reply, boolean withScores) {
        this(reply, withScores, withScores && reply.isResp3());
    }

    private ScoredReply(ReplyWriter reply, boolean withScores, boolean inPairs) {
        this.reply = reply;
        this.withScores = withScores;
        this.inPairs = inPairs;
        this.mark = reply.mark();
    }

    /** Writes an array of pairs in both protocols. */
    static ScoredReply ofPairs(ReplyWriter reply) {
        return new ScoredReply(reply, true, true);
    }

    /** Writes an array of alternating members and scores in both protocols. */
    static ScoredReply inTurn(ReplyWriter reply) {
        return new ScoredReply(reply, true, false);
    }

    @Override
    public boolean visit(byte[] member, double score) {
        element(reply, member, score, withScores, inPairs);
        count++;
        return true;
    }

    /** Writes one element of an array. The header of the array must already be written. */
    static void element(ReplyWriter reply, SortedSetValue.Scored member, boolean withScores) {
        element(reply, member.member(), member.score(), withScores, withScores && reply.isResp3());
    }

    private static void element(ReplyWriter reply, byte[] member, double score, boolean withScore, boolean inPair) {
        if (inPair) {
            reply.array(2);
        }
        reply.bulk(member);
        if (withScore) {
            score(reply, score);
        }
    }

    /** Must be called after the last member. */
    void end() {
        reply.arrayAt(mark, withScores && !inPairs ? 2 * count : count);
    }

    static void score(ReplyWriter reply, double score) {
        reply.doubleText(ScoreText.text(score));
    }
}
