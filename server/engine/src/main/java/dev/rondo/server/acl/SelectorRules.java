package dev.rondo.server.acl;

import dev.rondo.server.encoding.Glob;
import dev.rondo.server.resp.Ascii;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The rules of a selector while they are being changed. Confined to one thread.
 *
 * @see <a href="https://redis.io/docs/latest/operate/oss_and_stack/management/security/acl/">the rules</a>
 */
final class SelectorRules {
    /** Whether commands that no catalog knows yet are allowed: the last rule for all commands was "+@all". */
    boolean futureCommands;

    final long[] allowed = new long[CommandCatalog.MAX_COMMANDS / Long.SIZE];
    final Map<Integer, Set<String>> firstArguments = new HashMap<>();
    /** The later rules for commands, without those that newer rules have replaced. */
    final Set<String> commandRules = new LinkedHashSet<>();
    /** The same rules by what follows their sign. The parts of a command are next to each other here. */
    private final NavigableMap<String, String> rulesByOperand = new TreeMap<>();

    boolean allKeys;
    final Map<GlobPattern, KeyPattern> keys = new LinkedHashMap<>();
    boolean allChannels;
    final Set<GlobPattern> channels = new LinkedHashSet<>();

    /** Null for all databases. The set never changes. */
    @Nullable Set<Integer> databases;

    SelectorRules(boolean allChannels) {
        this.allChannels = allChannels;
    }

    void allowEverything() {
        setKeys(true);
        setChannels(true);
        setCommands(true);
    }

    /** Resets all rules to those of a new selector. */
    void reset(boolean newAllChannels) {
        setKeys(false);
        setChannels(newAllChannels);
        databases = null;
        setCommands(false);
    }

    /** Applies one rule. An invalid rule changes nothing. */
    void apply(byte[] rule, CommandCatalog catalog) throws RuleException {
        String word = Ascii.cString(rule);
        switch (word.toLowerCase(Locale.ROOT)) {
            case "allkeys", "~*" -> setKeys(true);
            case "resetkeys" -> setKeys(false);
            case "allchannels", "&*" -> setChannels(true);
            case "resetchannels" -> setChannels(false);
            case "allcommands", "+@all" -> setCommands(true);
            case "nocommands", "-@all" -> setCommands(false);
            case "alldbs" -> databases = null;
            case "resetdbs" -> databases = Set.of();
            default -> applyPrefixed(word, rule, catalog);
        }
    }

    private void applyPrefixed(String word, byte[] rule, CommandCatalog catalog) throws RuleException {
        char kind = word.isEmpty() ? 0 : word.charAt(0);
        String operand = kind == 0 ? "" : word.substring(1).toLowerCase(Locale.ROOT);
        boolean allow = kind == '+';
        if (kind == '~' || kind == '%') {
            addKeys(Ascii.string(rule));
        } else if (kind == '&') {
            addChannels(Ascii.string(rule).substring(1));
        } else if (word.regionMatches(true, 0, "db=", 0, 3)) {
            databases = numbers(word.substring(3));
        } else if (kind != '+' && kind != '-') {
            throw RuleException.syntax();
        } else if (catalog.isOnlyInOtherServers(operand)) {
            note(operand, allow);
        } else if (operand.startsWith("@")) {
            changeCategory(operand, allow, catalog);
        } else if (allow && operand.indexOf('|') >= 0) {
            allowPart(operand, catalog);
        } else {
            CommandMetadata command = find(operand, catalog);
            changeCommand(command, allow, catalog);
            note(command.name(), allow);
        }
    }

    private static Set<Integer> numbers(String list) throws RuleException {
        Set<Integer> numbers = new HashSet<>();
        for (String word : list.split(",", -1)) {
            if (!word.matches("-?[0-9]{1,18}")) {
                throw RuleException.syntax();
            }
            long number = Long.parseLong(word);
            if (number < 0 || number > Integer.MAX_VALUE) {
                throw new RuleException("The provided database ID is out of range");
            }
            numbers.add((int) number);
        }
        return numbers;
    }

    // ---- keys and channels ----

    private void setKeys(boolean all) {
        allKeys = all;
        keys.clear();
    }

    private void setChannels(boolean all) {
        allChannels = all;
        channels.clear();
    }

