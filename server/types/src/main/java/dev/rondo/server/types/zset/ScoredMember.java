package dev.rondo.server.types.zset;

import dev.rondo.server.encoding.HashTable;

/** A member of a large sorted set with its score. A new score needs a new node, so the order of nodes never changes. */
final class ScoredMember extends HashTable.Node<ScoredMember> {
    final double score;

    ScoredMember(byte[] member, int hash, double score) {
        super(member, hash);
        this.score = score;
    }
}
