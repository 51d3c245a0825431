package dev.rondo.server.keyspace;

/** A client that watches keys. Called under the slot's lock when such a key is first changed or removed. */
public interface KeyWatcher {
    void keyTouched();
}
