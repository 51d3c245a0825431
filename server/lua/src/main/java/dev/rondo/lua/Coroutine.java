package dev.rondo.lua;

import org.jspecify.annotations.Nullable;

/** A coroutine: a stack of calls that can be suspended. */
final class Coroutine {
    /** The status that scripts see. */
    enum Status {
        SUSPENDED,
        RUNNING,
        /** The coroutine has resumed another one. */
        NORMAL,
        DEAD
    }

    /** The result of {@code coroutine.wrap}: a function that resumes a coroutine. */
    record Wrapper(Coroutine coroutine) {}

    Status status = Status.SUSPENDED;
    /** The innermost call. Null before the first call and after the last one. */
    @Nullable Frame frame;

    int depth;
    /** Number of calls on the stack through which the coroutine can't yield. */
    int barriers;

    @Nullable Closure body; // null after the first resume

    @Nullable Coroutine resumer;
    /** Number of coroutines that wait for this one, including the main one. */
    int resumers;
    /** The resumer's register for the first result. */
    int target;

    int wanted;
    /** Whether a function from {@code coroutine.wrap} has resumed it. Such a function raises the coroutine's errors. */
    boolean isFunction;

    int measuredBy; // ID of the last MemoryGauge that counted it
}
