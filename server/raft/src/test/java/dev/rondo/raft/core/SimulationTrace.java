package dev.rondo.raft.core;

import java.util.ArrayDeque;

/** The last events of a simulation, in words. */
final class SimulationTrace {
    private static final int MAX_LINES = 400;

    private final boolean isEnabled;
    private final ArrayDeque<String> lines = new ArrayDeque<>();
    private String event = "";
    private String stateBefore = "";

    SimulationTrace(boolean isEnabled) {
        this.isEnabled = isEnabled;
    }

    void event(long now, SimulatedMember node, String text) {
        if (isEnabled) {
            add(now + " " + node.id + " " + text);
        }
    }

    /** An event whose line is only kept if it changes the member's state or is no tick. */
    void before(long now, SimulatedMember node, Object cause) {
        if (isEnabled) {
            event = now + " " + node.id + " " + (cause instanceof Message message ? describe(message) : cause);
            stateBefore = state(node);
            add(event);
        }
    }

    void after(SimulatedMember node) {
        if (!isEnabled) {
            return;
        }
        String state = state(node);
        if (!state.equals(stateBefore)) {
            lines.removeLast();
            add(event + "  =>  " + state);
        } else if (event.endsWith(" tick")) {
            lines.removeLast();
        }
    }

    private void add(String line) {
        lines.add(line);
        if (lines.size() > MAX_LINES) {
            lines.remove();
        }
    }

    private static String state(SimulatedMember node) {
        RaftGroup group = node.group();
        Position last = group.log().last();
        return group.role() + " term " + group.term() + " last " + describe(last) + " committed " + group.commitIndex()
                + " voters " + group.members().voters();
    }

    private static String describe(Position position) {
        return "(" + position.index() + "," + position.term() + ")";
    }

    private static String describe(Message message) {
        if (message instanceof Message.AppendRequest request) {
            return "<- " + request.from() + " AppendRequest term " + request.term() + " after "
                    + describe(request.previous()) + " entries "
                    + request.entries().size() + " committed "
                    + request.commitIndex();
        }
        return "<- " + message;
    }

    @Override
    public String toString() {
        return String.join("\n", lines);
    }
}
