package dev.rondo.server.bootstrap;

import dev.rondo.membership.bus.ClusterListener;
import dev.rondo.membership.security.ProtocolVersions;
import dev.rondo.server.command.Clock;
import dev.rondo.server.command.CommandTable;
import dev.rondo.server.command.TypeDefinition;
import dev.rondo.server.commit.CommitMode;
import dev.rondo.server.commit.CommitPath;
import dev.rondo.server.keyspace.Databases;
import dev.rondo.server.keyspace.TombstoneBudget;
import dev.rondo.server.replication.protocol.EffectApplier;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/**
 * Hooks between the parts of a node. Tests use them to break the node on purpose, and to verify that their checks
 * notice it. Only this package can use hooks other than {@link #NONE}.
 *
 * @param effects between the stream of a primary and this node's replicas
 * @param tables between the membership and this node's roles
 * @param commits between the configured commit mode and the dispatcher
 * @param tombstoneBudget the memory limit for tombstones
 * @param clock turns the wall clock into that of commands and expiry
 * @param advanceMs how far the time of commands and expiry is ahead of that clock. All nodes must share it
 * @param types the data types besides strings
 * @param versions the cluster versions that the node supports. A test can make up the next release
 * @param observer gets each change of a single server
 */
public record TestHooks(
        UnaryOperator<EffectApplier> effects,
        UnaryOperator<ClusterListener> tables,
        UnaryOperator<CommitMode> commits,
        Supplier<TombstoneBudget> tombstoneBudget,
        UnaryOperator<Clock> clock,
        LongSupplier advanceMs,
        List<TypeDefinition<?>> types,
        ProtocolVersions versions,
        Observer observer) {
    /** Follows the changes of a single server. */
    @FunctionalInterface
    public interface Observer {
        /** Called once, before the first change. The commands exist only later. */
        CommitPath follow(Databases databases, Supplier<CommandTable> commands);
    }

    public static final TestHooks NONE = new TestHooks(
            UnaryOperator.identity(),
            UnaryOperator.identity(),
            UnaryOperator.identity(),
            TombstoneBudget::new,
            UnaryOperator.identity(),
            () -> 0,
            AllTypes.DEFINITIONS,
            ProtocolVersions.SUPPORTED,
            (databases, commands) -> (effects, nowMs) -> {});

    public TestHooks withEffects(UnaryOperator<EffectApplier> other) {
        return new TestHooks(other, tables, commits, tombstoneBudget, clock, advanceMs, types, versions, observer);
    }

    public TestHooks withTables(UnaryOperator<ClusterListener> other) {
        return new TestHooks(effects, other, commits, tombstoneBudget, clock, advanceMs, types, versions, observer);
    }

    public TestHooks withCommits(UnaryOperator<CommitMode> other) {
        return new TestHooks(effects, tables, other, tombstoneBudget, clock, advanceMs, types, versions, observer);
    }

    public TestHooks withTombstoneBudget(Supplier<TombstoneBudget> other) {
        return new TestHooks(effects, tables, commits, other, clock, advanceMs, types, versions, observer);
    }

    public TestHooks withClock(Clock other) {
        return new TestHooks(
                effects, tables, commits, tombstoneBudget, real -> other, advanceMs, types, versions, observer);
    }

    public TestHooks withAdvance(LongSupplier otherMs) {
        return new TestHooks(effects, tables, commits, tombstoneBudget, clock, otherMs, types, versions, observer);
    }

    public TestHooks withType(TypeDefinition<?> added) {
        List<TypeDefinition<?>> all = new ArrayList<>(types);
        all.add(added);
        return new TestHooks(
                effects, tables, commits, tombstoneBudget, clock, advanceMs, List.copyOf(all), versions, observer);
    }

    public TestHooks withVersions(ProtocolVersions other) {
        return new TestHooks(effects, tables, commits, tombstoneBudget, clock, advanceMs, types, other, observer);
    }

    public TestHooks withObserver(Observer other) {
        return new TestHooks(effects, tables, commits, tombstoneBudget, clock, advanceMs, types, versions, other);
    }
}
