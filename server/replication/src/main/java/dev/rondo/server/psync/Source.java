package dev.rondo.server.psync;

import org.jspecify.annotations.Nullable;

/**
 * The server that REPLICAOF has named, and how much of it the keys have. Its text is {@link Databases#source}. A group
 * commits it together with each write of the source, so the keys and the position always agree.
 *
 * @param failure the reason for the stage HALTED; otherwise empty
 */
record Source(Stage stage, String host, int port, StreamPosition position, String failure) {
    private static final int FIELDS = 7;

    enum Stage {
        /** The keys are those of the position. Without a position, they are still the server's own ones. */
        FOLLOWING,
        /** The keys are a part of a full sync. {@link Databases#isInFullSync} knows this name. */
        LOADING,
        /** Something could not be applied. Only REPLICAOF ends this stage. */
        HALTED
    }

    static @Nullable Source parse(String text) {
        if (text.isEmpty()) {
            return null;
        }
        String[] fields = text.split(" ", FIELDS);
        StreamPosition position = new StreamPosition(fields[3], Long.parseLong(fields[4]), Integer.parseInt(fields[5]));
        return new Source(Stage.valueOf(fields[0]), fields[1], Integer.parseInt(fields[2]), position, fields[6]);
    }

    String text() {
        return stage + " " + host + " " + port + " " + position.replicationId() + " " + position.offset() + " "
                + position.database() + " " + failure;
    }

    String address() {
        return host + ":" + port;
    }

    Source at(StreamPosition next) {
        return new Source(Stage.FOLLOWING, host, port, next, "");
    }

    Source loading() {
        return new Source(Stage.LOADING, host, port, StreamPosition.NONE, "");
    }

    Source halted(String reason) {
        return new Source(Stage.HALTED, host, port, StreamPosition.NONE, printable(reason));
    }

    /** Makes a text with bytes of the source fit into one line of INFO. */
    static String printable(String text) {
        return text.replaceAll("[^ -~]", "?");
    }
}
