package dev.rondo.compat.simulation.bus;

import dev.rondo.compat.simulation.kernel.SimulatedProcess;
import dev.rondo.compat.simulation.network.Host;
import dev.rondo.membership.HostPort;
import dev.rondo.membership.Identity;
import dev.rondo.membership.Member;
import dev.rondo.membership.NodeId;
import dev.rondo.membership.bus.BusConfig;
import dev.rondo.membership.bus.GroupChannel;
import dev.rondo.membership.bus.LinkCut;
import dev.rondo.membership.proto.ControlProtos.ControlMessage;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.util.Arrays;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/** Discovery and GMS: a channel joins a coordinator, and a coordinator announces views. */
final class SimulatedGroupChannel implements GroupChannel {

    private static final long ROUND_NS = TimeUnit.MILLISECONDS.toNanos(250);

    /** For how many rounds a node waits for a seed that takes connections, but does not answer. */
    private static final int MAX_ROUNDS = 40;

    /** How long TCP repeats a message, also if its receiver has left the view. It arrives when the link heals. */
    private static final long IN_SOCKET_NS = TimeUnit.SECONDS.toNanos(15);

    private static final int VIEW_BYTES_PER_MEMBER = 60;

    final Host host;
    final HostPort place;
    final BusConfig config;
    final Identity identity;
    final BusLinks links;
    final FailureDetector detector;

    private final Groups groups;
    private final SimulatedProcess process;
    private final Receiver receiver;
    private final Merger merger;
    private final ScheduledExecutorService thread;
    private final Set<HostPort> known = new LinkedHashSet<>();
    private final Set<Address> failed = new LinkedHashSet<>();

    private Address address;
    private View view = View.NONE;
    private List<Address> awaited = List.of();
    private boolean isClosed;

    SimulatedGroupChannel(
            Groups groups,
            Host host,
            SimulatedProcess process,
            BusConfig config,
            Identity identity,
            Receiver receiver) {
        this.groups = groups;
        this.host = host;
        this.place = new HostPort(config.bindHost(), config.busPort());
        this.process = process;
        this.config = config;
        this.identity = identity;
        this.receiver = receiver;
        this.thread = process.newScheduler("jgroups");
        this.links = new BusLinks(this, groups.network());
        this.detector = new FailureDetector(this, receiver);
        this.merger = new Merger(this, groups);
        this.address = new Address(random().nextLong(), this);
        config.seeds().forEach(seed -> known.add(HostPort.parse(seed)));
        known.remove(place);
        repeat(detector::periodNs, detector::tick);
        repeat(merger::periodNs, merger::tick);
    }

    private void repeat(LongSupplier periodNs, Runnable task) {
        after(periodNs.getAsLong(), () -> {
            task.run();
            repeat(periodNs, task);
        });
    }

    /** Runs a task on the channel's thread, unless the channel is closed by then. */
    void after(long delayNs, Runnable task) {
        thread.schedule(() -> runUnlessClosed(task), delayNs, TimeUnit.NANOSECONDS);
    }

    private void runUnlessClosed(Runnable task) {
        try {
            if (!isClosed) {
                task.run();
            }
        } catch (RuntimeException | AssertionError e) { // the executor would swallow it
            process.scheduler().fail("Uncaught in the bus of " + process.name() + ": " + e, e);
        }
    }

    RandomGenerator random() {
        return process.random();
    }

    Address address() {
        return address;
    }

    boolean hasAddress(Address some) {
        return !isClosed && address.equals(some);
    }

    View view() {
        return view;
    }

    boolean isRunning() {
        return !isClosed && process.isRunning();
    }

    boolean isMember() {
        return !view.members().isEmpty();
    }

    boolean isCoordinator() {
        return isMember() && hasAddress(view.coordinator());
    }

    boolean knows(SimulatedGroupChannel other) {
        return known.contains(other.place);
    }

    /** Whether the other channel answers, and belongs to the same cluster. */
    boolean talksTo(SimulatedGroupChannel other) {
        return links.isAnsweredBy(other) && differenceFrom(other) == null;
    }

    private @Nullable String differenceFrom(SimulatedGroupChannel other) {
        try {
            config.security()
                    .agreeWith(
                            other.config.security().answerTo(config.security().hello()));
            return null;
        } catch (IOException e) {
            return e.getMessage();
        }
    }

    // ---- joining ----

    @Override
    public void connect() throws IOException {
        for (int round = 1; !isMember(); round++) {
            if (isClosed) {
                throw new IOException("the cluster bus cannot start: it was closed");
            }
            List<SimulatedGroupChannel> reached = groups.all().stream()
                    .filter(each -> each != this && (knows(each) || each.knows(this) && !each.isMember()))
                    .filter(each -> groups.network().connects(host, each.host))
                    .toList();
            Address coordinator = reached.stream()
                    .filter(each -> each.isMember() && talksTo(each))
                    .map(each -> each.view.coordinator())
                    .findFirst()
                    .orElse(null);
            if (coordinator != null) {
                Address joiner = address;
                links.send(
                        coordinator, 0, () -> false, () -> coordinator.channel().admit(joiner));
            } else if (!meetOthersThrough(reached) && (round > 1 || known.isEmpty())) {
                foundIfDue(reached, round);
            }
            process.awaitUninterruptibly((timeout, unit) -> isMember(), ROUND_NS);
        }
    }

