package dev.rondo.server.command;

import static java.util.Objects.requireNonNullElse;

import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * What a command does with one of its keys, according to its key specs.
 *
 * @param needsValue false if the command only deletes or overwrites the key
 */
public record KeyUse(int database, byte[] name, boolean isWrite, boolean needsValue) {
    /** With these options, the result of an overwrite depends on the old state. */
    private static final List<String> CONDITIONS = List.of("nx", "xx", "keepttl");

    private static final Set<String> WITH_CONDITIONS = Set.of("set", "msetex", "rondo|restore");

    /** Describes all keys of a command that runs in a database. The target of MOVE or COPY may be an invalid one. */
    public static List<KeyUse> of(int database, CommandSpec spec, byte[][] command) {
        List<byte[]> names = spec.hasRealKeys() ? spec.keysOrNone(command) : List.of();
        IdentityHashMap<byte[], List<String>> flags = new IdentityHashMap<>();
        List<String> ofSpec = List.of(); // the last spec also describes the keys that no spec can find
        int lastKeyAt = 0;
        for (KeySpec each : spec.keySpecs()) {
            ofSpec = spec.keyFlags(each, command);
            for (int at : requireNonNullElse(each.positions(command), new int[0])) {
                flags.merge(command[at], ofSpec, (one, other) -> one.equals(other) ? one : List.of("RW"));
                lastKeyAt = Math.max(lastKeyAt, at);
            }
        }
        boolean isConditional = WITH_CONDITIONS.contains(spec.fullName()) && hasCondition(command, lastKeyAt + 2);
        List<KeyUse> all = new ArrayList<>();
        for (byte[] name : names) {
            List<String> its = flags.getOrDefault(name, ofSpec);
            boolean overwrites = its.contains("OW") && !its.contains("insert") && !isConditional;
            all.add(new KeyUse(database, name, !its.contains("RO"), !its.contains("RM") && !overwrites));
        }
        int other = spec.otherDatabase(command);
        if (other >= 0 && !all.isEmpty()) {
            KeyUse target = all.size() == 1 ? all.get(0) : all.remove(1); // MOVE has one name for both keys
            all.add(new KeyUse(other, target.name, target.isWrite, target.needsValue));
        }
        return all;
    }

    private static boolean hasCondition(byte[][] command, int firstOption) {
        return Stream.of(command)
                .skip(firstOption)
                .anyMatch(word -> CONDITIONS.stream().anyMatch(each -> Arguments.is(word, each)));
    }
}
