package dev.rondo.server.dispatch;

/** A task for a script thread. */
@FunctionalInterface
interface ScriptTask {
    void runOn(ScriptRunner runner);

    /** Called if {@link #runOn} has failed. */
    default void failed() {}
}
