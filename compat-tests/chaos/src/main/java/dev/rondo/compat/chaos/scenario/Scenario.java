package dev.rondo.compat.chaos.scenario;

import java.util.List;

/** One way of using a cluster. For one thread. */
interface Scenario {
    /** Plays one or more rounds. */
    List<Round> play();
}
