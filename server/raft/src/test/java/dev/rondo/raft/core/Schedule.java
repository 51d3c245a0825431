package dev.rondo.raft.core;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;

/**
 * A group whose events a test orders by hand. Nothing happens by itself: members write and receive only during
 * {@link #run}, and time passes only in {@link #tick}. Each message carries one entry. Members are called by numbers.
 */
final class Schedule {
    static final RaftOptions OPTIONS = new RaftOptions(10, 2, 1, 16);
    private static final int MAX_ELECTIONS = 4;

    /** Gives each member another timeout, close to the longest. */
    private record Timeouts(int member, RandomGenerator nonces) implements RandomGenerator {
        @Override
        public long nextLong() {
            return nonces.nextLong();
        }

        @Override
        public int nextInt(int bound) {
            return bound - member;
        }
    }

    private final SafetyChecks checks = new SafetyChecks();
    private SimulatedMember.Setting setting;
    private final Map<Integer, SimulatedMember> members = new TreeMap<>();
    private final Set<Integer> stalledDisks = new HashSet<>();
    private final List<Message> inFlight = new ArrayList<>();
    private final List<Message> history = new ArrayList<>();
    private Predicate<Message> lost = message -> false;

    Schedule(Set<Rule> rules, Set<Mistake> mistakes) {
        this.setting = new SimulatedMember.Setting(rules, mistakes, OPTIONS, checks, message -> {
            inFlight.add(message);
            history.add(message);
        });
    }

    static Schedule intact() {
        return new Schedule(EnumSet.allOf(Rule.class), Set.of());
    }

    static Schedule without(Rule rule) {
        return new Schedule(EnumSet.complementOf(EnumSet.of(rule)), Set.of());
    }

    static Schedule with(Mistake mistake) {
        return new Schedule(EnumSet.allOf(Rule.class), EnumSet.of(mistake));
    }

    /** The members that start from now on report entries before they have synced them. */
    Schedule acknowledgingInMemory() {
        RaftOptions options = OPTIONS.with(Acknowledgement.IN_MEMORY, Integer.MAX_VALUE);
        setting = new SimulatedMember.Setting(setting.rules(), setting.mistakes(), options, checks, setting.network());
        return this;
    }

    static MemberId id(int number) {
        return new MemberId(number, 1);
    }

    private static List<MemberId> ids(List<Integer> numbers) {
        return numbers.stream().map(Schedule::id).toList();
    }

    // ---- members ----

    /** Starts a new group. */
    Schedule voters(Integer... numbers) {
        return group(List.of(numbers), List.of());
    }

    Schedule group(List<Integer> voters, List<Integer> learners) {
        StoredState initial = StoredState.ofNewGroup(new Members(ids(voters), ids(learners)));
        voters.forEach(number -> start(number, id(number), initial));
        learners.forEach(number -> start(number, id(number), initial));
        return this;
    }

    /** Starts a node that is not in the group yet. */
    void newcomer(int number) {
        start(number, id(number), StoredState.ofNewcomer());
    }

    private void start(int number, MemberId id, StoredState initial) {
        members.put(
                number, new SimulatedMember(id, initial, setting, new Timeouts(number, new SplittableRandom(number))));
    }

    SimulatedMember member(int number) {
        return members.get(number);
    }

    RaftGroup group(int number) {
        return member(number).group();
    }

    /** Crashes a node, which loses what it has not synced, and starts it again. */
    void restart(int number) {
        member(number).crash(0);
        stalledDisks.remove(number);
        member(number).start();
    }

    /** Replaces a node's disk by an empty one. */
    void loseDisk(int number) {
        MemberId old = member(number).id;
        if (setting.mistakes().contains(Mistake.SAME_IDENTITY_WITHOUT_DISK)) {
            start(number, old, StoredState.ofNewGroup(group(number).members()));
        } else {
            start(number, new MemberId(number, old.incarnation() + 1), StoredState.ofNewcomer());
        }
    }

    /** Lets a node leave the group, and forget everything about it. */
    void leave(int number) {
        boolean isSame = setting.mistakes().contains(Mistake.SAME_IDENTITY_AFTER_LEAVING);
        start(number, member(number).id.after(isSame ? 0 : 1), StoredState.ofNewcomer());
    }

