package dev.rondo.compat.checks;

import static java.util.concurrent.TimeUnit.MILLISECONDS;

import dev.rondo.compat.checks.cluster.Durability;
import dev.rondo.compat.checks.cluster.Form;
import dev.rondo.compat.checks.cluster.Holdings;
import dev.rondo.compat.checks.cluster.Mode;
import dev.rondo.compat.checks.cluster.Request;
import dev.rondo.compat.checks.fault.Fault;
import dev.rondo.compat.checks.fault.FaultKind;
import dev.rondo.compat.checks.fault.Faults;
import dev.rondo.compat.checks.promise.Excuses;
import dev.rondo.runtime.Clocks;
import dev.rondo.server.keyspace.KeySlot;
import java.time.Duration;
import java.util.BitSet;
import java.util.List;
import java.util.stream.IntStream;

/**
 * Faults at given times, without a cluster. Times are in milliseconds, and the loss window is one second. With shards,
 * node {@code slot % nodes} is the primary of a slot, and the next node is its replica. Otherwise node 0 is the
 * primary.
 */
public final class Story implements Clocks {
    public static final int GATEWAY = Request.UNKNOWN_NODE;

    public final Faults faults;

    private final Form form;
    private final Mode mode;
    private final int nodes;
    private Durability.Aof aof = Durability.Aof.OFF;
    private boolean resetsLostSlots;
    private long nowMs;

    public Story(Form form, Mode mode, int nodes) {
        this.form = form;
        this.mode = mode;
        this.nodes = nodes;
        this.faults = new Faults(this, () -> IntStream.range(0, nodes).boxed().toList(), this::holdingsOf);
    }

    private Holdings holdingsOf(int node) {
        Holdings holdings = new Holdings(new BitSet(), new BitSet());
        for (int slot = 0; slot < KeySlot.SLOTS; slot++) {
            int primary = form == Form.SHARDED ? slot % nodes : 0;
            holdings.served().set(slot, node == primary);
            holdings.held().set(slot, form != Form.SHARDED || node == primary || node == (primary + 1) % nodes);
        }
        return holdings;
    }

    public Story with(Durability.Aof sync) {
        aof = sync;
        return this;
    }

    public Story resettingLostSlots() {
        resetsLostSlots = true;
        return this;
    }

    /** Adds a fault. It overlaps all faults since the last {@link #whole}. */
    public Story fault(FaultKind kind, long beginMs, long endMs, Integer... victims) {
        return faultOf(0, kind, beginMs, endMs, victims);
    }

    /** Like {@link #fault}, with an amount. */
    public Story faultOf(long amountMs, FaultKind kind, long beginMs, long endMs, Integer... victims) {
        nowMs = beginMs;
        Fault fault = faults.begin(kind, List.of(victims), amountMs);
        fault.endAt(ns(endMs));
        return this;
    }

    public Story whole(long atMs) {
        at(atMs).faults.repair(ns(atMs));
        return this;
    }

    public Story at(long atMs) {
        nowMs = atMs;
        return this;
    }

    public Excuses excuses() {
        Durability durability = new Durability(1, aof, false, resetsLostSlots, Duration.ofSeconds(60));
        return new Excuses(form, mode, durability, Duration.ofSeconds(1), faults);
    }

    /** Whether an append may be missing in the end. */
    public boolean mayLose(int slot, int node, long atMs) {
        return excuses().forLoss(request(slot, node, atMs), false, Long.MAX_VALUE) != null;
    }

    /** Whether the last write to a register may be missing in the end. */
    public boolean mayLoseLatest(int slot, int node, long atMs) {
        return excuses().forLoss(request(slot, node, atMs), true, Long.MAX_VALUE) != null;
    }

    public boolean mayReadOld(int slot, int node, long atMs) {
        return excuses().allowsOldData(request(slot, node, atMs));
    }

    public static Request request(int slot, int node, long atMs) {
        return new Request(slot, node, ns(atMs), ns(atMs + 1));
    }

    public static long ns(long ms) {
        return MILLISECONDS.toNanos(ms);
    }

    @Override
    public long nanoTime() {
        return ns(nowMs);
    }

    @Override
    public long wallMs() {
        return nowMs;
    }

    @Override
    public long wallMicros() {
        return nowMs * 1000;
    }
}
