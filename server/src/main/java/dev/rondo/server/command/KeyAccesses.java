package dev.rondo.server.command;

import dev.rondo.server.security.CommandCatalog;
import dev.rondo.server.security.CommandFacts;
import dev.rondo.server.security.KeyAccess;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Set;
import java.util.function.ToIntFunction;
import java.util.stream.Collectors;

/**
 * Finds the keys of a request, and how the request uses each of them, for the rules of the ACL. The positions come from
 * the key specs of the command. If these are incomplete, they also come from its {@link CommandSpec#keyFinder}. Pure
 * functions.
 */
public final class KeyAccesses {
    private static final KeyAccess[] NONE = {};
    private static final byte[][] NO_KEYS = {};
    private static final Set<String> WRITES = Set.of("insert", "update", "delete");
    /** Up to this number of arguments, a search for each key is cheaper than a table of all arguments. */
    private static final int FEW_ARGUMENTS = 64;

    private KeyAccesses() {}

    /** The commands in the form that the ACL uses. */
    public static CommandCatalog catalog(CommandTable table) {
        return new CommandCatalog(
                Arrays.stream(Category.values()).map(Category::redisName).toList(),
                table.all().stream().map(KeyAccesses::facts).toList());
    }

    private static CommandFacts facts(CommandSpec spec) {
        return new CommandFacts(
                spec.id(),
                spec.fullName(),
                spec.categories().stream().map(Category::redisName).collect(Collectors.toSet()),
                spec.is(Flag.NO_AUTH),
                spec.hasRealKeys() ? finder(spec) : null,
                spec.channelUse());
    }

    private static CommandFacts.KeyFinder finder(CommandSpec spec) {
        if (spec.hasSingleKey() && !spec.hasVariableKeyFlags()) {
            KeyAccess[] always = {access(1, spec.keySpecs().get(0).flags())};
            return arguments -> arguments.length > 1 ? always : NONE;
        }
        return arguments -> spec.acceptsArity(arguments.length) ? find(spec, arguments) : NONE;
    }

    private static KeyAccess[] find(CommandSpec spec, byte[][] arguments) {
        ToIntFunction<byte[]> indexes = indexes(arguments);
        List<KeyAccess> found = new ArrayList<>();
        List<String> flags = List.of();
        for (KeySpec each : spec.keySpecs()) {
            flags = spec.keyFlags(each, arguments);
            byte[][] keys = each.isNotKey() ? NO_KEYS : each.keys(arguments);
            if (keys == null || keys.length == 0 && each.countAt() != KeySpec.NO_COUNT) {
                found.clear(); // malformed: the command will report it
                break;
            }
            for (byte[] key : keys) {
                found.add(access(indexes.applyAsInt(key), flags));
            }
        }
        byte[][] real = spec.furtherKeys(arguments);
        if (real.length == 0) {
            return found.toArray(NONE);
        }
        if (spec.keySpecs().stream().anyMatch(KeySpec::isIncomplete)) {
            BitSet isReal = new BitSet();
            for (byte[] key : real) {
                isReal.set(indexes.applyAsInt(key));
            }
            found.removeIf(access -> !isReal.get(access.at())); // such as the empty key before KEYS in MIGRATE
        }
        BitSet isFound = new BitSet();
        found.forEach(access -> isFound.set(access.at()));
        for (byte[] key : real) {
            int at = indexes.applyAsInt(key);
            if (!isFound.get(at)) {
                isFound.set(at);
                found.add(access(at, flags)); // the last spec describes keys that no spec can find
            }
        }
        return found.toArray(NONE);
    }

    /** Returns {@link #indexOf} for these arguments, in a form that takes constant time for each key. */
    private static ToIntFunction<byte[]> indexes(byte[][] arguments) {
        if (arguments.length <= FEW_ARGUMENTS) {
            return key -> indexOf(key, arguments);
        }
        IdentityHashMap<byte[], Integer> indexes = new IdentityHashMap<>(arguments.length);
        for (int i = 0; i < arguments.length; i++) {
            indexes.putIfAbsent(arguments[i], i);
        }
        return key -> {
            Integer at = indexes.get(key);
            if (at == null) {
                throw notAnArgument();
            }
            return at;
        };
    }

    /** The first index of this array instance. An equal array is not enough. */
    private static int indexOf(byte[] key, byte[][] arguments) {
        for (int i = 0; i < arguments.length; i++) {
            if (arguments[i] == key) {
                return i;
            }
        }
        throw notAnArgument();
    }

    private static IllegalArgumentException notAnArgument() {
        return new IllegalArgumentException("a key is not among the arguments");
    }

    private static KeyAccess access(int at, List<String> flags) {
        return new KeyAccess(at, flags.contains("access"), flags.stream().anyMatch(WRITES::contains));
    }
}
