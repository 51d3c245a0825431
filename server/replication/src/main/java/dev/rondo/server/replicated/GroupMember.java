package dev.rondo.server.replicated;

import dev.rondo.membership.Member;

/**
 * A node of a replicated server.
 *
 * @param sentinelPort 0 if it has none
 * @param isVoter false until a new node has caught up for the first time
 * @param isUp whether any node has heard it lately
 * @param isInSync whether it has applied almost all committed changes
 * @param offset the number of changes that it had applied at its last heartbeat
 * @param lagSeconds the age of the oldest change that it lacks; 0 unless this node is the primary
 */
public record GroupMember(
        Member member,
        int sentinelPort,
        boolean isVoter,
        boolean isUp,
        boolean isInSync,
        long offset,
        long lagSeconds) {}
