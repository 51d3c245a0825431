package dev.rondo.compat.simulation;

import dev.rondo.compat.checks.cluster.Form;
import dev.rondo.compat.checks.cluster.Mode;
import dev.rondo.compat.checks.fault.FaultKind;
import dev.rondo.compat.simulation.cluster.Conditions;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;

/**
 * What a seed decides before its run begins. Each run leaves some kinds of faults out, because together they would keep
 * the cluster from ever reaching the states in which the others do harm (swarm testing; Groce et al., ISSTA 2012).
 *
 * @param directives lines of redis.conf for all nodes
 * @param evicts whether the nodes have a small maxmemory
 * @param switches whether the run has {@link SwitchRounds} in place of faults
 */
record Setup(
        long seed,
        Form form,
        Mode mode,
        int nodes,
        List<String> directives,
        boolean evicts,
        Conditions conditions,
        List<FaultKind> faults,
        boolean switches) {

    /** What the command line fixes. A null leaves the choice to the seed. */
    record Choices(
            @Nullable Form form,
            @Nullable Mode mode,
            @Nullable Integer nodes,
            boolean switches) {

        /** As options of the command, each after a blank. */
        String asOptions() {
            return (form == null ? "" : " --form " + form.name().toLowerCase(Locale.ROOT))
                    + (mode == null ? "" : " --mode " + mode)
                    + (nodes == null ? "" : " --nodes " + nodes)
                    + (switches ? " --switches" : "");
        }
    }

    private static final int LARGE_CLUSTER = 30;

    /** One of so many sharded clusters is large. */
    private static final int LARGE_ODDS = 100;

    /** One of so many replicated servers gets switches, unless the command line fixes the form. */
    private static final int SWITCH_ODDS = 5;

    static Setup draw(long seed, Choices choices) {
        SplittableRandom random = new SplittableRandom(seed).split();
        Form drawnForm = random.nextInt(10) == 0 ? Form.SINGLE : oneOf(random, Form.SHARDED, Form.REPLICATED);
        Mode drawnMode = oneOf(random, Mode.values());
        Form form = choices.switches() ? Form.REPLICATED : choices.form() == null ? drawnForm : choices.form();
        Mode mode = form == Form.SINGLE ? Mode.ASYNC : choices.mode() == null ? drawnMode : choices.mode();
        int drawnNodes =
                random.nextInt(LARGE_ODDS) == 0 && form == Form.SHARDED ? LARGE_CLUSTER : oneOf(random, 3, 3, 3, 4, 5);
        int nodes = form == Form.SINGLE ? 1 : choices.nodes() == null ? drawnNodes : choices.nodes();
        List<FaultKind> faults = drawFaults(random, form);
        List<String> directives = new ArrayList<>();
        if (!form.hasRaftLog(mode)) {
            drawDurability(random, form, faults, directives);
        }
        if (random.nextInt(3) == 0) {
            directives.add("backup-target " + BackupCheck.FOLDER);
            directives.add("backup-interval " + random.nextInt(2, 10));
        }
        directives.add("io-threads " + random.nextInt(1, 4));
        boolean evicts = random.nextInt(5) == 0;
        Conditions conditions = Conditions.draw(random);
        boolean switches = choices.switches()
                || choices.form() == null && form == Form.REPLICATED && random.nextInt(SWITCH_ODDS) == 0;
        return new Setup(seed, form, mode, nodes, directives, evicts && !switches, conditions, faults, switches);
    }

    private static List<FaultKind> drawFaults(SplittableRandom random, Form form) {
        Set<FaultKind> possible = form == Form.SINGLE ? FaultInjector.OF_ONE_MACHINE : FaultInjector.ALL;
        List<FaultKind> faults = new ArrayList<>();
        while (faults.isEmpty()) {
            possible.stream().filter(kind -> random.nextInt(5) < 2).forEach(faults::add);
        }
        return faults;
    }

    private static void drawDurability(
            SplittableRandom random, Form form, List<FaultKind> faults, List<String> directives) {
        boolean hasAof = form == Form.SINGLE || random.nextInt(3) > 0;
        if (hasAof) {
            directives.add("appendonly yes");
            directives.add("appendfsync " + oneOf(random, "always", "everysec"));
            directives.add("auto-aof-rewrite-min-size " + oneOf(random, "4kb", "32kb", "64mb"));
            directives.add("rdb-key-save-delay " + oneOf(random, 0, 2_000)); // so that faults hit rewrites
        }
        if (form == Form.SHARDED) {
            directives.add("replicas " + random.nextInt(1, 3));
            directives.add("restart-timeout " + oneOf(random, 5, 20));
            directives.add("away-timeout " + oneOf(random, 3, 300));
            if (!hasAof || faults.contains(FaultKind.LOST_DISK)) { // otherwise a slot could wait for ever, as it should
                directives.add("lost-slots reset");
            }
        }
    }

    @SafeVarargs
    private static <T> T oneOf(SplittableRandom random, T... values) {
        return values[random.nextInt(values.length)];
    }

    @Override
    public String toString() {
        return form.name().toLowerCase(Locale.ROOT) + ", mode " + mode + ", " + nodes
                + (nodes == 1 ? " node" : " nodes") + (switches ? ", switches" : "");
    }
}
