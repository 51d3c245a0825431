package dev.rondo.server.modules.filters;

/** The result of adding an item to a filter. Only {@link #ADDED} changes the filter. */
enum Insertion {
    ADDED,
    PRESENT,
    /** The filter was created not to grow. */
    FULL,
    /** Another layer would exceed a fixed limit. */
    TOO_LARGE,
    /** The node has no room for another layer. */
    NO_MEMORY,
    /** The items before this one have used up the {@link StepBudget} of the command. */
    NO_TIME
}
