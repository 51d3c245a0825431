package dev.rondo.server.persistence.aof;

import dev.rondo.server.command.Arguments;
import dev.rondo.server.command.CommandSpec;
import dev.rondo.server.command.KeySpec;
import dev.rondo.server.config.ConfigLine;
import dev.rondo.server.keyspace.Key;
import dev.rondo.server.resp.Ascii;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;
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
    private static final int MAX_SHOWN_BYTES = 1000;

    /** The options with which the result of SET depends on an existing key. */
    private static final List<String> READING_OPTIONS = List.of("xx", "keepttl", "ifeq", "ifdeq");

    /** A key of a database. */
    public record Name(int database, Key key) {
        /** Names the key in the log. */
        public void report() {
            log.error(
                    "The key {} of database {} is not loaded, because an effect in the append-only log has failed",
                    ConfigLine.quotedWord(
                            Ascii.string(Arrays.copyOf(key.bytes(), Math.min(key.bytes().length, MAX_SHOWN_BYTES)))),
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
        List<Name> used = names(database, spec, command);
        if (replacesItsKeys(spec, command)) {
            used.forEach(lost::remove);
        } else if (used.stream().anyMatch(lost::contains) || spec.readsUnnamedKeys(command)) {
            lose(database, spec, command);
            return false;
        }
        return true;
    }

    private static boolean replacesItsKeys(CommandSpec spec, byte[][] command) {
        return switch (spec.fullName()) {
            case "del", "unlink", "mset", "restore" -> true;
            case "set" ->
                Stream.of(command).skip(3).noneMatch(word -> READING_OPTIONS.stream()
                        .anyMatch(option -> Arguments.is(word, option)));
            default -> false;
        };
    }

    /** Gives up the keys that an effect writes. */
    public void lose(int database, CommandSpec spec, byte[][] command) {
        List<Name> written = names(database, spec, command);
        for (KeySpec keySpec : spec.keySpecs()) {
            byte[][] read = keySpec.isUnknown() || !keySpec.flags().contains("RO")
                    ? null
                    : KeySpec.at(keySpec.positions(command), command);
            if (read != null) { // a key that is also written occurs twice, and stays
                Arrays.stream(read).forEach(key -> written.remove(new Name(database, new Key(key))));
            }
        }
        written.forEach(remove);
        lost.addAll(written);
    }

    /** MOVE and COPY go from their first key to their last key in the other database. */
    private static List<Name> names(int database, CommandSpec spec, byte[][] command) {
        List<byte[]> keys = spec.keysOrNone(command);
        List<Name> names = new ArrayList<>();
        int other = spec.hasOtherDatabase() ? spec.otherDatabase(command) : -1;
        if (other < 0) {
            keys.forEach(key -> names.add(new Name(database, new Key(key))));
        } else {
            names.add(new Name(database, new Key(keys.get(0))));
            names.add(new Name(other, new Key(keys.get(keys.size() - 1))));
        }
        return names;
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