    /** From now on, nothing that the node writes reaches its disk, until it restarts. */
    void stallDisk(int number) {
        stalledDisks.add(number);
    }

    // ---- messages ----

    /** Loses all later messages of a kind. */
    void lose(Predicate<Message> kind) {
        lost = kind;
    }

    /** Cuts all links except those of one member. */
    void reachOnly(int bridge) {
        lose(message -> !message.from().equals(id(bridge)) && !message.to().equals(id(bridge)));
    }

    static Predicate<Message> entriesTo(Integer... numbers) {
        List<MemberId> receivers = ids(List.of(numbers));
        return message -> message instanceof Message.AppendRequest && receivers.contains(message.to());
    }

    /** Loses all messages on the way. */
    void dropAll() {
        inFlight.clear();
    }

    /** Returns the first message of a kind that was ever sent. */
    Message sent(Predicate<Message> kind) {
        return history.stream().filter(kind).findFirst().orElseThrow();
    }

    /** The number of messages of a kind that were sent so far. */
    long count(Predicate<Message> kind) {
        return history.stream().filter(kind).count();
    }

    /** Delivers a message late, or again. */
    void deliver(Message message) {
        members.values().stream()
                .filter(member -> member.id.equals(message.to()) && member.isUp())
                .forEach(member -> member.receive(message));
    }

    /** Lets these members write and exchange messages until there is nothing to do. Other messages stay on the way. */
    void run(Integer... numbers) {
        List<Integer> among = Arrays.asList(numbers);
        boolean isBusy = true;
        while (isBusy) {
            isBusy = false;
            for (int number : among) {
                isBusy |= !stalledDisks.contains(number) && sync(member(number));
                isBusy |= member(number).fetchStateOfNewGroup();
            }
            List<MemberId> ids = among.stream().map(number -> member(number).id).toList();
            for (Message message : List.copyOf(inFlight)) {
                if (ids.contains(message.from()) && ids.contains(message.to())) {
                    inFlight.remove(message);
                    isBusy = true;
                    if (!lost.test(message)) {
                        deliver(message);
                    }
                }
            }
        }
    }

    private static boolean sync(SimulatedMember member) {
        member.sync(member.disk.unsynced());
        return member.finishSync();
    }

    // ---- events ----

    void tick(int number, int ticks) {
        for (int i = 0; i < ticks; i++) {
            member(number).tick();
        }
    }

    /** Lets time pass for all members that are up. They exchange messages after each tick. */
    void live(int ticks) {
        Integer[] up = members.keySet().stream()
                .filter(number -> member(number).isUp())
                .toArray(Integer[]::new);
        for (int i = 0; i < ticks; i++) {
            for (int number : up) {
                tick(number, 1);
            }
            run(up);
        }
    }

    /** Starts an election without any condition. */
    void timeout(int number) {
        deliver(new Message.TimeoutNow(id(0), member(number).id, group(number).term()));
    }

    /**
     * Lets a member try to win an election with the votes of some others.
     *
     * @return whether it leads now
     */
    boolean elect(Integer candidate, Integer... voters) {
        List<Integer> among = new ArrayList<>(List.of(voters));
        among.add(0, candidate);
        for (int i = 0; i < MAX_ELECTIONS && !member(candidate).isLeader(); i++) {
            timeout(candidate);
            run(among.toArray(Integer[]::new));
        }
        return member(candidate).isLeader();
    }

    boolean propose(int number) {
        return member(number).propose(new byte[1]);
    }

    /** Tells the followers what is committed. */
    void heartbeat(int leader, Integer... all) {
        tick(leader, OPTIONS.heartbeatTicks());
        run(all);
    }

    /** Lets a leader send lost entries again. It must hear from enough other voters meanwhile. */
    void resend(int leader, Integer... voters) {
        List<Integer> among = new ArrayList<>(List.of(voters));
        among.add(leader);
        for (int i = 0; i < 2; i++) {
            tick(leader, OPTIONS.electionTicks() / 2);
            run(among.toArray(Integer[]::new));
        }
    }

    long committed() {
        return checks.committed();
    }

    void assertLeads(int number, long term) {
        assertTrue(member(number).isLeader(), () -> number + " does not lead any more");
        assertEquals(term, group(number).term(), () -> number + " leads another term");
    }
}
