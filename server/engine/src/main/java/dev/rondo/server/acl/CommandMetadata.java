package dev.rondo.server.acl;

import dev.rondo.server.command.ChannelUse;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The properties of a command or subcommand that the rules need. Immutable.
 *
 * @param id at least 0, and less than {@link CommandCatalog#MAX_COMMANDS}
 * @param name in lower case, with the container's name: "config|get"
 * @param categories the names of its categories, without '@'
 * @param isFree whether every user may run it, as with AUTH
 * @param keys finds the keys of a request; null for a command without keys
 * @param channels how it uses channels
 * @param databases which databases it uses
 */
public record CommandMetadata(
        int id,
        String name,
        Set<String> categories,
        boolean isFree,
        @Nullable KeyFinder keys,
        ChannelUse channels,
        DatabaseUse databases) {
    /** Finds the keys among the arguments of a request, including the command's name. None if they are malformed. */
    @FunctionalInterface
    public interface KeyFinder {
        KeyAccess[] find(byte[][] arguments);
    }

    boolean isSubcommand() {
        return name.indexOf('|') >= 0;
    }
}