    /** Adds "~glob", "%R~glob", "%W~glob" or "%RW~glob". Permissions for the same glob are combined. */
    private void addKeys(String rule) throws RuleException {
        if (allKeys) {
            throw new RuleException("Adding a pattern after the * pattern (or the 'allkeys' flag) is not valid and does"
                    + " not have any effect. Try 'resetkeys' to start with an empty list of patterns");
        }
        boolean reads = rule.charAt(0) == '~';
        boolean writes = reads;
        int at = 1;
        while (rule.charAt(0) == '%' && at < rule.length()) {
            char c = rule.charAt(at++);
            if (c == '~' && (reads || writes)) {
                break;
            }
            boolean reading = (c == 'R' || c == 'r') && !reads;
            boolean writing = (c == 'W' || c == 'w') && !writes;
            if (!reading && !writing) {
                throw RuleException.syntax();
            }
            reads |= reading;
            writes |= writing;
        }
        if (!reads && !writes) {
            throw RuleException.syntax();
        }
        add(new KeyPattern(pattern(rule.substring(at)), reads, writes));
    }

    void add(KeyPattern added) {
        keys.merge(
                added.glob(),
                added,
                (a, b) -> new KeyPattern(a.glob(), a.reads() || b.reads(), a.writes() || b.writes()));
    }

    private void addChannels(String glob) throws RuleException {
        if (allChannels) {
            throw new RuleException("Adding a pattern after the * pattern (or the 'allchannels' flag) is not valid and"
                    + " does not have any effect. Try 'resetchannels' to start with an empty list of channels");
        }
        channels.add(pattern(glob));
    }

    private static GlobPattern pattern(String glob) throws RuleException {
        if (hasBlanks(glob)) {
            throw RuleException.syntax();
        }
        try {
            return new GlobPattern(glob);
        } catch (Glob.TooComplexException e) {
            throw new RuleException("The " + e.getMessage());
        }
    }

    /** Whether the text contains blanks or zero bytes, which would end it in a file of rules. */
    static boolean hasBlanks(String text) {
        return text.chars().anyMatch(c -> c == ' ' || c >= '\t' && c <= '\r' || c == 0);
    }

    // ---- commands ----

    private void setCommands(boolean all) {
        futureCommands = all;
        Arrays.fill(allowed, all ? -1 : 0);
        firstArguments.clear();
        commandRules.clear();
        rulesByOperand.clear();
    }

    private static CommandMetadata find(String name, CommandCatalog catalog) throws RuleException {
        CommandMetadata command = catalog.find(name);
        if (command == null) {
            throw RuleException.unknownName();
        }
        return command;
    }

    private void changeCategory(String category, boolean allow, CommandCatalog catalog) throws RuleException {
        List<CommandMetadata> commands = catalog.category(category.substring(1));
        if (commands == null) {
            throw RuleException.unknownName();
        }
        note(category, allow);
        commands.forEach(command -> changeCommand(command, allow, catalog));
    }

    /** Changes a command and its subcommands. */
    private void changeCommand(CommandMetadata command, boolean allow, CommandCatalog catalog) {
        change(command.id(), allow);
        firstArguments.remove(command.id());
        catalog.subcommandsOf(command).forEach(sub -> change(sub.id(), allow));
    }

    private void change(int id, boolean allow) {
        long bit = 1L << id;
        allowed[id >> 6] = allow ? allowed[id >> 6] | bit : allowed[id >> 6] & ~bit;
    }

    /** Allows "config|get", a subcommand, or "select|0", a command with a certain first argument. */
    private void allowPart(String operand, CommandCatalog catalog) throws RuleException {
        int bar = operand.lastIndexOf('|');
        String part = operand.substring(bar + 1);
        CommandMetadata whole = find(operand.substring(0, bar), catalog);
        if (whole.isSubcommand()) {
            throw new RuleException("Allowing first-arg of a subcommand is not supported");
        }
        if (part.isEmpty()) {
            throw RuleException.syntax();
        }
        if (!catalog.subcommandsOf(whole).isEmpty()) {
            changeCommand(find(operand, catalog), true, catalog);
        } else if (hasBlanks(part)) {
            throw RuleException.syntax(); // redis-server accepts it, and terminates when it has to show it
        } else {
            allowFirstArgument(whole.id(), part);
        }
        note(operand, true);
    }

    private void allowFirstArgument(int id, String argument) {
        firstArguments.computeIfAbsent(id, none -> new LinkedHashSet<>()).add(argument);
    }

    /** Adds a rule to the description. Removes older rules for the same command or category, or for a part of it. */
    void note(String operand, boolean allow) {
        Map<String, String> parts = rulesByOperand.subMap(operand + '|', operand + (char) ('|' + 1));
        parts.values().forEach(commandRules::remove);
        parts.clear();
        String rule = (allow ? "+" : "-") + operand;
        commandRules.remove(rulesByOperand.put(operand, rule));
        commandRules.add(rule);
    }
}
