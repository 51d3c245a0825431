package dev.rondo.server.acl;

import dev.rondo.server.command.Arguments;
import dev.rondo.server.command.CommandSpec;
import dev.rondo.server.command.Flag;
import java.util.Set;

/** The databases that a command uses, for Valkey's rule "db=". */
@FunctionalInterface
public interface DatabaseUse {
    int ALLOWED = -1;

    DatabaseUse NONE = (allowed, selected, arguments) -> ALLOWED;

    /** The index of the argument with a denied database; 0 if the whole request is denied; or {@link #ALLOWED}. */
    int refusedAt(Set<Integer> allowed, int selected, byte[][] arguments);

    static DatabaseUse of(CommandSpec spec) {
        if (spec.is(Flag.ALL_DATABASES)) {
            return (allowed, selected, arguments) -> 0;
        }
        if (spec.is(Flag.SELECTS_DATABASE)) {
            return namedAt(1);
        }
        if (spec.databaseArguments().length > 0) {
            return namedAt(spec.databaseArguments());
        }
        if (!spec.hasRealKeys() && !spec.isWholeKeyspace() && !spec.is(Flag.READS_DATABASE)) {
            return NONE;
        }
        return (allowed, selected, arguments) -> {
            int other = spec.acceptsArity(arguments.length) ? spec.otherDatabase(arguments) : -1;
            return allowed.contains(selected) && (other < 0 || allowed.contains(other)) ? ALLOWED : 0;
        };
    }

    /** The command itself refuses an argument that is not the number of a database. */
    private static DatabaseUse namedAt(int... indexes) {
        return (allowed, selected, arguments) -> {
            for (int at : indexes) {
                Long number = at < arguments.length ? Arguments.longOrNull(arguments[at]) : null;
                if (number != null && !allowed.contains(number.intValue())) {
                    return at;
                }
            }
            return ALLOWED;
        };
    }
}
