package dev.rondo.membership.placement.table;

import dev.rondo.membership.Member;

/**
 * A node that the cluster expects back.
 *
 * @param member the node as it has announced itself last
 * @param sinceMs when a coordinator has first missed it, by the wall clock
 */
public record AwayMember(Member member, long sinceMs) {}
