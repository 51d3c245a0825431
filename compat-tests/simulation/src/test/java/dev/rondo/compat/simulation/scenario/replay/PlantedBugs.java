package dev.rondo.compat.simulation.scenario.replay;

import static dev.rondo.server.command.CommandSpec.command;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static java.util.Objects.requireNonNull;

import dev.rondo.compat.checks.cluster.Form;
import dev.rondo.compat.checks.cluster.Mode;
import dev.rondo.compat.simulation.kernel.Scheduler;
import dev.rondo.compat.simulation.scenario.Cluster;
import dev.rondo.compat.simulation.scenario.Scenario;
import dev.rondo.server.bootstrap.TestHooks;
import dev.rondo.server.command.Call;
import dev.rondo.server.command.CommandSpec;
import dev.rondo.server.command.Entries;
import dev.rondo.server.command.EventClass;
import dev.rondo.server.command.Flag;
import dev.rondo.server.command.RedisModule;
import dev.rondo.server.command.Routing;
import dev.rondo.server.command.TypeDefinition;
import dev.rondo.server.datatype.ModuleCodec;
import dev.rondo.server.datatype.Value;
import dev.rondo.server.datatype.ValueCodec;
import dev.rondo.server.datatype.ValueDigest;
import dev.rondo.server.keyspace.Entry;
import dev.rondo.server.rdb.ModuleId;
import dev.rondo.server.rdb.ModuleReader;
import dev.rondo.server.rdb.ModuleWriter;
import dev.rondo.server.rdb.RdbFormatException;
import dev.rondo.server.resp.Ascii;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;

/**
 * A type with bugs on purpose. Its value is a sum.
 *
 * <ul>
 *   <li>{@code BUG.ADD key n} and {@code BUG.SUM key} are correct.
 *   <li>{@code BUG.THROW key n} adds. Its replay throws in the middle of its change.
 *   <li>{@code BUG.DIFFER key n} adds. Its replay adds too much, and reports no failure.
 *   <li>{@code BUG.SLOW key n} adds. Its replay takes a second.
 *   <li>{@code BUG.ABORT key n} throws at the primary, after its change.
 *   <li>{@code BUG.MISNAME key} has the effect INCR. That fails for most keys, also in a tool without this type.
 *   <li>{@code BUG.COMPUTE} takes virtual time.
 * </ul>
 */
public enum PlantedBugs implements TypeDefinition<PlantedBugs.Sum> {
    TYPE;

    /** Lua without quotation marks. A plain loop would stop the simulation, because it takes no virtual time. */
    public static final String ENDLESS_LOOP = "while true do redis.call('bug.compute') for i = 1, 5000 do end end";

    /** A sum that can be saved, but not loaded. */
    static final long UNLOADABLE = 666;

    private static final ValueCodec<Sum> CODEC = new ModuleCodec<>(new ModuleId("buggy-sum", 1), Sum::save, Sum::load);

    /** The value of a key. */
    public static final class Sum extends Value {

        private long total;

        @Override
        public PlantedBugs type() {
            return TYPE;
        }

        @Override
        public long size() {
            return 1;
        }

        @Override
        public long footprintBytes() {
            return 24;
        }

        @Override
        public Sum copy() {
            Sum copy = new Sum();
            copy.total = total;
            return copy;
        }

        private void save(ModuleWriter out) {
            out.writeLong(total);
        }

        private static Sum load(ModuleReader in) throws RdbFormatException {
            Sum sum = new Sum();
            sum.total = in.readLong();
            if (sum.total == UNLOADABLE) {
                crash();
            }
            return sum;
        }
    }

    /** Like {@link Scenario#start}, with nodes that have this type. */
    public static Cluster start(Scenario scenario, Form form, Mode mode, int nodes, String... directives) {
        Cluster cluster = scenario.prepare(form, mode, nodes, directives);
        cluster.nodes()
                .forEach(node -> node.hooks(TestHooks.NONE.withType(TYPE)).start());
        cluster.awaitWhole();
        return cluster;
    }

    /** Keeps the calling thread of a node busy. It must not be an event loop. */
    public static void compute(Duration duration) {
        Scheduler scheduler = requireNonNull(Scheduler.current());
        requireNonNull(scheduler.currentThread()).process().pause(duration.toNanos());
    }

    @Override
    public String redisName() {
        return "buggy-sum";
    }

    @Override
    public RedisModule module() {
        return new RedisModule("bugs", 1);
    }

    @Override
    public ValueCodec<Sum> codec() {
        return CODEC;
    }

    @Override
    public void digest(Sum sum, ValueDigest digest) {
        digest.number(sum.total);
    }

    @Override
    public List<CommandSpec> commands() {
        return List.of(
                write("bug.add", 3, PlantedBugs::add),
                write("bug.throw", 3, call -> addWronglyInReplay(call, PlantedBugs::crash)),
                write("bug.differ", 3, call -> addWronglyInReplay(call, () -> reportChange(call))),
                write("bug.slow", 3, call -> {
                    add(call);
                    if (call.isApplying()) {
                        compute(ofSeconds(1));
                    }
                }),
                write("bug.abort", 3, call -> {
                    add(call);
                    crash();
                }),
                write("bug.misname", 2, call -> {
                    call.effects().propagate(Ascii.bytes("INCR"), call.argument(1));
                    call.reply().ok();
                }),
                command("bug.sum", 2)
                        .flags(Flag.READONLY)
                        .keys(1, 1, 1, "RO", "access")
                        .runs(call -> {
                            Sum sum = call.keys().read(call.argument(1), Sum.class);
                            call.reply().integer(sum == null ? 0 : sum.total);
                        }),
                command("bug.compute", 1).routing(Routing.ANY_NODE).runs(call -> {
                    compute(ofMillis(10));
                    call.reply().ok();
                }));
    }

    private static CommandSpec write(String name, int arity, Consumer<Call> body) {
        return command(name, arity)
                .flags(Flag.WRITE)
                .keys(1, 1, 1, "RW", "update")
                .runs(body::accept);
    }

    private static void add(Call call) {
        long number = call.longArgument(2);
        Entry entry = call.keys().writeOrAdd(call.argument(1), Sum.class, Sum::new);
        Entries.valueOf(entry, Sum.class).total += number;
        call.keys().changed(entry, EventClass.MODULE, "bug.add");
        call.reply().ok();
    }

    private static void addWronglyInReplay(Call call, Runnable endOfReplay) {
        add(call);
        if (call.isApplying()) {
            Entries.valueOf(call.keys().write(call.argument(1)), Sum.class).total += 1000;
            endOfReplay.run();
        }
    }

    private static void reportChange(Call call) {
        call.keys().changed(call.keys().write(call.argument(1)));
    }

    private static void crash() {
        throw new IllegalStateException("a bug on purpose");
    }
}
