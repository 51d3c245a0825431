package dev.rondo.server.relay;

import dev.rondo.membership.Identity;
import dev.rondo.membership.NodeId;
import dev.rondo.runtime.NodeRuntime;
import dev.rondo.server.commit.WriteProgress;
import dev.rondo.server.config.Config;
import dev.rondo.server.net.Connection;
import dev.rondo.server.relay.proto.RelayProtos.StreamHeader;
import dev.rondo.server.relay.proto.RelayProtos.SwitchNotice;
import dev.rondo.server.replicated.Group;
import dev.rondo.server.replicated.GroupMember;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Takes the clients of the primary through an orderly switch:
 *
 * <ol>
 *   <li>It tells the other nodes, so that the next primary raises its {@link SwitchBarrier}.
 *   <li>It halts the epoch, and waits until no request of its clients runs and a majority has all writes.
 *   <li>The group transfers the leadership, if possible to a node that has confirmed the first step.
 *   <li>It gives each session to the node with the client's socket, and tells the others how many to await.
 * </ol>
 *
 * <p>The sessions move last. So if the transfer fails, the clients just go on here. If the second step fails and the
 * primary changes nevertheless, all connections close. Confined to the thread of the switch, except for
 * {@link #isPrepared}.
 */
final class OrderlySwitch implements Group.Drain {
    private static final Logger log = LoggerFactory.getLogger(OrderlySwitch.class);

    /** The least time for running requests, whatever {@code shutdown-timeout} says. */
    private static final long MIN_DRAIN_MS = 3000;

    /** More than the group needs for a transfer, or to give it up. */
    private static final long MAX_TRANSFER_MS = 10_000;

    /** How long the switch waits for all nodes to confirm a notice. */
    private static final long NOTICE_TIMEOUT_NS = TimeUnit.SECONDS.toNanos(1);

    private static final long MOVE_TIMEOUT_NS = TimeUnit.MILLISECONDS.toNanos(SwitchBarrier.MAX_HOLD_MS);
    private static final long POLL_NS = TimeUnit.MILLISECONDS.toNanos(1);

    private final NodeRuntime runtime;
    private final RelayParts parts;
    private final PrimaryRouter router;
    private final Group group;
    private final WriteProgress.Source writes;
    private final Config config;
    private final List<LoopClients> loops;

    // Of the present switch:
    private volatile Set<NodeId> prepared = Set.of(); // the event loops fill it
    private @Nullable Epoch halted;
    private Set<Long> redirectTargets = Set.of();
    private boolean mayMove;

    OrderlySwitch(RelayParts parts, Group group, WriteProgress.Source writes, Config config, List<LoopClients> loops) {
        this.runtime = parts.node().runtime();
        this.parts = parts;
        this.router = parts.router();
        this.group = group;
        this.writes = writes;
        this.config = config;
        this.loops = loops;
    }

    @Override
    public boolean begin() {
        router.beginSwitch();
        router.refresh();
        while (parts.barrier().isHolding()) { // sessions of the last switch are still on their way
            runtime.pause(POLL_NS);
        }
        long timeoutMs = Math.max(MIN_DRAIN_MS, TimeUnit.SECONDS.toMillis(config.get(Config.SHUTDOWN_TIMEOUT)));
        long timeoutNs = TimeUnit.MILLISECONDS.toNanos(timeoutMs);
        long startNs = runtime.nanoTime();
        if (group.isPrimary()) {
            announce(timeoutMs);
        }
        Epoch epoch = router.halt();
        halted = epoch;
        long leftNs = timeoutNs - Math.max(0, runtime.nanoTime() - startNs - NOTICE_TIMEOUT_NS);
        long deadlineNs = runtime.nanoTime() + leftNs;
        mayMove = epoch != null && bringToRest(epoch, leftNs) && awaitMajority(epoch, deadlineNs);
        return mayMove || !group.isPrimary();
    }

    /**
     * A successor without the notice would disconnect all subscribers. So this waits for a first confirmation, for up
     * to half of the switch's time.
     */
    private void announce(long timeoutMs) {
        long deadlineNs = runtime.nanoTime() + TimeUnit.MILLISECONDS.toNanos(timeoutMs) / 2;
        Set<NodeId> confirmed = ConcurrentHashMap.newKeySet();
        prepared = confirmed;
        SwitchNotice.Builder notice =
                SwitchNotice.newBuilder().setTerm(group.term()).setTimeoutMs(timeoutMs + MAX_TRANSFER_MS);
        List<CompletableFuture<Void>> answers = tellOthers(notice, confirmed::add);
        while (confirmed.isEmpty()
                && !answers.stream().allMatch(CompletableFuture::isDone)
                && group.isPrimary()
                && runtime.nanoTime() - deadlineNs < 0) {
            runtime.pause(POLL_NS);
        }
    }

    @Override
    public boolean isPrepared(NodeId node) {
        return prepared.contains(node);
    }

    private boolean bringToRest(Epoch epoch, long timeoutNs) {
        Set<Long> targets = ConcurrentHashMap.newKeySet();
        redirectTargets = targets;
        return await(
                loops.stream()
                        .map(each -> each.ask(loop -> loop.served.bringToRest(epoch, targets))
                                .thenCompose(atRest -> atRest))
                        .toList(),
                timeoutNs);
    }

    /** Then every later primary has the writes that the sessions have seen, also in mode {@code async}. */
    private boolean awaitMajority(Epoch epoch, long deadlineNs) {
        WriteProgress progress = writes.writesSoFar();
        while (progress != null && router.leads(epoch) && runtime.nanoTime() - deadlineNs < 0) {
            if (progress.isCommitted() || progress.replicasThatReceived() >= group.quorum() - 1) {
                return true;
            }
            runtime.pause(POLL_NS);
        }
        return false;
    }

    @Override
    public void end() {
        Epoch epoch = halted;
        boolean isSafe = mayMove;
        halted = null;
        mayMove = false;
        boolean goesOn = router.endSwitch(epoch);
        if (epoch == null) {
            return;
        }
        int awaited = 0;
        if (goesOn) {
            loops.forEach(each -> each.execute(loop -> loop.served.resume(epoch)));
        } else if (isSafe) {
            awaited = move(epoch);
        } else {
            loops.forEach(each -> each.execute(loop -> loop.served.close(epoch)));
        }
        tellOthers(SwitchNotice.newBuilder().setTerm(epoch.ownTerm).setAwaited(awaited), node -> {});
    }

    /** Returns the number of awaited sessions. Those of a loop that is stuck will come too late, and don't count. */
    private int move(Epoch epoch) {
        Set<Long> targets = redirectTargets;
        List<CompletableFuture<Integer>> counts = loops.stream()
                .map(each -> each.ask(loop -> loop.served.move(epoch, targets)))
                .toList();
        await(counts, MOVE_TIMEOUT_NS);
        return counts.stream()
                .mapToInt(count -> count.exceptionally(failure -> 0).getNow(0))
                .sum();
    }

    /** Waits for the answers for a short time, and returns them. */
    private List<CompletableFuture<Void>> tellOthers(SwitchNotice.Builder notice, Consumer<NodeId> whenConfirmed) {
        byte[] header = StreamHeader.newBuilder().setNotice(notice).build().toByteArray();
        List<CompletableFuture<Void>> answers = new ArrayList<>();
        Connection.unlessStopped(() -> {
            for (GroupMember each : group.members()) {
                NodeId id = each.member().id();
                if (!id.equals(group.self().id()) && group.hears(id)) {
                    answers.add(parts.links()
                            .send(Identity.of(each.member()), header, loops.getFirst().loop)
                            .thenAccept(isConfirmed -> {
                                if (isConfirmed) {
                                    whenConfirmed.accept(id);
                                }
                            }));
                }
            }
            await(answers, NOTICE_TIMEOUT_NS);
        });
        return answers;
    }

    /** Returns whether all have succeeded in time. */
    private boolean await(List<? extends CompletableFuture<?>> steps, long timeoutNs) {
        try {
            runtime.join(
                    runtime.orTimeout(CompletableFuture.allOf(steps.toArray(CompletableFuture<?>[]::new)), timeoutNs));
            return true;
        } catch (CompletionException e) {
            log.debug("A step of the switch has not ended in order", e);
            return false;
        }
    }
}
