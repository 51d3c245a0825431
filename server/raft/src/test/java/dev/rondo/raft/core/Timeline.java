package dev.rondo.raft.core;

import java.util.PriorityQueue;

/** Virtual time: events run one after the other, in the order of their times. */
public final class Timeline {

    private record Event(long time, long number, Runnable action) implements Comparable<Event> {
        @Override
        public int compareTo(Event other) {
            int order = Long.compare(time, other.time);
            return order == 0 ? Long.compare(number, other.number) : order;
        }
    }

    private final PriorityQueue<Event> events = new PriorityQueue<>();
    private long now;
    private long scheduled;

    public long now() {
        return now;
    }

    public void after(long delay, Runnable action) {
        events.add(new Event(now + delay, scheduled++, action));
    }

    /** Runs the next event. */
    public void next() {
        Event event = events.remove();
        now = event.time;
        event.action.run();
    }
}
