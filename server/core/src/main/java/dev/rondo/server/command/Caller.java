package dev.rondo.server.command;

import dev.rondo.server.resp.ReplyWriter;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The client of a command, as far as commands on data know it. Connections, users and subscriptions belong to the node.
 * Confined to the thread that runs the client's command.
 */
public interface Caller {
    /** The settings of a client that commands on data respect. */
    interface Options {
        /** The selected database. */
        int database();

        /** Selects the database of the next requests. */
        void database(int number);

        /** Whether the client has sent CLIENT NO-TOUCH ON. */
        boolean isNoTouch();

        /** Whether the client sees expired keys in import mode (CLIENT IMPORT-SOURCE). */
        boolean isImportSource();

        /** Whether the client has sent READONLY, which allows it to read from replicas. */
        boolean isReadOnly();
    }

    Options options();

    /** Whether the client is between MULTI and the end of EXEC. */
    boolean isInTransaction();

    /** Whether the client uses the port at which this node serves only its replicas. */
    boolean isAtReplicaPort();

    /** The progress of the present request if it is a single command on all keys; otherwise null. */
    @Nullable KeyspacePass keyspacePass();

    /** The slots to which a gateway has limited the present request; null if there is no limit. */
    @Nullable SlotScope slotScope();

    /** Records for WAIT that the client has written to a slot. */
    void wrote(int slot);

    /** Writes the reply of a deferred command, and counts the command. Must run on the client's event loop. */
    void answerLate(DeferredCommand command, ReplyWriter reply, Consumer<ReplyWriter> answer);
}
