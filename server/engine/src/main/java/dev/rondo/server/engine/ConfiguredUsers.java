package dev.rondo.server.engine;

import dev.rondo.server.acl.AclFile;
import dev.rondo.server.acl.AclRules;
import dev.rondo.server.acl.RuleException;
import dev.rondo.server.acl.User;
import dev.rondo.server.acl.Users;
import dev.rondo.server.config.Config;
import dev.rondo.server.config.ConfigLine;
import dev.rondo.server.config.Credential;
import dev.rondo.server.config.StartException;
import dev.rondo.server.resp.Ascii;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The users that the configuration defines. The directive requirepass sets the password of the user "default". Then the
 * "user" lines of the configuration define users, or the file that aclfile names. A node with both does not start. Used
 * by one thread at a time.
 */
public final class ConfiguredUsers {
    private static final Logger log = LoggerFactory.getLogger(ConfiguredUsers.class);
    private static final byte[] RESET = Ascii.bytes("reset");

    private final Config config;
    private final Users users;
    private final AclRules aclRules;
    private final boolean hasPeers;
    private volatile List<User> rewritten = List.of();

    /** @param hasPeers whether the node shares its users with other nodes */
    public ConfiguredUsers(Config config, Users users, AclRules aclRules, boolean hasPeers) {
        this.hasPeers = hasPeers;
        this.config = config;
        this.users = users;
        this.aclRules = aclRules;
    }

    /** Defines the users. From then on, supplies the current users to CONFIG REWRITE. */
    public void load() throws StartException {
        boolean hasFile = !config.get(Config.ACL_FILE).isEmpty();
        if (hasFile && !config.users().rules().isEmpty()) {
            throw new StartException(
                    "users can be defined in the configuration or in the file that aclfile names, not" + " in both");
        }
        users.defaultPassword(config.get(Config.REQUIRE_PASS).bytes());
        for (Map.Entry<String, List<byte[]>> user : config.users().rules().entrySet()) {
            define(user.getKey(), user.getValue());
        }
        if (hasFile) {
            loadFile();
        }
        checkPassword(hasFile ? "the file that aclfile names" : "its line in the configuration");
        config.users().describe(() -> hasFile ? List.of() : lines());
        warnOfDisabled();
    }

    /** The users that the last CONFIG REWRITE has written. */
    public List<User> rewritten() {
        return rewritten;
    }

    private void define(String name, List<byte[]> rules) throws StartException {
        if (!Users.isName(Ascii.bytes(name))) {
            throw new StartException("user: a name can't contain blanks");
        }
        List<byte[]> all = new ArrayList<>(List.of(RESET)); // "default" already has rules
        all.addAll(rules);
        try {
            users.set(name, all, aclRules);
        } catch (RuleException e) {
            throw new StartException("user " + ConfigLine.quotedWord(name) + ": " + e.withoutSecrets());
        }
    }

    private void loadFile() throws StartException {
        AclFile file = new AclFile(config.dir(), config.get(Config.ACL_FILE));
        try {
            users.replaceAll(file.load(aclRules));
        } catch (RuleException e) {
            throw new StartException("aclfile: " + e.getMessage(), e);
        }
    }

    /**
     * Checks that requirepass has an effect. As in Redis, rules for the user "default" override requirepass, and a file
     * of users without "default" lets everybody in. Redis does not report this. Here, the node does not start if
     * requirepass is set but "default" needs no password.
     */
    private void checkPassword(String where) throws StartException {
        Credential required = config.get(Config.REQUIRE_PASS);
        User user = users.defaultAccount().user();
        if (required.isEmpty() || !user.isEnabled()) {
            return;
        }
        if (user.needsNoPassword()) {
            throw new StartException("requirepass would have no effect, since " + where + " lets the user 'default' in"
                    + " without a password. Give that user a password there (user default on >PASSWORD ~* &* +@all), or"
                    + " leave requirepass out");
        }
        if (!user.admits(required.bytes())) {
            log.warn("requirepass has no effect: {} gives the user 'default' another password", where);
        }
    }

    private void warnOfDisabled() {
        for (User user : users.all()) {
            if (!user.isEnabled()) {
                log.info("The user '{}' is disabled: its rules have no 'on'", user.name());
            }
        }
    }

    /**
     * The "user" lines for CONFIG REWRITE. Clears a requirepass that no longer has an effect, because the node could
     * not start with it again.
     */
    private synchronized List<String> lines() {
        if (users.defaultAccount().user().needsNoPassword()) {
            config.correct(Config.REQUIRE_PASS, Credential.NONE);
        }
        boolean isSecretElsewhere = config.secrets().isOutside(Config.REQUIRE_PASS);
        rewritten = users.all().stream()
                .filter(user -> !(isSecretElsewhere && isAsRequirePassHasIt(user)))
                .toList();
        return rewritten.stream().map(ConfiguredUsers::line).toList();
    }

    /**
     * Whether the user's line would only repeat requirepass. If requirepass is kept outside of the configuration file,
     * such a line must not be written, because it contains the hash of the password.
     */
    private boolean isAsRequirePassHasIt(User user) {
        // A cluster keeps the user anyway, and a new line would override the password file for ever.
        boolean isKept = user.isDefault() && hasPeers && !config.hasRulesForDefault();
        return isKept
                || User.defaultWith(config.get(Config.REQUIRE_PASS).bytes())
                        .toString()
                        .equals(user.toString());
    }

    private static String line(User user) {
        return String.join(
                " ",
                Arrays.stream(user.toString().split(" ", -1))
                        .map(ConfigLine::quotedWord)
                        .toList());
    }
}
