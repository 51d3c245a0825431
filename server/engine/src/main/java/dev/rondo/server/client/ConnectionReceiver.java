package dev.rondo.server.client;

import dev.rondo.server.net.Connection;
import dev.rondo.server.pubsub.Receiver;
import java.util.function.BooleanSupplier;

/** A receiver of pub/sub messages that has a connection of its own. */
public interface ConnectionReceiver extends Receiver {
    Connection connection();

    @Override
    default void push(byte[] message, BooleanSupplier isWanted) {
        connection().push(message, isWanted);
    }

    @Override
    default boolean isConnected() {
        return connection().isServed();
    }

    @Override
    default void disconnect(String reason) {
        connection().closeForProtocolError(reason);
    }

    @Override
    default void execute(Runnable task) {
        connection().execute(task);
    }
}