    /** A starting node tells those who ask it of one another. Returns whether this one has heard of a new node. */
    private boolean meetOthersThrough(List<SimulatedGroupChannel> reached) {
        List<SimulatedGroupChannel> asked = reached.stream()
                .filter(each -> knows(each) && !each.isMember() && talksTo(each))
                .toList();
        return known.addAll(groups.all().stream()
                .filter(each -> each != this && !each.isMember())
                .filter(each -> asked.stream().anyMatch(seed -> each.knows(seed) && each.talksTo(seed)))
                .map(each -> each.place)
                .toList());
    }

    /** Follows the rules of {@code ClusterBootstrap}. */
    private void foundIfDue(List<SimulatedGroupChannel> reached, int round) throws IOException {
        List<SimulatedGroupChannel> answering =
                reached.stream().filter(links::isAnsweredBy).toList();
        boolean waitsForSlots = round * ROUND_NS < TimeUnit.MILLISECONDS.toNanos(config.joinTimeoutMs());
        if (waitsForSlots && answering.size() < known.size()
                || round < MAX_ROUNDS && answering.size() < reached.size()) {
            return;
        }
        List<Address> companions = answering.stream()
                .filter(this::talksTo)
                .map(each -> each.address)
                .toList();
        for (SimulatedGroupChannel stranger : answering) {
            if (companions.isEmpty() && stranger.isMember()) {
                close();
                throw new IOException("the node at " + stranger.place + " " + differenceFrom(stranger));
            }
        }
        if (companions.stream().allMatch(each -> each.rank() > address.rank())) {
            awaited = companions;
            install(new View(0, List.of(address)));
        }
    }

    private void admit(Address joiner) {
        if (isCoordinator() && joiner.isInUse() && !view.has(joiner)) {
            announce(view.with(joiner));
        }
    }

    @Override
    public void rejoin() throws IOException {
        leave();
        view = View.NONE;
        detector.viewChanged(view);
        address = new Address(random().nextLong(), this);
        connect();
    }

    // ---- views ----

    /** Installs a view here, and sends it to its other members. */
    void announce(View next) {
        install(next);
        for (Address member : next.members()) {
            if (!hasAddress(member)) {
                links.send(
                        member,
                        VIEW_BYTES_PER_MEMBER * next.members().size(),
                        () -> view.has(member),
                        () -> member.channel().install(next));
            }
        }
    }

    private void install(View next) {
        if (next.id() > view.id() && next.has(address)) {
            view = next;
            failed.clear();
            next.members().forEach(each -> known.add(each.channel().place));
            known.remove(place);
            detector.viewChanged(next);
            int missing = (int) awaited.stream().filter(each -> !next.has(each)).count();
            receiver.viewChanged(next.id(), List.copyOf(next.members()), missing);
        }
    }

    /** Excludes a member, if no member before this one is left to do that. */
    void failed(Address member) {
        if (view.has(member)) {
            failed.add(member);
            View next = view.without(failed);
            if (hasAddress(next.coordinator())) {
                announce(next);
            }
        }
    }

    private void leave() {
        Address leaving = address;
        View next = view.without(List.of(leaving));
        if (!next.members().isEmpty()) {
            links.send(
                    next.coordinator(),
                    0,
                    () -> false,
                    () -> next.coordinator().channel().failed(leaving));
        }
    }

    @Override
    public void close() {
        if (!isClosed) {
            leave();
            end();
        }
    }

    @Override
    public void crash() {
        if (!isClosed && host.isOn()) {
            Address dead = address;
            for (Address member : view.without(List.of(dead)).members()) {
                links.send(
                        member, 0, () -> false, () -> member.channel().detector.socketsClosed(dead));
            }
        }
        end();
    }

    private void end() {
        isClosed = true;
        groups.closed(this);
    }

    // ---- messages ----

    @Override
    public void post(Peer to, ControlMessage message, boolean isReliable) {
        if (isClosed) {
            return;
        }
        Address from = address;
        Address target = (Address) to;
        byte[] bytes = message.toByteArray();
        process.scheduler().record(Arrays.hashCode(bytes));
        long socketEndNs = process.scheduler().nowNs() + IN_SOCKET_NS;
        links.send(
                target,
                bytes.length,
                () -> isReliable && (view.has(target) || process.scheduler().nowNs() < socketEndNs),
                () -> target.channel().receive(from, message));
    }

    private void receive(Address from, ControlMessage message) {
        try {
            receiver.received(from, message);
        } catch (IOException e) {
            throw new UncheckedIOException("a node can't read the message of another", e);
        }
    }

    @Override
    public InetSocketAddress socketAddress(Peer peer) {
        SimulatedGroupChannel other = ((Address) peer).channel();
        return new InetSocketAddress(other.host.address(), other.place.port());
    }

    @Override
    public void breakLink(Member other, LinkCut cut) {
        links.cut(other, cut);
    }

    @Override
    public boolean healLink(NodeId other) {
        return links.heal(other);
    }

    @Override
    public Map<Member, LinkCut> brokenLinks() {
        return links.cuts();
    }

    @Override
    public long refusedCalls() {
        return groups.all().stream()
                .filter(each -> differenceFrom(each) != null)
                .count();
    }

    @Override
    public String state() {
        return "view " + view.id() + " with " + view.members().size() + " members";
    }
}
