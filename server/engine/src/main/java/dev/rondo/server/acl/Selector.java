package dev.rondo.server.acl;

import dev.rondo.runtime.Copies;
import dev.rondo.server.command.ChannelUse;
import dev.rondo.server.resp.Ascii;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * One set of permissions of a user: databases, commands, keys and channels. A request may run if one selector of its
 * user allows all of it. Immutable. The permission for each command is computed in advance.
 */
final class Selector {
    private final boolean futureCommands;
    private final long[] allowed;
    private final boolean allCommands;
    private final Map<Integer, List<String>> firstArguments;
    private final List<String> commandRules;
    private final boolean allKeys;
    private final List<KeyPattern> keys;
    private final boolean allChannels;
    private final List<GlobPattern> channels;
    private final @Nullable Set<Integer> databases; // null for all

    Selector(SelectorRules rules) {
        futureCommands = rules.futureCommands;
        allowed = rules.allowed.clone();
        allCommands = isFull(allowed);
        firstArguments = Copies.mapOf(rules.firstArguments.entrySet().stream()
                .collect(Collectors.toMap(Map.Entry::getKey, each -> List.copyOf(each.getValue()))));
        commandRules = List.copyOf(rules.commandRules);
        allKeys = rules.allKeys;
        keys = List.copyOf(rules.keys.values());
        allChannels = rules.allChannels;
        channels = List.copyOf(rules.channels);
        databases = rules.databases;
    }

    private static boolean isFull(long[] bits) {
        for (long word : bits) {
            if (word != -1) {
                return false;
            }
        }
        return true;
    }

    /** A copy of the rules that can be changed. */
    SelectorRules rules() {
        SelectorRules rules = new SelectorRules(allChannels);
        rules.futureCommands = futureCommands;
        System.arraycopy(allowed, 0, rules.allowed, 0, allowed.length);
        firstArguments.forEach((id, words) -> rules.firstArguments.put(id, new LinkedHashSet<>(words)));
        commandRules.forEach(rule -> rules.note(rule.substring(1), rule.startsWith("+")));
        rules.allKeys = allKeys;
        keys.forEach(rules::add);
        rules.channels.addAll(channels);
        rules.databases = databases;
        return rules;
    }

    // ---- checks ----

    /** Whether every request may run. */
    boolean isUnrestricted() {
        return allCommands && allKeys && allChannels && databases == null;
    }

    /** Whether this selector certainly allows all that the other one does. Compares patterns as text. */
    boolean covers(Selector other) {
        return IntStream.range(0, allowed.length).allMatch(i -> (other.allowed[i] & ~allowed[i]) == 0)
                && (allCommands || firstArguments.entrySet().containsAll(other.firstArguments.entrySet()))
                && (databases == null || other.databases != null && databases.containsAll(other.databases))
                && (allKeys || !other.allKeys && Copies.setOf(keys).containsAll(other.keys))
                && (allChannels || !other.allChannels && Copies.setOf(channels).containsAll(other.channels));
    }

    boolean hasAllKeys() {
        return allKeys;
    }

    boolean hasAllChannels() {
        return allChannels;
    }

    List<GlobPattern> channels() {
        return channels;
    }

    /** See {@link DatabaseUse#refusedAt}. */
    int refusedDatabase(int selected, CommandMetadata command, byte[][] arguments) {
        return databases == null ? DatabaseUse.ALLOWED : command.databases().refusedAt(databases, selected, arguments);
    }

    boolean allowsCommand(CommandMetadata command, byte[][] arguments) {
        int id = command.id();
        if (allCommands || command.isFree() || (allowed[id >> 6] & 1L << id) != 0) {
            return true;
        }
        List<String> first = firstArguments.get(id);
        if (first == null || arguments.length < 2) {
            return false;
        }
        for (String each : first) {
            if (Ascii.equalsIgnoreCase(arguments[1], each)) {
                return true;
            }
        }
        return false;
    }

    /** The index of the first argument that is a denied key; -1 if all keys are allowed. */
    int refusedKey(KeyAccess[] accesses, byte[][] arguments) {
        for (KeyAccess access : accesses) {
            if (!allowsKey(access, arguments[access.at()])) {
                return access.at();
            }
        }
        return -1;
    }

    private boolean allowsKey(KeyAccess access, byte[] key) {
        if (allKeys) {
            return true;
        }
        for (KeyPattern pattern : keys) {
            if (pattern.allows(access, key)) {
                return true;
            }
        }
        return false;
    }

    /** Whether every key may be read. */
    boolean mayReadAnyKey() {
        return allKeys
                || keys.stream()
                        .anyMatch(pattern -> pattern.reads() && pattern.glob().matchesAnything());
    }

    /** The index of the first argument that is a denied channel; -1 if all channels are allowed. */
    int refusedChannel(ChannelUse use, byte[][] arguments) {
        if (allChannels) {
            return -1;
        }
        int end = use.end(arguments);
        for (int i = 1; i < end; i++) {
            if (!allowsChannel(channels, arguments[i], use == ChannelUse.SUBSCRIBE_PATTERN)) {
                return i;
            }
        }
        return -1;
    }

    /** Whether the patterns allow a channel. They allow a subscription to a pattern only if it is one of them. */
    static boolean allowsChannel(Collection<GlobPattern> patterns, byte[] channel, boolean isPattern) {
        for (GlobPattern pattern : patterns) {
            if (isPattern ? pattern.is(channel) : pattern.matches(channel)) {
                return true;
            }
        }
        return false;
    }

    // ---- text ----

    /** The rules for commands. They always begin with all or none: "-@all +@read -config|get". */
    String commandText() {
        String base = futureCommands ? "+@all" : "-@all";
        return commandRules.isEmpty() ? base : base + " " + String.join(" ", commandRules);
    }

    /** The rules for keys: "~*", "~app:* %R~shared:*", or nothing. */
    String keyText() {
        return allKeys
                ? "~*"
                : String.join(" ", keys.stream().map(KeyPattern::toString).toList());
    }

    /** The rules for channels: "&*", "&news.*", or nothing. */
    String channelText() {
        return allChannels
                ? "&*"
                : String.join(" ", channels.stream().map(c -> "&" + c).toList());
    }

    /** The rule for databases: "db=0,2", or nothing if there are none. Null for all, which Redis has no rule for. */
    @Nullable String databaseText() {
        if (databases == null) {
            return null;
        }
        return databases.isEmpty()
                ? ""
                : databases.stream().sorted().map(String::valueOf).collect(Collectors.joining(",", "db=", ""));
    }

    /** All rules, as ACL LIST shows them. */
    @Override
    public String toString() {
        return text(keyText());
    }

    /** All rules, for reading them again. ACL LIST shows the pattern "%RW~*" as "~*", which no pattern may follow. */
    String exactText() {
        Stream<String> patterns =
                keys.stream().map(KeyPattern::toString).map(rule -> rule.equals("~*") ? "%RW~*" : rule);
        return allKeys ? toString() : text(String.join(" ", patterns.toList()));
    }

    private String text(String keyRules) {
        List<String> parts = new ArrayList<>();
        parts.add(keyRules);
        parts.add(allChannels ? "" : "resetchannels");
        parts.add(channelText());
        if (databases != null) {
            parts.add(databases.isEmpty() ? "resetdbs" : databaseText());
        }
        parts.add(commandText());
        parts.removeIf(String::isEmpty);
        return String.join(" ", parts);
    }
}
