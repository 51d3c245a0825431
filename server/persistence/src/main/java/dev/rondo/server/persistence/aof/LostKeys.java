package dev.rondo.server.persistence.aof;

import dev.rondo.server.command.CommandSpec;
import dev.rondo.server.command.KeyUse;
import dev.rondo.server.keyspace.Databases;
import dev.rondo.server.keyspace.Key;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The keys whose values are unknown while an AOF is loaded, because an effect has failed. Used by one thread.
 *
 * <ul>
 *   <li>A lost key is removed, so that no client gets a wrong value.
 *   <li>A later effect that uses a lost key is skipped. The keys that it writes are lost too.
 *   <li>A key is known again after an effect that deletes or replaces it.
 *   <li>After the load, the AOF must get a DEL for each lost key. Otherwise the next load would skip new writes.
 * </ul>
 */
public final class LostKeys {
    private static final Logger log = LoggerFactory.getLogger(LostKeys.class);

    /** A key of a database. */
    public record Name(int database, Key key) {
        /** Names the key in the log. */
        public void report(Databases databases) {
            log.error(
                    "The key {} of database {} is not loaded, because an effect in the append-only log has failed",
                    databases.forLog(key.bytes()),
                    database);
        }
    }

    private final Set<Name> lost = new LinkedHashSet<>(); // at most the keys that the AOF names
    private final Consumer<Name> remove;

    /** @param remove removes a key of the present effect, whose slot is locked */
    public LostKeys(Consumer<Name> remove) {
        this.remove = remove;
    }

    public List<Name> all() {
        return List.copyOf(lost);
    }

    /** Must be called before each effect with keys. Returns false if the effect must be skipped. */
    public boolean admits(int database, CommandSpec spec, byte[][] command) {
        if (lost.isEmpty()) {
            return true;
        }
        List<KeyUse> keys = KeyUse.of(database, spec, command);
        if (spec.readsUnnamedKeys(command)
                || keys.stream().anyMatch(key -> key.needsValue() && lost.contains(nameOf(key)))) {
            lose(database, spec, command);
            return false;
        }
        keys.forEach(key -> lost.remove(nameOf(key)));
        return true;
    }

    /** Gives up the keys that an effect writes. */
    public void lose(int database, CommandSpec spec, byte[][] command) {
        for (KeyUse key : KeyUse.of(database, spec, command)) {
            if (key.isWrite()) {
                remove.accept(nameOf(key));
                lost.add(nameOf(key));
            }
        }
    }

    private static Name nameOf(KeyUse key) {
        return new Name(key.database(), new Key(key.name()));
    }

    /** Follows a flush. */
    public void flushed(Predicate<Name> isIncluded) {
        lost.removeIf(isIncluded);
    }

    /** Follows SWAPDB. */
    public void swapped(int one, int other) {
        List<Name> moved = lost.stream()
                .filter(name -> name.database == one || name.database == other)
                .toList();
        moved.forEach(lost::remove);
        moved.forEach(name -> lost.add(new Name(one + other - name.database, name.key)));
    }
}
