package dev.rondo.server.persistence.snapshot;

/** Follows the steps in which an AOF gets a new base file. Called by the thread that writes the file. */
public interface BaseListener {
    /** For an AOF that needs nothing but the file. */
    BaseListener NONE = new BaseListener() {};

    /** Called at the moment that the file shows, with every slot locked. Must not block. */
    default void baseBegins() {}

    /** Whether the file has a part of a script's changes, and the AOF has not got the rest yet. */
    default boolean isBaseHalfDone() {
        return false;
    }

    /** Called without any lock, when the file has replaced the older ones. */
    default void baseIsInUse() {}
}
