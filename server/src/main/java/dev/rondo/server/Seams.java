package dev.rondo.server;

import dev.rondo.membership.bus.ClusterListener;
import dev.rondo.server.command.Clock;
import dev.rondo.server.command.TypeDefinition;
import dev.rondo.server.commit.CommitMode;
import dev.rondo.server.keyspace.TombstoneBudget;
import dev.rondo.server.replication.EffectApplier;
import dev.rondo.server.types.BuiltIns;
import java.util.ArrayList;
import java.util.List;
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
 * @param types the data types besides strings
 */
record Seams(
        UnaryOperator<EffectApplier> effects,
        UnaryOperator<ClusterListener> tables,
        UnaryOperator<CommitMode> commits,
        Supplier<TombstoneBudget> tombstoneBudget,
        Clock clock,
        LongSupplier redirectTime,
        List<TypeDefinition<?>> types) {
    static final Seams NONE = new Seams(
            UnaryOperator.identity(),
            UnaryOperator.identity(),
            UnaryOperator.identity(),
            TombstoneBudget::new,
            Clock.system(),
            System::nanoTime,
            BuiltIns.DEFINITIONS);

    Seams withEffects(UnaryOperator<EffectApplier> other) {
        return new Seams(other, tables, commits, tombstoneBudget, clock, redirectTime, types);
    }

    Seams withTables(UnaryOperator<ClusterListener> other) {
        return new Seams(effects, other, commits, tombstoneBudget, clock, redirectTime, types);
    }

    Seams withCommits(UnaryOperator<CommitMode> other) {
        return new Seams(effects, tables, other, tombstoneBudget, clock, redirectTime, types);
    }

    Seams withTombstoneBudget(Supplier<TombstoneBudget> other) {
        return new Seams(effects, tables, commits, other, clock, redirectTime, types);
    }

    Seams withClock(Clock other) {
        return new Seams(effects, tables, commits, tombstoneBudget, other, redirectTime, types);
    }

    Seams withRedirectTime(LongSupplier other) {
        return new Seams(effects, tables, commits, tombstoneBudget, clock, other, types);
    }

    Seams withType(TypeDefinition<?> added) {
        List<TypeDefinition<?>> all = new ArrayList<>(types);
        all.add(added);
        return new Seams(effects, tables, commits, tombstoneBudget, clock, redirectTime, List.copyOf(all));
    }
}
