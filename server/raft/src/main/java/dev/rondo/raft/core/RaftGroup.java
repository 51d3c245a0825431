package dev.rondo.raft.core;

import java.nio.ByteBuffer;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * One member's part in a Raft group. It does not use threads, clocks, disks or networks: the caller passes in what has
 * happened, and {@link #step} returns what to do next. Equal inputs and random numbers give equal outputs.
 *
 * <p>One thread at a time may use a group. The caller may pass in several inputs before a step, which saves messages.
 * See {@link Output} for what must be on disk before what.
 *
 * <p>If a method throws, the member must stop: a rule of Raft is broken, probably by lost writes.
 *
 * <p>The class is long because elections and following use the same state: role, term, vote and log. What only leaders
 * do is in {@link Leadership}.
 */
public final class RaftGroup {

    /** What a member does at the moment. */
    public enum Role {
        FOLLOWER,
        /** Asks whether it would win an election. */
        PRE_CANDIDATE,
        CANDIDATE,
        LEADER
    }

    /** How much faster the election timer runs while the leader is probably dead. */
    private static final int FAST_TICK_FACTOR = 3;

    private final MemberId self;
    private final RaftOptions options;
    private final RandomGenerator random;
    private final Set<Rule> rules;
    private final RaftLog log;
    private final Outbox outbox;

    private HardState hardState;
    private HardState writtenHardState;
    /** The newest term that is on disk. */
    private long storedTerm;
    /** The end of the entries that are on disk. Only a hint for the leader; nothing is acknowledged by it. */
    private long storedIndex;
    /** Whether the caller keeps entries from this member. */
    private Intake intake = Intake.READY;
    /** What the last heartbeat has said. */
    private boolean isLeaderBlocked;
    /** The highest commit index that a leader has sent with entries. The log may not reach it yet. */
    private long heardCommitIndex;

    private Role role = Role.FOLLOWER;
    private @Nullable MemberId leader;
    /** Not null while this member is the leader. */
    private @Nullable Leadership leadership;
    /** Who has voted for this candidate or pre-candidate. */
    private final Set<MemberId> votes = new HashSet<>();
    /** Those of them that have lost no entries. */
    private final Set<MemberId> reliableVotes = new HashSet<>();
    /** Not null while this member may lack entries that it has received before its restart. */
    private @Nullable Recovery recovery;
    /** Not null while this member's large messages may not reach a majority. */
    private @Nullable Probation probation;
    /** The last pre-vote that could not be answered without entries from the disk. */
    private Message.@Nullable VoteRequest postponedPreVote;

    private int quietTicks; // since the last message of a leader, or the last attempt to elect one
    private int timeoutTicks;
    /** For so many ticks, the leader is probably dead. See {@link #disconnectedFrom}. */
    private int fastTicks;

    private @Nullable Snapshot restored;
    private @Nullable Snapshot wanted;
    private @Nullable MemberId wantedFrom;

    /**
     * @param self this node's identity, with the incarnation of its disk
     * @param stored what is on that disk
     */
    public RaftGroup(MemberId self, StoredState stored, RaftOptions options, RandomGenerator random) {
        this(self, stored, options, random, EnumSet.allOf(Rule.class));
    }

    /** For tests, which leave out rules. */
    RaftGroup(MemberId self, StoredState stored, RaftOptions options, RandomGenerator random, Set<Rule> rules) {
        this.self = self;
        this.options = options;
        this.random = random;
        this.rules = rules;
        this.log = new RaftLog(stored, rules);
        this.outbox = new Outbox(rules);
        this.hardState = stored.hardState();
        this.writtenHardState = hardState;
        this.storedTerm = hardState.term();
        this.storedIndex = log.lastIndex();
        if (options.acknowledgement().isBeforeSync() && storedTerm > 0) {
            this.recovery = new Recovery(random.nextLong(), options.recoveryTicks());
        }
        restartTimer();
    }

    public MemberId self() {
        return self;
    }

    public Role role() {
        return role;
    }

    public long term() {
        return hardState.term();
    }

    /** The leader of the current term, or null if it is unknown. */
    public @Nullable MemberId leader() {
        return leader;
    }

    /** The members in force, which may not be committed yet. */
    public Members members() {
        return log.members();
    }

    /**
     * The members in force, and those whose removal is not committed yet. The group may still need their logs, so they
     * must not leave.
     */
    public List<MemberId> neededMembers() {
        return log.neededMembers();
    }

    public long commitIndex() {
        return log.commitIndex();
    }

    /**
     * The last entry that a majority has at least in memory, so that it survives one failure. It is the commit index
     * if this member does not lead, or if followers report only synced entries.
     */
    public long receivedIndex() {
        return leadership == null ? log.commitIndex() : leadership.receivedIndex();
    }

    /** The last entry that this leader has synced; 0 if this member does not lead. */
    public long syncedIndex() {
        return leadership == null ? 0 : leadership.storedIndex();
    }

    /** The other members; none if this member does not lead. */
    public List<FollowerStatus> followers() {
        return leadership == null ? List.of() : leadership.followers();
    }

    /** Whether this member may lack entries that it has received before its restart. See {@link Recovery}. */
    public boolean isRecovering() {
        return recovery != null;
    }

    /** Whether the leader's entries reach a majority. A follower learns only of {@link Flow#BLOCKED}. */
    public Flow flow() {
        if (leadership != null) {
            return leadership.flow();
        }
        return isLeaderBlocked && isLed() ? Flow.BLOCKED : Flow.MOVING;
    }

    /** Whether this member's large messages may not reach a majority. See {@link Probation}. */
    public boolean isOnProbation() {
        return probation != null;
    }

    /** Whether this leader will step down with the next step. Until then, it takes proposals. */
    public boolean isSteppingDown() {
        return leadership != null && leadership.isOver();
    }

    /** The end of the log. */
    public long lastIndex() {
        return log.lastIndex();
    }

    /** The end of the log, or of the committed entries that this member has heard of and still lacks. */
    public long knownLastIndex() {
        return Math.max(log.lastIndex(), heardCommitIndex);
    }

    /** The approximate memory use of the entries that were not removed by {@link #cutLog} or {@link #evict}. */
    public long logBytes() {
        return log.sizeBytes();
    }

    /** Whether this leader waits for its successor, so that nothing can be proposed. */
    public boolean isHandingOver() {
        return leadership != null && leadership.isHandingOver();
    }

    /**
     * Returns the committed entries after an index, which must not be before the start of the log. They are not more
     * than fit into {@code maxBytes}, but at least one if there is any. Evicted entries must be {@link #loaded} first.
     */
    public List<Entry> committedAfter(long index, int maxBytes) {
        return log.upTo(log.commitIndex(), index + 1, maxBytes);
    }

    /** Whether several committed entries after an index are in memory, and exceed a size together. */
    public boolean hasCommittedMoreThan(long index, int maxBytes) {
        return log.hasCommittedMoreThan(index, maxBytes);
    }

    RaftLog log() {
        return log;
    }

    // ---- wishes of the caller: all return null or false if they are not possible now ----

    /**
     * Proposes an entry.
     *
     * @return its position. The entry is committed if {@link Output#committed} contains this position. If it contains
     *     another term at the index, the entry is lost. Null if this member does not lead, or hands over
     */
    public @Nullable Position propose(ByteBuffer command) {
        return leadership == null ? null : leadership.propose(command);
    }

    /** Makes a read that must see everything acknowledged before. */
    public @Nullable ReadTicket read() {
        return leadership == null ? null : leadership.read();
    }

    /** Adds a node that gets all entries and does not vote. */
    public @Nullable Position addLearner(MemberId member) {
        return change(log.members().withLearner(member));
    }

    /** Makes a learner a voter. Not possible while the learner is far behind. */
    public @Nullable Position promote(MemberId learner) {
        boolean isReady = leadership != null && leadership.hasCaughtUp(learner);
        return isReady ? change(log.members().withVoter(learner)) : null;
    }

    /** Removes a member. A leader that removes itself leads until that is committed. */
    public @Nullable Position remove(MemberId member) {
        return change(log.members().without(member));
    }

    private @Nullable Position change(Members next) {
        return leadership == null ? null : leadership.change(next);
    }

    /**
     * Whether a member could take over: it is in sync, lacks few entries, and its links carry large messages. False if
     * this member does not lead.
     */
    public boolean hasCaughtUp(MemberId member) {
        return member.equals(self) || leadership != null && leadership.hasCaughtUp(member);
    }

    /** The number of entries that the slowest follower lacks; 0 if this member does not lead. */
    public long lag() {
        return leadership == null ? 0 : leadership.lag();
    }

    /** Returns a voter that could take over at once. Null if there is none, or if this member does not lead. */
    public @Nullable MemberId readySuccessor() {
        return leadership == null ? null : leadership.readySuccessor();
    }

    /** The first of these members that votes and {@link #hasCaughtUp}; null if there is none. */
    public @Nullable MemberId caughtUpVoter(List<MemberId> candidates) {
        return candidates.stream()
                .filter(each -> members().voters().contains(each) && hasCaughtUp(each))
                .findFirst()
                .orElse(null);
    }

    /** Asks a voter to take over. Until then, or for an election timeout, nothing can be proposed. */
    public boolean transferLeadership(MemberId successor) {
        return leadership != null && leadership.transferTo(successor);
    }

    /** Lets a leader send its next heartbeat with the next step, even if it is not due yet. */
    public void makeHeartbeatDue() {
        if (leadership != null) {
            leadership.makeHeartbeatDue();
        }
    }

    // ---- checkpoints ----

    /**
     * Describes a checkpoint that the caller makes after it has applied the entry at the index. The checkpoint may
     * count only when everything that the outputs so far contain is on disk. Otherwise old entries could follow it
     * after a crash.
     */
    public Snapshot snapshotAt(long index) {
        return log.snapshotAt(index);
    }

    /**
     * Forgets the entries up to the index. A checkpoint at this index or a later one must be on disk.
     *
     * @param keptBytes the size of the newest of these entries that stay in memory, so that a follower that is a little
     *     behind needs no checkpoint
     */
    public void cutLog(long index, long keptBytes) {
        if (index > log.start().index()) {
            log.cut(index, keptBytes);
        }
    }

    /**
     * The content of a checkpoint that {@link Output#fetch} asked for is on disk, but does not count yet. If it is
     * still needed, the next output has it as {@link Output#restore}. Otherwise the caller can delete it.
     */
    public void fetched(Snapshot snapshot) {
        boolean isGrowing = role == Role.CANDIDATE || role == Role.LEADER;
        if (isGrowing || snapshot.index() <= log.commitIndex()) {
            return;
        }
        if (isInLog(snapshot)) {
            log.commit(snapshot.index());
        } else {
            log.restore(snapshot);
            restored = snapshot;
        }
        if (leader != null) {
            outbox.sendWhenStored(new Message.Appended(self, leader, term(), snapshot.index()));
        }
    }

    // ---- entries that are only on disk ----

    /** Removes the oldest entries up to a committed index from memory, while {@link #logBytes} exceeds a size. */
    public void evict(long index, long keptBytes) {
        log.evict(index, keptBytes);
    }

    /**
     * Returns the indexes of the evicted entries that were needed since the last call. The caller reads a batch from
     * each index on, after it has written all outputs so far. An index is repeated while it is needed.
     */
    public List<Long> takeMissingEntries() {
        return log.readBuffer().takeMissing();
    }

    /** A batch of entries was read from the disk. */
    public void loaded(List<Entry> batch) {
        log.loaded(batch);
        Message.VoteRequest request = postponedPreVote;
        postponedPreVote = null;
        if (request != null) {
            receive(request);
        }
    }

    // ---- inputs ----

    /** Some time has passed. Returns false if {@link #step} would have nothing new to do because of that. */
    public boolean tick() {
        quietTicks += fastTicks > 0 ? FAST_TICK_FACTOR : 1;
        fastTicks = Math.max(0, fastTicks - 1);
        log.readBuffer().tick();
        if (recovery != null && recovery.tick(isLed())) {
            recovery = null;
        }
        if (probation != null && probation.isPassed(log.members())) {
            probation = null;
        } else if (probation != null) {
            probation.tick(log.members(), outbox);
        }
        if (leadership != null) {
            leadership.tick();
            return true;
        }
        int abstainTicks = probation == null ? 0 : options.abstainTicks();
        boolean isCandidate = quietTicks >= timeoutTicks + abstainTicks && log.mayElect(self);
        if (isCandidate) {
            campaign(rules.contains(Rule.PRE_VOTE) ? Message.Ballot.PRE_VOTE : Message.Ballot.VOTE);
        }
        return isCandidate || probation != null;
    }

    /**
     * Large messages to a node advance. They may be those of another group. While the caller keeps saying so, an entry
     * can take any time.
     */
    public void sendingTo(long node) {
        if (leadership != null) {
            leadership.sendingTo(node);
        }
    }

    /**
     * A node has closed its connection, as the operating system does when a process ends. If that node leads, this
     * member waits only a part of the election timeout. A leader that lives ends that with its next message.
     */
    public void disconnectedFrom(long node) {
        if (role == Role.FOLLOWER && leader != null && leader.node() == node) {
            expectNoLeader();
        }
    }

    /** There is probably no leader, so the election timer runs faster for a while. */
    public void expectNoLeader() {
        fastTicks = 2 * options.electionTicks(); // time for several attempts
    }

    /** Sets what the caller does with entries before it passes them to this member. The leader learns it. */
    public void intake(Intake now) {
        intake = now;
    }

    /** An output is on disk, and all earlier ones too. */
    public void stored(Output output) {
        storedTerm = Math.max(storedTerm, output.term());
        storedIndex = output.lastIndex();
        if (output.term() != term()) {
            return;
        }
        if (role == Role.CANDIDATE) {
            countVote(self, isRecovering());
        }
        if (leadership != null) {
            leadership.stored(output.lastIndex());
        }
    }

    /** A message has arrived. Messages to other incarnations of this node are ignored. */
    public void receive(Message message) {
        if (!message.to().equals(self) || (message instanceof Message.VoteRequest request && isUnwelcome(request))) {
            return;
        }
        if (message instanceof Message.Probe) {
            outbox.sendNow(new Message.ProbeAnswer(self, message.from(), message.term()));
            return;
        }
        if (message instanceof Message.ProbeAnswer answer) {
            if (probation != null) {
                probation.answered(answer);
            }
            return;
        }
        if (message.term() > term()) {
            hardState = new HardState(message.term(), null);
            follow(null);
        }
        if (message.term() == term()) {
            handle(message);
        } else if (message.isRequest()) {
            outbox.sendWhenStored(new Message.LaterTerm(self, message.from(), term()));
        } else if (!rules.contains(Rule.IGNORE_EARLIER_TERMS)) {
            handle(message);
        }
    }

    /** Whether this member leads, or has heard a leader within the election timeout. */
    public boolean isLed() {
        return role == Role.LEADER || (leader != null && quietTicks < options.electionTicks());
    }

    /** Whether a request for a vote must not disturb the current leader. */
    private boolean isUnwelcome(Message.VoteRequest request) {
        return isLed()
                && request.ballot() != Message.Ballot.TRANSFER
                && rules.contains(Rule.IGNORE_VOTE_REQUESTS_WHILE_LED);
    }

    private void handle(Message message) {
        switch (message) {
            case Message.VoteRequest request -> vote(request);
            case Message.VoteAnswer answer -> {
                if (answer.isGranted() && isCampaigning(answer.ballot())) {
                    countVote(answer.from(), false);
                }
            }
            case Message.RecoveringVote vote -> {
                if (isCampaigning(vote.ballot())) {
                    countVote(vote.from(), true);
                }
            }
            case Message.Recovered answer -> {
                if (recovery != null
                        && (recovery.nonce() == answer.nonce() || !rules.contains(Rule.RECOVER_EACH_RESTART))) {
                    recovery = null;
                }
            }
            case Message.NewerLog newer -> catchUp(newer);
            case Message.AppendRequest request -> {
                hear(request);
                append(request);
            }
            case Message.Heartbeat heartbeat -> {
                hear(heartbeat);
                answer(heartbeat);
            }
            case Message.InstallSnapshot request -> {
                hear(request);
                install(request);
            }
            case Message.TimeoutNow _ -> {
                if (leadership == null && log.members().isVoter(self)) {
                    campaign(Message.Ballot.TRANSFER);
                }
            }
            case Message.ToLeader answer -> {
                if (leadership != null) {
                    leadership.receive(answer);
                }
            }
            case Message.Probe _, Message.ProbeAnswer _ ->
                throw new IllegalStateException("a probe belongs to no term");
        }
    }

    // ---- elections ----

    private void restartTimer() {
        quietTicks = 0;
        timeoutTicks = options.electionTicks() + random.nextInt(options.electionTicks());
    }

    private void campaign(Message.Ballot ballot) {
        boolean isPreVote = ballot == Message.Ballot.PRE_VOTE;
        role = isPreVote ? Role.PRE_CANDIDATE : Role.CANDIDATE;
        leader = null;
        votes.clear();
        reliableVotes.clear();
        restartTimer();
        if (!isPreVote) {
            hardState = new HardState(term() + 1, self);
        }
        for (MemberId voter : log.members().voters()) {
            if (!voter.equals(self)) {
                outbox.sendWhenStored(new Message.VoteRequest(self, voter, term(), ballot, log.last()));
            }
        }
        if (isPreVote || !rules.contains(Rule.COUNT_OWN_VOTE_WHEN_STORED)) {
            countVote(self, isRecovering());
        }
    }

    private boolean isCampaigning(Message.Ballot ballot) {
        return role == (ballot == Message.Ballot.PRE_VOTE ? Role.PRE_CANDIDATE : Role.CANDIDATE);
    }

    /** Counts a vote for this member, and draws the consequence if it has won. */
    private void countVote(MemberId voter, boolean isVoterRecovering) {
        votes.add(voter);
        if (!isVoterRecovering || !rules.contains(Rule.DISTRUST_RECOVERING_VOTERS)) {
            reliableVotes.add(voter);
        }
        Members members = log.members();
        boolean hasMajority =
                members.voters().stream().filter(reliableVotes::contains).count() >= members.majority();
        if (!hasMajority && !votes.containsAll(members.voters())) {
            return;
        }
        if (role == Role.PRE_CANDIDATE) {
            campaign(Message.Ballot.VOTE);
        } else {
            role = Role.LEADER;
            leader = self;
            leadership = new Leadership(self, term(), log, outbox, options, rules);
        }
    }

    private void vote(Message.VoteRequest request) {
        boolean isPreVote = request.ballot() == Message.Ballot.PRE_VOTE;
        boolean isFree = isPreVote
                || hardState.vote() == null
                || request.from().equals(hardState.vote())
                || !rules.contains(Rule.VOTE_ONCE);
        boolean isUpToDate =
                request.last().isUpToDateWith(log.last()) || !rules.contains(Rule.VOTE_FOR_UP_TO_DATE_LOGS);
        boolean isGranted = isFree && isUpToDate;
        if (isGranted && !isPreVote) {
            hardState = new HardState(term(), request.from());
            quietTicks = 0;
        }
        if (isGranted
                && isPreVote
                && role == Role.PRE_CANDIDATE
                && request.from().node() > self.node()) {
            role = Role.FOLLOWER; // two members that ask at the same moment would split the real vote
        }
        if (isPreVote && !isUpToDate && rules.contains(Rule.HELP_CANDIDATES_THAT_ARE_BEHIND)) {
            help(request);
        } else if (isGranted && isRecovering()) {
            outbox.sendWhenStored(new Message.RecoveringVote(self, request.from(), term(), request.ballot()));
        } else {
            outbox.sendWhenStored(new Message.VoteAnswer(self, request.from(), term(), request.ballot(), isGranted));
        }
    }

    /** Sends a pre-candidate entries that it lacks. */
    private void help(Message.VoteRequest request) {
        Position shared = log.newestShared(request.last());
        boolean needsCheckpoint = shared.index() < log.start().index();
        List<Entry> entries = needsCheckpoint ? List.of() : log.from(shared.index() + 1, options.maxMessageBytes());
        if (entries.isEmpty() && !needsCheckpoint) {
            postponedPreVote = request;
            return;
        }
        outbox.sendWhenStored(
                new Message.NewerLog(self, request.from(), term(), log.last(), log.start(), shared, entries));
    }

    /**
     * Takes over a part of a newer log while there is no leader. Then asks its owner for the next part, with a pre-vote
     * for what both logs share. With the whole log, this member can win an election.
     */
    private void catchUp(Message.NewerLog newer) {
        List<Entry> entries = newer.entries();
        long firstReplaced = log.firstReplacedBy(entries);
        boolean isNewer = !log.last().isUpToDateWith(newer.last());
        if (leader != null
                || role == Role.CANDIDATE
                || !log.mayElect(self)
                || !isNewer && rules.contains(Rule.TAKE_OVER_ONLY_NEWER_LOGS)
                || firstReplaced <= log.commitIndex() && rules.contains(Rule.KEEP_COMMITTED_ENTRIES)) {
            return;
        }
        quietTicks = 0;
        Position shared;
        if (entries.isEmpty() && !log.has(newer.start().position())) {
            wanted = newer.start();
            wantedFrom = newer.from();
            return;
        } else if (entries.isEmpty()) {
            shared = newer.start().position();
        } else if (log.has(newer.previous())) {
            if (firstReplaced <= log.lastIndex() && rules.contains(Rule.REMOVE_ENTRIES_IN_A_NEW_TERM)) {
                hardState = new HardState(term() + 1, null);
            }
            log.merge(entries);
            shared = entries.getLast().position();
        } else {
            shared = log.newestShared(newer.previous());
        }
        if (shared.equals(newer.last())) {
            campaign(Message.Ballot.PRE_VOTE);
        } else {
            outbox.sendWhenStored(new Message.VoteRequest(self, newer.from(), term(), Message.Ballot.PRE_VOTE, shared));
        }
    }

    /** Becomes a follower in the current term. */
    private void follow(@Nullable MemberId newLeader) {
        if (leadership != null) {
            long lostBytes = leadership.lostBytes();
            if (lostBytes > 0 && rules.contains(Rule.PROBE_BEFORE_LEADING_AGAIN)) {
                probation = new Probation(self, term(), lostBytes, options);
            }
            restartTimer(); // it was not running
        }
        role = Role.FOLLOWER;
        leadership = null;
        leader = newLeader;
    }

    // ---- following ----

    private void hear(Message fromLeader) {
        if (leadership != null) {
            throw new IllegalStateException(fromLeader.from() + " and " + self + " both lead in term " + term());
        }
        if (leader == null && probation != null) { // a new leader must know it before the first acknowledgement
            outbox.sendWhenStored(new Message.HeartbeatAnswer(self, fromLeader.from(), term(), 0, intake, true));
            probation.makeProbeDue();
        }
        if (leader == null) { // short timeouts win elections, so without a new draw, the long ones would remain
            restartTimer();
        }
        follow(fromLeader.from());
        quietTicks = 0;
        fastTicks = 0;
        if (recovery != null) {
            outbox.sendWhenStored(new Message.Recovering(self, fromLeader.from(), term(), recovery.nonce()));
        }
    }

    private void append(Message.AppendRequest request) {
        heardCommitIndex = Math.max(heardCommitIndex, request.commitIndex());
        Position previous = request.previous();
        if (!log.has(previous) && rules.contains(Rule.CHECK_PREVIOUS_ENTRY)) {
            outbox.sendWhenStored(new Message.AppendRejected(
                    self, request.from(), term(), previous.index(), log.newestShared(previous)));
            return;
        }
        boolean isCheckpointReplaced =
                log.firstReplacedBy(request.entries()) == log.start().index();
        if (isCheckpointReplaced && rules.contains(Rule.KEEP_FETCHED_CHECKPOINTS)) {
            return;
        }
        log.merge(request.entries());
        long matchIndex = previous.index() + request.entries().size();
        boolean isLimited = rules.contains(Rule.COMMIT_MATCHING_ENTRIES);
        log.commit(Math.min(request.commitIndex(), isLimited ? matchIndex : log.lastIndex()));
        if (options.acknowledgement().isBeforeSync() && storedTerm == term()) {
            outbox.sendNow(new Message.Received(self, request.from(), term(), matchIndex));
        }
        outbox.sendWhenStored(new Message.Appended(self, request.from(), term(), matchIndex));
    }

    private void answer(Message.Heartbeat heartbeat) {
        log.commit(heartbeat.commitIndex());
        isLeaderBlocked = heartbeat.isBlocked();
        Intake now = intake == Intake.READY && storedIndex < log.lastIndex() ? Intake.BUSY : intake;
        Message answer =
                new Message.HeartbeatAnswer(self, heartbeat.from(), term(), heartbeat.round(), now, isOnProbation());
        if (storedTerm == term()) {
            outbox.sendNow(answer); // it promises only the term, so reads need not wait for the disk
        } else {
            outbox.sendWhenStored(answer);
        }
    }

    private void install(Message.InstallSnapshot request) {
        Snapshot snapshot = request.snapshot();
        if (snapshot.index() <= log.commitIndex() || isInLog(snapshot)) {
            log.commit(snapshot.index());
            outbox.sendWhenStored(new Message.Appended(self, request.from(), term(), snapshot.index()));
        } else {
            wanted = snapshot;
            wantedFrom = request.from();
        }
    }

    /** Whether the log has all that a checkpoint contains, so that the entries after it must be kept. */
    private boolean isInLog(Snapshot snapshot) {
        return log.has(snapshot.position()) && rules.contains(Rule.KEEP_ENTRIES_AFTER_SNAPSHOT);
    }

    // ---- output ----

    /** Returns what to do now, and assumes that the caller does it. */
    public Output step() {
        if (leadership != null) {
            leadership.work();
            if (leadership.hasCommitted()) {
                recovery = null;
            }
            if (leadership.isOver()) {
                follow(null);
            }
        }
        Output output = new Output(
                term(),
                log.lastIndex(),
                hardState.equals(writtenHardState) ? null : toStore(),
                restored,
                log.takeUnwritten(),
                outbox.takeNow(),
                outbox.takeWhenStored(),
                log.takeCommitted(),
                leadership == null ? 0 : leadership.confirmedRound(),
                wanted,
                wantedFrom);
        if (!output.entries().isEmpty()) { // they may replace stored ones
            storedIndex = Math.min(storedIndex, output.entries().get(0).index() - 1);
        }
        writtenHardState = hardState;
        restored = null;
        wanted = null;
        wantedFrom = null;
        return output;
    }

    private HardState toStore() {
        return rules.contains(Rule.STORE_VOTES) ? hardState : new HardState(term(), null);
    }
}
