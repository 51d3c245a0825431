package dev.rondo.server.acl;

import dev.rondo.server.resp.Ascii;
import dev.rondo.server.resp.InlineParser;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;

/** The rules of a user while they are being changed. Confined to one thread. */
final class UserRules {
    final String name;
    boolean enabled;
    boolean needsNoPassword;
    boolean skipsSanitizing;
    final Set<String> passwordHashes = new LinkedHashSet<>();
    final SelectorRules root;
    final List<Selector> selectors = new ArrayList<>();

    /**
     * Creates a user that may not log in and may do nothing, except use all channels if {@code allChannels} is true.
     */
    UserRules(String name, boolean allChannels) {
        this(name, new SelectorRules(allChannels));
    }

    UserRules(String name, SelectorRules root) {
        this.name = name;
        this.root = root;
    }

    /**
     * Applies one rule. An empty rule has no effect.
     *
     * @param allChannels whether a new selector allows all channels at first
     */
    void apply(byte[] rule, CommandCatalog catalog, boolean allChannels) throws RuleException {
        if (rule.length == 0) {
            return;
        }
        switch (Ascii.cString(rule).toLowerCase(Locale.ROOT)) {
            case "on" -> enabled = true;
            case "off" -> enabled = false;
            case "skip-sanitize-payload" -> skipsSanitizing = true;
            case "sanitize-payload" -> skipsSanitizing = false;
            case "nopass" -> setPasswords(true);
            case "resetpass" -> setPasswords(false);
            case "clearselectors" -> selectors.clear();
            case "reset" -> reset(allChannels);
            default -> applyPrefixed(rule, catalog, allChannels);
        }
    }

    private void applyPrefixed(byte[] rule, CommandCatalog catalog, boolean allChannels) throws RuleException {
        byte[] operand = Arrays.copyOfRange(rule, 1, rule.length);
        switch (rule[0]) {
            case '>' -> addPassword(Passwords.hash(operand));
            case '#' -> addPassword(checkedHash(operand));
            case '<' -> removePassword(Passwords.hash(operand));
            case '!' -> removePassword(checkedHash(operand));
            default -> {
                if (rule[0] == '(' && rule[rule.length - 1] == ')') {
                    selectors.add(selector(rule, catalog, allChannels));
                } else {
                    root.apply(rule, catalog);
                }
            }
        }
    }

    /** Sets a single password. An empty one means that no password is needed. */
    void password(byte[] password) {
        setPasswords(password.length == 0);
        if (password.length > 0) {
            addPassword(Passwords.hash(password));
        }
    }

    private void reset(boolean allChannels) {
        enabled = false;
        skipsSanitizing = false;
        setPasswords(false);
        selectors.clear();
        root.reset(allChannels);
    }

    private void setPasswords(boolean needsNone) {
        needsNoPassword = needsNone;
        passwordHashes.clear();
    }

    private void addPassword(String hash) {
        passwordHashes.add(hash);
        needsNoPassword = false;
    }

    private void removePassword(String hash) throws RuleException {
        if (!passwordHashes.remove(hash)) {
            throw new RuleException("The password you are trying to remove from the user does not exist");
        }
    }

    private static String checkedHash(byte[] text) throws RuleException {
        String hash = Ascii.string(text);
        if (!Passwords.isHash(hash)) {
            throw new RuleException("The password hash must be exactly 64 characters and contain only lowercase"
                    + " hexadecimal characters");
        }
        return hash;
    }

    /** Parses "(rule rule ...)". As in Redis, a selector with unclosed quotes is empty, and a zero byte ends it. */
    private static Selector selector(byte[] text, CommandCatalog catalog, boolean allChannels) throws RuleException {
        SelectorRules rules = new SelectorRules(allChannels);
        int end = Math.min(text.length - 1, Ascii.cString(text).length());
        byte[][] words = InlineParser.split(text, 1, end);
        for (byte[] word : words == null ? new byte[0][] : words) {
            rules.apply(word, catalog);
        }
        return new Selector(rules);
    }
}
