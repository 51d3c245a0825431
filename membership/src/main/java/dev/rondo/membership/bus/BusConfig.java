package dev.rondo.membership.bus;

import dev.rondo.membership.ClusterSettings;
import dev.rondo.membership.HostPort;
import dev.rondo.membership.NodeId;
import dev.rondo.membership.placement.TablePlanner;
import dev.rondo.membership.placement.failover.LostSlotPolicy;
import dev.rondo.membership.placement.table.MemberStates;
import dev.rondo.membership.placement.table.SlotTable;
import dev.rondo.membership.security.ClusterSecurity;
import dev.rondo.runtime.Copies;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;

/**
 * How a node takes part in the cluster bus. Immutable. Start with {@link #of}, and change single values with the
 * {@code with...} methods.
 *
 * @param security decides which nodes belong to the cluster
 * @param bindHost the local address of the bus; it listens on no other address
 * @param busPort the port of the bus; the transport listens on {@code busPort + }{@value #TRANSPORT_PORT_OFFSET}
 * @param seeds bus addresses {@code host:busPort} of nodes to look for; this node may be among them; empty = found a
 *     cluster
 * @param replicas owners of each slot besides the primary, 0 to {@value SlotTable#MAX_REPLICAS}; this value and the
 *     next two belong to the cluster, see {@link ClusterSettings}
 * @param lostSlots what happens to a slot when all its holders are gone
 * @param maxMovingSlots maximum number of slots that change owners for balance at the same time
 * @param others other directives that belong to the cluster, by name
 * @param joinTimeoutMs how long a starting node looks for nodes that show no sign of life before it continues without
 *     them
 * @param heartbeatTimeoutMs time after which a silent (hung) node counts as dead; a killed one is noticed at once
 * @param reportTimeoutMs how long the coordinator waits for the reports of all members before it plans without the
 *     missing ones
 * @param diskWaitMs how long a slot that nobody serves waits for nodes that are away and may have its newest data
 *     on disk; 0 if nodes keep nothing on disk, or {@link #UNLIMITED}
 */
