package dev.rondo.server.dispatch;

import dev.rondo.server.client.Client;
import dev.rondo.server.client.session.Blocked;
import dev.rondo.server.keyspace.Key;
import java.util.HashSet;
import java.util.Set;

/**
 * Numbers of the clients of a node at one moment, for INFO.
 *
 * @param blocked clients that wait for something other than their next request, including those that CLIENT PAUSE holds
 *     back
 * @param withTimeout blocked clients that have a timeout
 * @param blockingKeys keys that clients wait for
 * @param blockingKeysOnDeletion keys with clients that also wait for the deletion of the key
 */
public record ClientStats(
        int connected,
        int subscribed,
        int watching,
        int blocked,
        int withTimeout,
        int blockingKeys,
        int blockingKeysOnDeletion) {
    private record Awaited(int database, Key key) {}

    /** Counts the present clients. Thread-safe. */
    public static ClientStats of(Node node) {
        int connected = 0;
        int subscribed = 0;
        int watching = 0;
        int blocked = 0;
        int withTimeout = 0;
        Set<Awaited> keys = new HashSet<>();
        Set<Awaited> keysOnDeletion = new HashSet<>();
        for (Client client : node.clients().all()) {
            connected++;
            subscribed += client.subscriptions().isSubscribed() ? 1 : 0;
            watching += client.transaction().isWatching() ? 1 : 0;
            Blocked wait = client.blocking().current();
            if (wait != null && !wait.isOver()) {
                blocked++;
                withTimeout += wait.hasTimeout() ? 1 : 0;
                addKeys(wait, keys, keysOnDeletion);
            }
        }
        return new ClientStats(
                connected, subscribed, watching, blocked, withTimeout, keys.size(), keysOnDeletion.size());
    }

    private static void addKeys(Blocked wait, Set<Awaited> keys, Set<Awaited> keysOnDeletion) {
        if (wait instanceof BlockedClient client) {
            for (byte[] name : client.keyWait().keys()) {
                Awaited key = new Awaited(client.database().number(), new Key(name));
                keys.add(key);
                if (client.waitsForDeletion()) {
                    keysOnDeletion.add(key);
                }
            }
        }
    }
}
