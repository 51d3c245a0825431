package dev.rondo.server.dispatch;

/** A task for a script lane. */
@FunctionalInterface
interface LaneTask {
    void runOn(ScriptRunner runner);

    /** Called if {@link #runOn} has failed. */
    default void failed() {}
}
