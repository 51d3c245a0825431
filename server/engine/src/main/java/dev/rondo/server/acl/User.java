package dev.rondo.server.acl;

import dev.rondo.runtime.Copies;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A user as defined by the current rules: how to log in, and what it may do. Immutable. New rules create a new user,
 * which replaces the old one in its {@link Account}.
 */
public final class User {
    public static final String DEFAULT_NAME = "default";

    private final String name;
    private final boolean enabled;
    private final boolean needsNoPassword;
    private final boolean skipsSanitizing;
    private final List<String> passwordHashes;
    private final List<Selector> selectors;
    private final boolean unrestricted;

    User(UserRules rules) {
        name = rules.name;
        enabled = rules.enabled;
        needsNoPassword = rules.needsNoPassword;
        skipsSanitizing = rules.skipsSanitizing;
        passwordHashes = List.copyOf(rules.passwordHashes);
        List<Selector> all = new ArrayList<>();
        all.add(new Selector(rules.root));
        all.addAll(rules.selectors);
        selectors = List.copyOf(all);
        unrestricted = selectors.stream().anyMatch(Selector::isUnrestricted);
    }

    /** The initial user "default". Every new client is logged in as this user, and may do everything. */
    static User initialDefault() {
        UserRules rules = new UserRules(DEFAULT_NAME, true);
        rules.enabled = true;
        rules.needsNoPassword = true;
        rules.root.allowEverything();
        return new User(rules);
    }

    /** The user "default" as requirepass alone defines it. */
    public static User defaultWith(byte[] password) {
        UserRules rules = initialDefault().rules();
        rules.password(password);
        return new User(rules);
    }

    /** A copy of the rules that can be changed. */
    UserRules rules() {
        UserRules rules = new UserRules(name, selectors.get(0).rules());
        rules.enabled = enabled;
        rules.needsNoPassword = needsNoPassword;
        rules.skipsSanitizing = skipsSanitizing;
        rules.passwordHashes.addAll(passwordHashes);
        rules.selectors.addAll(selectors.subList(1, selectors.size()));
        return rules;
    }

    /** The name as any bytes, with one char for each byte. */
    public String name() {
        return name;
    }

    public boolean isDefault() {
        return name.equals(DEFAULT_NAME);
    }

    // ---- login ----

    /** Whether a client can't be this user without logging in. */
    public boolean needsLogin() {
        return !needsNoPassword || !enabled;
    }

    /** Whether every password of the earlier user is still accepted. */
    public boolean keepsPasswordsOf(User before) {
        return needsNoPassword
                || !before.needsNoPassword && Copies.setOf(passwordHashes).containsAll(before.passwordHashes);
    }

    public boolean isEnabled() {
        return enabled;
    }

    /** Whether any password is accepted. */
    public boolean needsNoPassword() {
        return needsNoPassword;
    }

    /** Whether a client that knows this password may log in as this user. */
    public boolean admits(byte[] password) {
        return enabled && (needsNoPassword || Passwords.matches(password, passwordHashes));
    }

    // ---- permissions ----

    /** Whether this user certainly may do all that the earlier one could. Compares selectors in their order. */
    public boolean keepsPermissionsOf(User before) {
        return unrestricted
                || selectors.size() >= before.selectors.size()
                        && IntStream.range(0, before.selectors.size())
                                .allMatch(i -> selectors.get(i).covers(before.selectors.get(i)));
    }

    /** Whether this user may run every possible request. Most requests need only this check. */
    public boolean isUnrestricted() {
        return unrestricted;
    }

    /** Returns the reason why this user may not run a request, or null if it may. */
    public @Nullable Denial check(int database, CommandMetadata command, byte[][] arguments) {
        if (unrestricted) {
            return null;
        }
        KeyAccess[] keys = null;
        Denial worst = Denial.LEAST;
        for (Selector selector : selectors) {
            int refusedDatabase = selector.refusedDatabase(database, command, arguments);
            if (refusedDatabase >= 0) {
                worst = worst.orWorse(Denial.Reason.DATABASE, refusedDatabase);
                continue;
            }
            if (!selector.allowsCommand(command, arguments)) {
                worst = worst.orWorse(Denial.Reason.COMMAND, 0);
                continue;
            }
            CommandMetadata.KeyFinder finder = command.keys();
            if (finder != null && !selector.hasAllKeys()) {
                keys = keys == null ? finder.find(arguments) : keys;
                int refused = selector.refusedKey(keys, arguments);
                if (refused >= 0) {
                    worst = worst.orWorse(Denial.Reason.KEY, refused);
                    continue;
                }
            }
            int refused = selector.refusedChannel(command.channels(), arguments);
            if (refused < 0) {
                return null;
            }
            worst = worst.orWorse(Denial.Reason.CHANNEL, refused);
        }
        return worst;
    }