public record BusConfig(
        ClusterSecurity security,
        String bindHost,
        int busPort,
        List<String> seeds,
        int replicas,
        LostSlotPolicy lostSlots,
        int maxMovingSlots,
        Map<String, String> others,
        int joinTimeoutMs,
        int heartbeatTimeoutMs,
        int reportTimeoutMs,
        long diskWaitMs) {

    /** The {@code diskWaitMs} with which copies from disk wait as long as {@link LostSlotPolicy#WAIT} holds. */
    public static final long UNLIMITED = -1;

    /** Offset of the transport's port from the bus port. */
    public static final int TRANSPORT_PORT_OFFSET = 100;

    /**
     * Checks the ranges.
     *
     * @throws IllegalArgumentException if a value is out of range; its message is one plain sentence
     */
    public BusConfig {
        Objects.requireNonNull(lostSlots, "lostSlots");
        seeds = seeds.stream().map(BusConfig::checkedSeed).toList();
        others = Copies.mapOf(others);
        check(
                busPort >= 1 && busPort + TRANSPORT_PORT_OFFSET <= 65_535,
                "the bus port must be between 1 and " + (65_535 - TRANSPORT_PORT_OFFSET) + ", not " + busPort);
        check(
                replicas >= 0 && replicas <= SlotTable.MAX_REPLICAS,
                "replicas must be between 0 and " + SlotTable.MAX_REPLICAS + ", not " + replicas);
        check(maxMovingSlots > 0, "the number of moving slots must be positive");
        check(joinTimeoutMs > 0 && heartbeatTimeoutMs > 0 && reportTimeoutMs > 0, "timeouts must be positive");
    }

    /**
     * A bus on {@code bindHost:busPort} that looks for {@code seeds}. All other values are defaults: one replica, and
     * lost slots wait.
     */
    public static BusConfig of(String bindHost, int busPort, List<String> seeds) {
        return new BusConfig(
                ClusterSecurity.of("rondo"),
                bindHost,
                busPort,
                seeds,
                1,
                LostSlotPolicy.WAIT,
                1024,
                Map.of(),
                800,
                2000,
                800,
                0);
    }

    private static void check(boolean good, String sentence) {
        if (!good) {
            throw new IllegalArgumentException(sentence);
        }
    }

    private static String checkedSeed(String seed) {
        try {
            return HostPort.parse(seed).toString();
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException("not an address host:port of a node to join: " + seed, e);
        }
    }

    /** The same with another cluster name or other secrets. */
    public BusConfig withSecurity(ClusterSecurity value) {
        return with(draft -> draft.security = value);
    }

    /** The same with other nodes to look for. */
    public BusConfig withSeeds(List<String> values) {
        return with(draft -> draft.seeds = values);
    }

    /** The same with another time for which slots wait for nodes with data on disk. */
    public BusConfig withDiskWait(long ms) {
        return with(draft -> draft.diskWaitMs = ms);
    }

    /** The same with another number of replicas. */
    public BusConfig withReplicas(int value) {
        return with(draft -> draft.replicas = value);
    }

    /** The same with another policy for lost slots. */
    public BusConfig withLostSlots(LostSlotPolicy value) {
        return with(draft -> draft.lostSlots = value);
    }

    /** The same with another maximum number of slots that move at the same time. */
    public BusConfig withMaxMovingSlots(int value) {
        return with(draft -> draft.maxMovingSlots = value);
    }

    /** The same with these other directives of the cluster. */
    public BusConfig withOthers(Map<String, String> values) {
        return with(draft -> draft.others = values);
    }

    /** The same with another {@code joinTimeoutMs}. */
    public BusConfig withJoinTimeout(int ms) {
        return with(draft -> draft.joinTimeoutMs = ms);
    }

    /** The same with other timeouts; see the record's components. */
    public BusConfig withTimeouts(int joinMs, int heartbeatMs, int reportMs) {
        return with(draft -> {
            draft.joinTimeoutMs = joinMs;
            draft.heartbeatTimeoutMs = heartbeatMs;
            draft.reportTimeoutMs = reportMs;
        });
    }

    /** The directives that belong to the cluster, as configured on this node. */
    ClusterSettings settings() {
        Map<String, String> texts = new HashMap<>(others);
        texts.put(ClusterSettings.REPLICAS, Integer.toString(replicas));
        texts.put(ClusterSettings.LOST_SLOTS, lostSlots.name().toLowerCase(Locale.ROOT));
        texts.put(ClusterSettings.MOVING_SLOTS, Integer.toString(maxMovingSlots));
        return ClusterSettings.configured(texts);
    }

    /**
     * The configuration of the planner in a cluster with these settings.
     *
     * @param complete whether every member has reported
     * @param waitsForDisks whether slots without a primary wait for nodes with data on disk
     */
    TablePlanner.Config planning(
            ClusterSettings settings,
            boolean complete,
            boolean waitsForDisks,
            Set<NodeId> withdrawn,
            MemberStates states,
            boolean isStable) {
        return new TablePlanner.Config(
                settings.number(ClusterSettings.REPLICAS, replicas),
                lostSlotsOf(settings),
                settings.number(ClusterSettings.MOVING_SLOTS, maxMovingSlots),
                complete,
                waitsForDisks,
                withdrawn,
                states,
                settings.waitsForReplicas(),
                isStable);
    }

    /** Whether copies from disk wait without a limit for newer ones, in a cluster with these settings. */
    boolean waitsWithoutLimit(ClusterSettings settings) {
        return diskWaitMs == UNLIMITED && lostSlotsOf(settings) == LostSlotPolicy.WAIT;
    }

    private LostSlotPolicy lostSlotsOf(ClusterSettings settings) {
        String text = settings.text(ClusterSettings.LOST_SLOTS, lostSlots.name());
        return LostSlotPolicy.RESET.name().equalsIgnoreCase(text) ? LostSlotPolicy.RESET : LostSlotPolicy.WAIT;
    }

    private BusConfig with(Consumer<Draft> change) {
        Draft draft = new Draft(this);
        change.accept(draft);
        return new BusConfig(
                draft.security,
                bindHost,
                busPort,
                draft.seeds,
                draft.replicas,
                draft.lostSlots,
                draft.maxMovingSlots,
                draft.others,
                draft.joinTimeoutMs,
                draft.heartbeatTimeoutMs,
                draft.reportTimeoutMs,
                draft.diskWaitMs);
    }

    /** A mutable copy of the values that {@code with...} methods change. */
    private static final class Draft {
        ClusterSecurity security;
        List<String> seeds;

        int replicas;
        LostSlotPolicy lostSlots;
        int maxMovingSlots;
        Map<String, String> others;
        int joinTimeoutMs;
        int heartbeatTimeoutMs;
        int reportTimeoutMs;
        long diskWaitMs;

        Draft(BusConfig from) {
            security = from.security;
            seeds = from.seeds;
            replicas = from.replicas;
            lostSlots = from.lostSlots;
            maxMovingSlots = from.maxMovingSlots;
            others = from.others;
            joinTimeoutMs = from.joinTimeoutMs;
            heartbeatTimeoutMs = from.heartbeatTimeoutMs;
            reportTimeoutMs = from.reportTimeoutMs;
            diskWaitMs = from.diskWaitMs;
        }
    }
}
