package dev.rondo.server.acl;

import dev.rondo.server.command.Category;
import dev.rondo.server.command.CommandSpec;
import dev.rondo.server.command.CommandTable;
import dev.rondo.server.command.Flag;
import dev.rondo.server.command.KeySpec;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Finds the keys of a request, and how the request uses each of them, for the rules of the ACL. The positions come from
 * the key specs of the command. If these are incomplete, they also come from its {@link CommandSpec#keyFinder}. Pure
 * functions.
 *
 * <p>Only its position tells one use of a key from another. A script can pass the same array for several arguments.
 */
public final class KeyAccesses {
    private static final KeyAccess[] NONE = {};
    private static final int[] NO_KEYS = {};
    private static final Set<String> WRITES = Set.of("insert", "update", "delete");

    private KeyAccesses() {}

    /** The commands in the form that the ACL uses. */
    public static CommandCatalog catalog(CommandTable table) {
        return new CommandCatalog(
                Arrays.stream(Category.values()).map(Category::redisName).toList(),
                table.all().stream().map(KeyAccesses::facts).toList());
    }

    private static CommandMetadata facts(CommandSpec spec) {
        return new CommandMetadata(
                spec.id(),
                spec.fullName(),
                spec.categories().stream().map(Category::redisName).collect(Collectors.toSet()),
                spec.is(Flag.NO_AUTH),
                spec.hasRealKeys() ? finder(spec) : null,
                spec.channelUse(),
                DatabaseUse.of(spec));
    }

    private static CommandMetadata.KeyFinder finder(CommandSpec spec) {
        if (spec.hasSingleKey() && !spec.hasVariableKeyFlags()) {
            KeyAccess[] always = {access(1, spec.keySpecs().get(0).flags())};
            return arguments -> arguments.length > 1 ? always : NONE;
        }
        return arguments -> spec.acceptsArity(arguments.length) ? find(spec, arguments) : NONE;
    }

    private static KeyAccess[] find(CommandSpec spec, byte[][] arguments) {
        List<KeyAccess> found = new ArrayList<>();
        List<String> flags = List.of();
        for (KeySpec each : spec.keySpecs()) {
            flags = spec.keyFlags(each, arguments);
            int[] keys = each.isNotKey() ? NO_KEYS : each.positions(arguments);
            if (keys == null || keys.length == 0 && each.countAt() != KeySpec.NO_COUNT) {
                found.clear(); // malformed: the command will report it
                break;
            }
            for (int at : keys) {
                found.add(access(at, flags));
            }
        }
        int[] real = spec.furtherKeyPositions(arguments);
        if (real.length == 0) {
            return found.toArray(NONE);
        }
        if (spec.keySpecs().stream().anyMatch(KeySpec::isIncomplete)) {
            BitSet isReal = new BitSet();
            for (int at : real) {
                isReal.set(at);
            }
            found.removeIf(access -> !isReal.get(access.at())); // such as the empty key before KEYS in MIGRATE
        }
        BitSet isFound = new BitSet();
        found.forEach(access -> isFound.set(access.at()));
        for (int at : real) {
            if (!isFound.get(at)) {
                isFound.set(at);
                found.add(access(at, flags)); // the last spec describes keys that no spec can find
            }
        }
        return found.toArray(NONE);
    }

    private static KeyAccess access(int at, List<String> flags) {
        return new KeyAccess(at, flags.contains("access"), flags.stream().anyMatch(WRITES::contains));
    }
}
