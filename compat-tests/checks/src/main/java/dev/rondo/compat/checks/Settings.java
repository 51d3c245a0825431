package dev.rondo.compat.checks;

import dev.rondo.compat.checks.cluster.Form;
import dev.rondo.compat.checks.cluster.KeyCopies;
import dev.rondo.compat.checks.cluster.Mode;
import dev.rondo.compat.checks.cluster.Port;
import dev.rondo.compat.checks.scenario.ScenarioKind;
import dev.rondo.compat.checks.scenario.Style;
import dev.rondo.compat.testkit.SlotOwners;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;

/** The load of a run, and how patient its checks are. {@link Builder} describes each setting. */
public record Settings(
        long seed,
        Form form,
        Mode mode,
        int clients,
        Duration pause,
        boolean isLight,
        Set<ScenarioKind> scenarios,
        Probing probing,
        boolean asksHealthPages,
        Duration lossWindow,
        Duration wholeTimeout,
        Duration copyPatience) {
    /** Holds the keys of a light load many times, and is full after a few hundred fillers. */
    private static final String EVICTING_MAXMEMORY = "4mb";

    /** Begins with the settings for a simulation: about 350 requests a second, and all usual scenarios. */
    public static Builder builder(long seed, Form form, Mode mode) {
        return new Builder(seed, form, mode);
    }

    /** The arguments that each node needs for this run. Addresses, ports and {@code join} are missing. */
    public List<String> directives() {
        List<String> all = new ArrayList<>(SlotOwners.DIRECTIVE);
        if (form != Form.SHARDED) {
            all.addAll(List.of("--cluster-enabled", "no", "--enable-debug-command", "yes"));
        } else if (isCrossSlot()) {
            all.addAll(List.of("--cross-slot-transactions", "yes"));
        }
        if (mode != Mode.ASYNC) {
            all.addAll(List.of("--commit-mode", mode.toString()));
        }
        if (scenarios.contains(ScenarioKind.EVICTIONS)) {
            all.addAll(List.of("--maxmemory", EVICTING_MAXMEMORY, "--maxmemory-policy", "volatile-lru"));
        }
        return List.copyOf(all);
    }

    private boolean isCrossSlot() {
        return form != Form.SHARDED || scenarios.contains(ScenarioKind.CROSS_SLOT);
    }

    Style style() {
        return new Style(isCrossSlot(), scenarios.contains(ScenarioKind.EVICTIONS), isLight);
    }

    Port portOf(int client) {
        return scenarios.isEmpty() || client % 2 == 0 ? Port.MAIN : form.plainPort();
    }

    /** Collects settings. For one thread. */
    public static final class Builder {
        private final long seed;
        private final Form form;
        private final Mode mode;
        private final EnumSet<ScenarioKind> scenarios = EnumSet.noneOf(ScenarioKind.class);
        private int clients = 4;
        private Duration pause = Duration.ofMillis(25);
        private boolean isLight = true;
        private Probing probing = Probing.LIGHT;
        private boolean asksHealthPages = true;
        private Duration lossWindow = Duration.ofMillis(250);
        private Duration wholeTimeout = Duration.ofSeconds(60);
        private Duration copyPatience = KeyCopies.PATIENCE;

        private Builder(long seed, Form form, Mode mode) {
            this.seed = seed;
            this.form = form;
            this.mode = mode;
            scenarios.addAll(ScenarioKind.usualFor(form, mode));
        }

        /**
         * Sets the clients that send single commands and transactions.
         *
         * @param between the mean time from one request of a client to its next one
         */
        public Builder clients(int count, Duration between) {
            if (count < 1) {
                throw new IllegalArgumentException("a run needs at least one client");
            }
            clients = count;
            pause = between;
            return this;
        }

        /**
         * Makes the load fit for real nodes. Clients use more keys, and each scenario plays as often as its kind
         * allows. In a light load, all scenarios together send about as many requests as the other clients.
         */
        public Builder heavy() {
            isLight = false;
            return this;
        }

        /** Sets what further clients do. If there are any, half of all clients use the gateways. */
        public Builder scenarios(Set<ScenarioKind> kinds) {
            scenarios.clear();
            scenarios.addAll(kinds);
            return this;
        }

        /** Adds the scenario that keeps the nodes at {@code maxmemory}. */
        public Builder evicting() {
            scenarios.add(ScenarioKind.EVICTIONS);
            return this;
        }

        /** Sets how precisely the time without an accepted write is measured. */
        public Builder probing(Probing probes) {
            probing = probes;
            return this;
        }

        /** Leaves {@code /live}, {@code /ready} and {@code /safe} unchecked. */
        public Builder withoutHealthPages() {
            asksHealthPages = false;
            return this;
        }

        /** Sets the age of the oldest acknowledged write that a crash may cost in mode {@code async}. */
        public Builder lossWindow(Duration window) {
            lossWindow = window;
            return this;
        }

        /** Sets the maximum time for the cluster to become whole. */
        public Builder wholeTimeout(Duration timeout) {
            wholeTimeout = timeout;
            return this;
        }

        /** Sets how long copies that differ are read again before they count as diverged. */
        public Builder copyPatience(Duration patience) {
            copyPatience = patience;
            return this;
        }

        public Settings build() {
            return new Settings(
                    seed,
                    form,
                    mode,
                    clients,
                    pause,
                    isLight,
                    Collections.unmodifiableSet(scenarios.clone()),
                    probing,
                    asksHealthPages,
                    lossWindow,
                    wholeTimeout,
                    copyPatience);
        }
    }
}
