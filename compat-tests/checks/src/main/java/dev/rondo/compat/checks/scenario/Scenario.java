package dev.rondo.compat.checks.scenario;

import java.util.List;

/** One way of using a cluster. For one thread. */
interface Scenario {
    /** Brings the cluster into the state that the rounds need. Called once, before all faults. */
    default void prepare() {}

    /** Plays one or more rounds. */
    List<Round> play();
}
