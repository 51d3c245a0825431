package dev.rondo.server;

import dev.rondo.membership.bus.ClusterListener;
import dev.rondo.server.command.Clock;
import dev.rondo.server.commit.CommitMode;
import dev.rondo.server.keyspace.TombstoneBudget;
import dev.rondo.server.replication.EffectApplier;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/**
 * Hooks between the parts of a node. Tests use them to break the node on purpose, and to verify that their checks
 * notice it. Only this package can use hooks other than {@link #NONE}.
 *
 * @param effects between the stream of a primary and this node's copies
 * @param tables between the membership and this node's roles
 * @param commits between the configured commit mode and the dispatcher
 * @param tombstoneBudget the memory limit for tombstones
 * @param clock the wall clock of commands and expiry
 * @param redirectTime the nanoseconds by which a stopping node decides how long it redirects clients
 */
record Seams(
        UnaryOperator<EffectApplier> effects,
        UnaryOperator<ClusterListener> tables,
        UnaryOperator<CommitMode> commits,
        Supplier<TombstoneBudget> tombstoneBudget,
        Clock clock,
        LongSupplier redirectTime) {
    static final Seams NONE = new Seams(
            UnaryOperator.identity(),
            UnaryOperator.identity(),
            UnaryOperator.identity(),
            TombstoneBudget::new,
            Clock.system(),
            System::nanoTime);

    Seams withEffects(UnaryOperator<EffectApplier> other) {
        return new Seams(other, tables, commits, tombstoneBudget, clock, redirectTime);
    }

    Seams withTables(UnaryOperator<ClusterListener> other) {
        return new Seams(effects, other, commits, tombstoneBudget, clock, redirectTime);
    }

    Seams withCommits(UnaryOperator<CommitMode> other) {
        return new Seams(effects, tables, other, tombstoneBudget, clock, redirectTime);
    }

    Seams withTombstoneBudget(Supplier<TombstoneBudget> other) {
        return new Seams(effects, tables, commits, other, clock, redirectTime);
    }

    Seams withClock(Clock other) {
        return new Seams(effects, tables, commits, tombstoneBudget, other, redirectTime);
    }

    Seams withRedirectTime(LongSupplier other) {
        return new Seams(effects, tables, commits, tombstoneBudget, clock, other);
    }
}
