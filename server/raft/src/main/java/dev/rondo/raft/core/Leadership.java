package dev.rondo.raft.core;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * A leader's part in one term: it sends entries, counts acknowledgements, commits, confirms reads and hands over. Its
 * log only grows. Inputs only note what has happened; {@link #work} draws the conclusions.
 */
final class Leadership {
    /** How many entries a learner may be behind when it becomes a voter (thesis 4.2.1). */
    private static final long MAX_LAG_OF_NEW_VOTER = 1000;

    /** A follower's {@link Recovery}, which ends when the entry at the index is committed. */
    private record Restart(long nonce, long index) {}

    private final MemberId self;
    private final long term;
    private final RaftLog log;
    private final Outbox outbox;
    private final RaftOptions options;
    private final Set<Rule> rules;

    private final Map<MemberId, Progress> followers = new LinkedHashMap<>();
    private final Map<MemberId, Restart> restarts = new LinkedHashMap<>();
    private final long firstIndex;
    private long storedIndex;
    private int ticksToHeartbeat;

    private long round;
    private boolean isRoundWanted;
    private Flow flow = Flow.MOVING; // at the last tick

    private @Nullable MemberId successor;
    private boolean isSuccessorAsked;
    private int ticksToSucceed;

    Leadership(MemberId self, long term, RaftLog log, Outbox outbox, RaftOptions options, Set<Rule> rules) {
        this.self = self;
        this.term = term;
        this.log = log;
        this.outbox = outbox;
        this.options = options;
        this.rules = rules;
        // The vote for this term is on disk, and it was written after all entries that the log has now.
        this.storedIndex = log.lastIndex();
        this.ticksToHeartbeat = options.heartbeatTicks();
        this.firstIndex = append(new Entry.TermStart()).index();
        followMembers();
    }

    // ---- wishes ----

    /** Returns the position of the new entry, or null while the leadership is being transferred. */
    @Nullable Position propose(ByteBuffer command) {
        return successor == null ? append(new Entry.Command(command)) : null;
    }

    private Position append(Entry.Content content) {
        log.append(new Entry(log.lastIndex() + 1, term, content));
        return log.last();
    }

    /** Returns null if it is too early for a change, or if it changes nothing. */
    @Nullable Position change(Members next) {
        if (successor != null || next.equals(log.members()) || !mayChange()) {
            return null;
        }
        Position position = append(next);
        followMembers();
        return position;
    }

    private boolean mayChange() {
        boolean isLastCommitted = log.membersIndex() <= log.commitIndex();
        return (isLastCommitted || !rules.contains(Rule.CHANGE_ONE_AT_A_TIME))
                && (hasCommitted() || !rules.contains(Rule.CHANGE_AFTER_FIRST_COMMIT));
    }

    /** Whether an entry of this term is committed. From then on this leader knows everything that is committed. */
    boolean hasCommitted() {
        return log.commitIndex() >= firstIndex;
    }

    /** See {@link RaftGroup#hasCaughtUp}. */
    boolean hasCaughtUp(MemberId member) {
        Progress progress = followers.get(member);
        return progress != null
                && progress.isAnswering()
                && progress.isInSync()
                && progress.flow() == Flow.MOVING
                && !progress.isOnProbation()
                && progress.matchIndex() >= firstIndex
                && progress.matchIndex() + MAX_LAG_OF_NEW_VOTER >= log.lastIndex();
    }

    /** The number of entries that the slowest follower lacks. */
    long lag() {
        return followers.values().stream()
                .mapToLong(each -> log.lastIndex() - Math.max(0, each.matchIndex()))
                .max()
                .orElse(0);
    }

    List<FollowerStatus> followers() {
        Members members = log.members();
        List<FollowerStatus> all = new ArrayList<>(followers.size());
        followers.forEach((member, each) -> all.add(new FollowerStatus(
                member,
                members.isVoter(member),
                each.receivedIndex(),
                each.matchIndex(),
                each.isAnswering(),
                each.isInSync())));
        return all;
    }

    long storedIndex() {
        return storedIndex;
    }

    /** See {@link RaftGroup#receivedIndex}. The only voter has no second copy, so it needs its disk. */
    long receivedIndex() {
        boolean areMembersCommitted =
                log.membersIndex() <= log.commitIndex() || !rules.contains(Rule.COUNT_RECEIVED_WITH_COMMITTED_MEMBERS);
        boolean isMemoryEnough = options.acknowledgement().isBeforeSync()
                && hasCommitted()
                && areMembersCommitted
                && log.members().majority() > 1;
        return isMemoryEnough
                ? Math.max(log.commitIndex(), reachedByMajority(log.lastIndex(), Progress::receivedIndex))
                : log.commitIndex();
    }

    /** Starts to send to new members, and forgets removed ones. */
    private void followMembers() {
        List<MemberId> members = log.members().all();
        followers.keySet().retainAll(members);
        for (MemberId member : members) {
            if (!member.equals(self)) {
                followers.computeIfAbsent(member, any -> new Progress(log.lastIndex(), options));
            }
        }
    }

    /** Returns null before the first entry of the term is committed. */
    @Nullable ReadTicket read() {
        if (!hasCommitted() && rules.contains(Rule.READ_AFTER_FIRST_COMMIT)) {
            return null;
        }
        isRoundWanted = true;
        return new ReadTicket(term, round + 1, log.commitIndex());
    }

    boolean transferTo(MemberId voter) {
        if (successor != null || voter.equals(self) || !log.members().isVoter(voter)) {
            return false;
        }
        successor = voter;
        isSuccessorAsked = false;
        ticksToSucceed = options.electionTicks();
        return true;
    }

    /** Returns a voter that has all entries and may lead, or null. */
    @Nullable MemberId readySuccessor() {
        for (MemberId voter : log.members().voters()) {
            Progress progress = followers.get(voter);
            if (progress != null && progress.matchIndex() == log.lastIndex() && !progress.isOnProbation()) {
                return voter;
            }
        }
        return null;
    }

    boolean isHandingOver() {
        return successor != null;
    }

    void makeHeartbeatDue() {
        ticksToHeartbeat = 0;
    }

    // ---- inputs ----

    void tick() {
        followers.values().forEach(each -> each.tick(log.lastIndex()));
        flow = majorityFlow();
        ticksToHeartbeat--;
        if (successor != null && --ticksToSucceed == 0) {
            successor = null; // it has not taken over in time, so this leader goes on
        }
    }

    /** See {@link RaftGroup#sendingTo}. */
    void sendingTo(long node) {
        followers.forEach((member, progress) -> {
            if (member.node() == node && !progress.isPaused()) {
                progress.arriving();
            }
        });
    }

    /** All entries up to the index are on this member's disk. */
    void stored(long index) {
        storedIndex = Math.max(storedIndex, index);
    }

    void receive(Message.ToLeader answer) {
        Progress progress = followers.get(answer.from());
        if (progress == null) {
            return;
        }
        progress.heard();
        switch (answer) {
            case Message.Appended appended -> progress.appended(appended.index());
            case Message.Received received -> progress.received(received.index());
            case Message.Recovering recovering -> {
                Restart known = restarts.get(answer.from());
                if (known == null || known.nonce != recovering.nonce()) {
                    restarts.put(answer.from(), new Restart(recovering.nonce(), log.lastIndex()));
                    progress.restarted();
                }
            }
            case Message.AppendRejected rejected -> {
                long newestShared = log.newestShared(rejected.hint()).index();
                progress.rejected(rejected.previousIndex(), newestShared);
            }
            case Message.HeartbeatAnswer heartbeat -> {
                progress.answered(rules.contains(Rule.CONFIRM_IN_A_NEW_ROUND) ? heartbeat.round() : round, heartbeat);
                if (heartbeat.intake() == Intake.BUSY && rules.contains(Rule.WAIT_FOR_BUSY_FOLLOWERS)) {
                    progress.arriving();
                }
            }
            case Message.LaterTerm _ -> {} // it answers a request that this member sent in an earlier term
        }
    }

    // ---- conclusions ----

    /** Commits and sends what is possible now. */
    void work() {
        advanceCommitIndex();
        if (!restarts.isEmpty()) {
            restarts.entrySet().removeIf(each -> endRecovery(each.getKey(), each.getValue()));
        }
        followers.forEach(this::sendEntries);
        boolean isHeartbeatDue = ticksToHeartbeat <= 0;
        if (isRoundWanted) {
            round++;
        }
        if (isRoundWanted || isHeartbeatDue) {
            followers.forEach(this::sendHeartbeat);
            ticksToHeartbeat = options.heartbeatTicks();
        }
        isRoundWanted = false;
        handOver(isHeartbeatDue);
    }

    private void advanceCommitIndex() {
        long own = rules.contains(Rule.COUNT_OWN_ENTRIES_WHEN_STORED) ? storedIndex : log.lastIndex();
        long index = reachedByMajority(own, Progress::matchIndex);
        if (index >= firstIndex || !rules.contains(Rule.COMMIT_ENTRIES_OF_OWN_TERM)) {
            log.commit(index);
        }
    }

    /** Returns false if it is too early. If the message is lost, the follower asks again. */
    private boolean endRecovery(MemberId follower, Restart restart) {
        boolean isOver = restart.index <= log.commitIndex() || !rules.contains(Rule.RECOVER_WHEN_COMMITTED);
        if (isOver) {
            outbox.sendNow(new Message.Recovered(self, follower, term, restart.nonce));
        }
        return isOver;
    }

    /** Returns the highest value that a majority of the voters has reached. */
    private long reachedByMajority(long own, ToLongFunction<Progress> value) {
        Members members = log.members();
        List<MemberId> counted = rules.contains(Rule.COUNT_ONLY_VOTERS) ? members.voters() : members.all();
        long[] reached = new long[counted.size()];
        for (int i = 0; i < reached.length; i++) {
            Progress progress = followers.get(counted.get(i));
            reached[i] = progress == null ? own : value.applyAsLong(progress);
        }
        Arrays.sort(reached);
        return reached[reached.length - members.majority()];
    }

    private void sendEntries(MemberId to, Progress progress) {
        while (progress.maySend() && progress.nextIndex() <= log.lastIndex()) {
            long previous = progress.nextIndex() - 1;
            if (previous < log.start().index()) {
                outbox.sendNow(new Message.InstallSnapshot(self, to, term, log.start()));
                progress.sentSnapshot(log.start().index());
                return;
            }
            if (!log.isInMemory(progress.nextIndex()) && !progress.isAnswering()) {
                return; // the disk is read again when the follower answers a heartbeat
            }
            List<Entry> entries = log.from(progress.nextIndex(), options.maxMessageBytes());
            if (entries.isEmpty()) {
                return; // the caller reads them first
            }
            Message request =
                    new Message.AppendRequest(self, to, term, log.positionAt(previous), entries, log.commitIndex());
            if (progress.mayOvertake(request.sizeBytes())) {
                return;
            }
            outbox.sendNow(request);
            progress.sent(previous + entries.size(), request.sizeBytes());
        }
    }

    private void sendHeartbeat(MemberId to, Progress progress) {
        boolean isLimited = rules.contains(Rule.COMMIT_MATCHING_ENTRIES);
        long commitIndex = Math.min(log.commitIndex(), isLimited ? progress.matchIndex() : log.commitIndex());
        boolean staysBlocked = flow == Flow.BLOCKED && !isReplaceable();
        outbox.sendNow(new Message.Heartbeat(self, to, term, commitIndex, round, staysBlocked));
    }

    /** Asks the successor to start an election when it has the whole log, and again with each heartbeat. */
    private void handOver(boolean isRepeated) {
        Progress progress = successor == null ? null : followers.get(successor);
        if (successor != null && progress != null && progress.matchIndex() == log.lastIndex()) {
            if (!isSuccessorAsked || isRepeated) {
                outbox.sendNow(new Message.TimeoutNow(self, successor, term));
            }
            isSuccessorAsked = true;
        }
    }

    /** The newest round of confirmations that a majority has answered. */
    long confirmedRound() {
        return rules.contains(Rule.CONFIRM_READS) ? reachedByMajority(round, Progress::round) : round;
    }

    Flow flow() {
        return flow;
    }

    private Flow majorityFlow() {
        if (holdsForMajority(each -> each.flow() == Flow.MOVING)) {
            return Flow.MOVING;
        }
        return holdsForMajority(each -> each.flow() != Flow.BLOCKED) ? Flow.STALLED : Flow.BLOCKED;
    }

    /** The leader counts as one for which the condition holds. */
    private boolean holdsForMajority(Predicate<Progress> condition) {
        return reachedByMajority(1, each -> condition.test(each) ? 1 : 0) == 1;
    }

    /**
     * The size of a message that is overdue at a majority; 0 if there is none. The time is short, because such a
     * message can hold up the heartbeats behind it, and so end the leadership early.
     */
    long lostBytes() {
        return -reachedByMajority(0, each -> each.lostTicks() > options.electionTicks() / 2 ? -each.awaitedBytes() : 0);
    }

    /** Whether the others can elect a leader that may do better. This member's log is too new to vote for it. */
    private boolean isReplaceable() {
        List<Progress> electors = log.members().voters().stream()
                .map(followers::get)
                .filter(each -> each != null && each.isAnswering())
                .toList();
        return (electors.size() >= log.members().majority()
                        && !electors.stream().allMatch(Progress::isOnProbation))
                || !rules.contains(Rule.GIVE_WAY_ONLY_TO_A_MAJORITY);
    }

    /** Whether this member must stop leading: it was removed, hears no majority, or its entries reach none. */
    boolean isOver() {
        boolean isRemoved = !log.members().isVoter(self) && log.membersIndex() <= log.commitIndex();
        boolean isAlone = -reachedByMajority(0, progress -> -progress.silentTicks()) >= options.electionTicks();
        return (isRemoved && rules.contains(Rule.LEAVE_WHEN_REMOVED))
                || (flow == Flow.BLOCKED && isReplaceable() && rules.contains(Rule.GIVE_WAY_WHEN_BLOCKED))
                || (isAlone && rules.contains(Rule.STEP_DOWN_WITHOUT_MAJORITY));
    }
}
