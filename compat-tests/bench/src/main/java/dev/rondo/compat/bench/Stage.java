package dev.rondo.compat.bench;

import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** The parts of a node's work that {@link Profile} tells apart. Each is known by the beginnings of its frames. */
enum Stage {
    READ("io/netty/channel/epoll/AbstractEpollStreamChannel$EpollStreamUnsafe.epollInReady"),
    DECODE("dev/rondo/server/request/RequestDecoder", "dev/rondo/server/net/RequestBatch"),
    GATES("dev/rondo/server/dispatch/"),
    SLOT(
            "dev/rondo/server/command/",
            "dev/rondo/server/keyspace/",
            "dev/rondo/server/types/",
            "dev/rondo/server/modules/",
            "dev/rondo/server/datatype/",
            "dev/rondo/server/encoding/"),
    REPLY("dev/rondo/server/resp/ReplyWriter"),
    WRITE(
            "io/netty/channel/AbstractChannelHandlerContext.write",
            "io/netty/channel/AbstractChannelHandlerContext.flush",
            "dev/rondo/server/net/ClientOutput",
            "dev/rondo/server/net/Connection.send",
            "dev/rondo/server/net/Connection.releaseHeld"),
    /** Going to sleep, waking up, and finding the connections that have input. */
    EVENT_LOOP("io/netty/channel/SingleThreadIoEventLoop"),
    // The next stages include the work of the stages above that they cause, such as a replica's work in a slot.
    REPLICATION("dev/rondo/server/replication/", "dev/rondo/server/consensus/", "dev/rondo/raft/"),
    BUS("org/jgroups/", "dev/rondo/server/transport/", "dev/rondo/membership/"),
    DISK("dev/rondo/server/persistence/", "dev/rondo/raft/wal/DiskFolder"),
    HOUSEKEEPING("[housekeeping"),
    COLLECTOR("[Shenandoah", "[GC Thread", "[G1 ", "[ZWorker", "[ZDriver", "[ZDirector", "[VM Thread"),
    COMPILER("[C1 Compiler", "[C2 Compiler"),
    OTHER;

    @SuppressWarnings("ImmutableEnumChecker") // List.of is immutable
    private final List<String> beginnings;

    Stage(String... beginnings) {
        this.beginnings = List.of(beginnings);
    }

    /**
     * Returns the stage of a stack. That is the innermost one from {@link #REPLICATION} on, or else the innermost of
     * the others.
     *
     * @param frames the thread's name in brackets, and then its methods from the outermost one on
     */
    static Stage of(List<String> frames) {
        Stage found = OTHER;
        for (String frame : frames) {
            Stage stage = ofFrame(frame);
            if (stage != null && (stage.isBackground() || !found.isBackground())) {
                found = stage;
            }
        }
        return found;
    }

    private boolean isBackground() {
        return compareTo(REPLICATION) >= 0 && this != OTHER;
    }

    /** The last stage that fits, so that a later stage can take a class from the package of an earlier one. */
    private static @Nullable Stage ofFrame(String frame) {
        Stage last = null;
        for (Stage stage : values()) {
            last = stage.beginnings.stream().anyMatch(frame::startsWith) ? stage : last;
        }
        return last;
    }

    String label() {
        return name().toLowerCase(Locale.ROOT).replace('_', ' ');
    }
}
