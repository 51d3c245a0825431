package dev.rondo.compat.bench;

import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/** A form of Rondo in one commit mode. Each {@link Product} starts what comes closest to it. */
enum Form {
    SINGLE(Layout.SINGLE, Mode.ASYNC, "set sessions queue large cache eviction"),
    SHARDED(Layout.SHARDED, Mode.ASYNC, "set:library set get set:pipelined set:gateway"),
    SHARDED_REPLICA(Layout.SHARDED, Mode.REPLICA, "set:library set"),
    SHARDED_RAFT(Layout.SHARDED, Mode.RAFT, "set:library set get"),
    REPLICATED(Layout.REPLICATED, Mode.ASYNC, "set set:pipelined script"),
    REPLICATED_REPLICA(Layout.REPLICATED, Mode.REPLICA, "set"),
    REPLICATED_RAFT(Layout.REPLICATED, Mode.RAFT, "set:library set get");

    /** The nodes of Rondo in all forms but {@link #SINGLE}. */
    static final int NODES = 3;

    enum Layout {
        SINGLE,
        SHARDED,
        REPLICATED
    }

    enum Mode {
        ASYNC,
        REPLICA,
        RAFT;

        @Override
        public String toString() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    private final Layout layout;
    private final Mode mode;
    private final String usualTrials;

    Form(Layout layout, Mode mode, String usualTrials) {
        this.layout = layout;
        this.mode = mode;
        this.usualTrials = usualTrials;
    }

    Layout layout() {
        return layout;
    }

    Mode mode() {
        return mode;
    }

    /** Those with much data are the last, so that the peak size says something for the others. */
    List<Trial> usualTrials() {
        return Stream.of(usualTrials.split(" ")).map(Trial::parse).toList();
    }

    /** The number of processes that have each key. */
    int copies() {
        return switch (layout) {
            case SINGLE -> 1;
            case SHARDED -> mode == Mode.RAFT ? NODES : 2;
            case REPLICATED -> NODES;
        };
    }

    /** Whether each copy is also written to a log on disk. */
    boolean hasLog() {
        return layout == Layout.REPLICATED || mode == Mode.RAFT;
    }

    String title() {
        return switch (layout) {
            case SINGLE -> "Single server";
            case SHARDED -> "Sharded cluster, mode " + mode;
            case REPLICATED -> "Replicated server, mode " + mode;
        };
    }

    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
