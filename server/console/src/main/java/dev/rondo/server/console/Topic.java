package dev.rondo.server.console;

import dev.rondo.server.resp.Ascii;
import java.util.Locale;
import java.util.stream.Stream;

/** What the console can ask a node. It asks in this order. */
public enum Topic {
    INFO("INFO server clients memory stats keyspace raft", Scope.NODE),
    LATENCY("LATENCY HISTOGRAM", Scope.NODE),
    LINKS("RONDO LINKS", Scope.NODE),
    SLOT_STATS("CLUSTER SLOT-STATS ORDERBY KEY-COUNT LIMIT 8", Scope.NODE),
    NODES("RONDO NODES", Scope.CLUSTER),
    SLOTS("RONDO SLOTS", Scope.CLUSTER),
    /** For users who may not run RONDO. */
    CLUSTER_SLOTS("CLUSTER SLOTS", Scope.CLUSTER),
    /** It is the last one, because it waits for the other nodes. */
    CHECK("RONDO CHECK", Scope.CLUSTER);

    private enum Scope {
        NODE,
        CLUSTER
    }

    private final String request;
    private final Scope scope;

    Topic(String request, Scope scope) {
        this.request = request;
        this.scope = scope;
    }

    /** The name by which the page knows the reply. */
    String nameInPage() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    byte[][] request() {
        return words(request);
    }

    /** Whether all nodes give the same reply, so that one is enough. */
    boolean isAboutCluster() {
        return scope == Scope.CLUSTER;
    }

    static byte[][] words(String request) {
        return Stream.of(request.split(" ")).map(Ascii::bytes).toArray(byte[][]::new);
    }
}
