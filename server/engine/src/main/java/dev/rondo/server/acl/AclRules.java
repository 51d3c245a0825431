package dev.rondo.server.acl;

import dev.rondo.server.resp.Ascii;
import java.io.ByteArrayOutputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** Creates users from rules in the language of ACL SETUSER. Thread-safe. */
public final class AclRules {
    private final CommandCatalog catalog;
    private final BooleanSupplier allChannels;

    /** {@code allChannels} decides whether a new user may use all channels (acl-pubsub-default). */
    public AclRules(CommandCatalog catalog, BooleanSupplier allChannels) {
        this.catalog = catalog;
        this.allChannels = allChannels;
    }

    /** Creates a user to which no rule was applied. */
    User newUser(String name) {
        return new User(new UserRules(name, allChannels.getAsBoolean()));
    }

    /**
     * Returns the user that results if further rules are applied to {@code before}.
     *
     * @throws RuleException if a rule is invalid
     */
    User changed(User before, List<byte[]> rules) throws RuleException {
        UserRules changing = before.rules();
        for (byte[] rule : joined(rules)) {
            try {
                changing.apply(rule, catalog, allChannels.getAsBoolean());
            } catch (RuleException e) {
                String message = "Error in ACL SETUSER modifier '" + Ascii.cString(rule) + "': " + e.getMessage();
                throw new RuleException(message, e.isUnknownName(rule) ? message : e.withoutSecrets());
            }
        }
        return new User(changing);
    }

    /**
     * Like {@link #changed} for a new user, but continues after an error.
     *
     * @param mistakes receives the errors
     * @return null if there was an error
     */
    @Nullable User read(String name, List<byte[]> rules, Mistakes mistakes) {
        UserRules reading = newUser(name).rules();
        boolean flawless = true;
        List<byte[]> all;
        try {
            all = joined(rules);
        } catch (RuleException e) {
            mistakes.unreadable();
            return null;
        }
        for (byte[] rule : all) {
            try {
                reading.apply(rule, catalog, allChannels.getAsBoolean());
            } catch (RuleException e) {
                flawless = false;
                mistakes.wrong(rule, e);
            }
        }
        return flawless ? new User(reading) : null;
    }

    /** Receives errors in rules. */
    interface Mistakes {
        /** Called if a parenthesis is not closed. */
        void unreadable();

        void wrong(byte[] rule, RuleException why);
    }

    /** Joins the parts of each selector into one rule, since they may arrive as separate rules. */
    private static List<byte[]> joined(List<byte[]> rules) throws RuleException {
        List<byte[]> joined = new ArrayList<>();
        ByteArrayOutputStream open = null;
        byte[] opening = {};
        for (byte[] rule : rules) {
            boolean closes = rule.length > 0 && rule[rule.length - 1] == ')';
            if (open == null && rule.length > 0 && rule[0] == '(' && !closes) {
                open = new ByteArrayOutputStream();
                open.writeBytes(rule);
                opening = rule;
            } else if (open == null) {
                joined.add(rule);
            } else {
                open.write(' ');
                open.writeBytes(Ascii.bytes(Ascii.cString(rule)));
                if (closes) {
                    joined.add(open.toByteArray());
                    open = null;
                }
            }
        }
        if (open != null) {
            throw new RuleException(
                    "Unmatched parenthesis in acl selector starting at '" + Ascii.cString(opening) + "'.",
                    "Unmatched parenthesis in acl selector");
        }
        return joined;
    }
}