    /** Whether a client of this user may keep its subscription to a channel or pattern. */
    public boolean mayListenTo(byte[] name, boolean isPattern) {
        return selectors.stream()
                .anyMatch(each -> each.hasAllChannels() || Selector.allowsChannel(each.channels(), name, isPattern));
    }

    /** Whether this user may run a request that reads further keys, which its arguments do not name. */
    public boolean mayReadAnyKeyWith(int database, CommandMetadata command, byte[][] arguments) {
        if (unrestricted) {
            return true;
        }
        for (Selector selector : selectors) {
            CommandMetadata.KeyFinder finder = command.keys();
            boolean allowed = selector.mayReadAnyKey()
                    && selector.refusedDatabase(database, command, arguments) < 0
                    && selector.allowsCommand(command, arguments)
                    && (finder == null || selector.refusedKey(finder.find(arguments), arguments) < 0)
                    && selector.refusedChannel(command.channels(), arguments) < 0;
            if (allowed) {
                return true;
            }
        }
        return false;
    }

    /**
     * The channels to which subscribers must be restricted after this user has replaced {@code before}; null if they
     * have lost no permission.
     */
    @Nullable Set<GlobPattern> channelsLeftAfter(User before) {
        Set<GlobPattern> left = new LinkedHashSet<>();
        for (Selector selector : selectors) {
            if (selector.hasAllChannels()) {
                return null;
            }
            left.addAll(selector.channels());
        }
        boolean keepsAll = before.selectors.stream()
                .allMatch(selector -> !selector.hasAllChannels() && left.containsAll(selector.channels()));
        return keepsAll ? null : left;
    }

    // ---- description ----

    /** One set of permissions as text, in the format of ACL GETUSER. {@code databases} is null for all. */
    public record Permissions(
            String commands,
            String keys,
            String channels,
            @Nullable String databases) {}

    /** The user's own permissions, followed by those of each further selector. */
    public List<Permissions> permissions() {
        return selectors.stream()
                .map(selector -> new Permissions(
                        selector.commandText(), selector.keyText(), selector.channelText(), selector.databaseText()))
                .toList();
    }

    /** The flags for login and payloads, such as "on", "nopass" and "sanitize-payload". */
    public List<String> flags() {
        List<String> flags = new ArrayList<>();
        flags.add(enabled ? "on" : "off");
        if (needsNoPassword) {
            flags.add("nopass");
        }
        flags.add(skipsSanitizing ? "skip-sanitize-payload" : "sanitize-payload");
        return flags;
    }

    /** The SHA-256 hashes of the passwords, in hexadecimal digits. */
    public List<String> passwordHashes() {
        return passwordHashes;
    }

    /** The rules as ACL LIST shows them, separated by blanks. */
    public String description() {
        return rules(Selector::toString);
    }

    private String rules(Function<Selector, String> text) {
        List<String> parts = new ArrayList<>(flags());
        passwordHashes.forEach(hash -> parts.add("#" + hash));
        parts.add(text.apply(selectors.get(0)));
        selectors.stream().skip(1).forEach(selector -> parts.add(inParentheses(text.apply(selector))));
        return String.join(" ", parts);
    }

    /**
     * Formats the rules of a selector as one rule. A reader removes quotes from such a rule, and ends it after a word
     * that ends with a parenthesis. So words with either are put in quotes. Redis does not do that, and refuses its own
     * file of users.
     */
    private static String inParentheses(String selector) {
        return Stream.of(selector.split(" ", -1))
                .map(word -> word.endsWith(")") || word.indexOf('"') >= 0 || word.indexOf('\'') >= 0
                        ? '"' + word.replace("\\", "\\\\").replace("\"", "\\\"") + '"'
                        : word)
                .collect(Collectors.joining(" ", "(", ")"));
    }

    /** The line for this user in a file of users. */
    @Override
    public String toString() {
        return "user " + name + " " + rules(Selector::exactText);
    }
}
