package dev.rondo.compat.simulation.kernel;

import org.jspecify.annotations.Nullable;

/** Something that happens at a moment of virtual time. Events of one moment keep the order of their creation. */
public final class Event implements Comparable<Event> {

    final long atNs;
    final long number;

    /** Null for an event of the network or of another device. Its action must not wait. */
    final @Nullable SimulatedProcess owner;

    /** Null unless the event continues a task that has waited. */
    final @Nullable Carrier resumes;

    @Nullable Runnable action; // null if it is cancelled

    Event(long atNs, long number, @Nullable SimulatedProcess owner, @Nullable Carrier resumes, Runnable action) {
        this.atNs = atNs;
        this.number = number;
        this.owner = owner;
        this.resumes = resumes;
        this.action = action;
    }

    public long atNs() {
        return atNs;
    }

    public void cancel() {
        action = null;
    }

    @Override
    public int compareTo(Event other) {
        return atNs == other.atNs ? Long.compare(number, other.number) : Long.compare(atNs, other.atNs);
    }
}
