package dev.rondo.server.acl;

import dev.rondo.server.file.TextFile;
import dev.rondo.server.resp.Ascii;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * A file of users (directive aclfile). Each line has the word "user", the name and the rules, separated by single
 * blanks. A line that starts with "#" is a comment. The methods wait for the disk. Thread-safe.
 */
public final class AclFile {
    private final Path path;
    private final String shownPath;

    /** {@code configured} is the path in the directive, which is relative to {@code folder} unless it is absolute. */
    public AclFile(Path folder, String configured) {
        this.path = folder.resolve(configured);
        this.shownPath = configured;
    }

    /**
     * Reads the users from the file.
     *
     * @throws RuleException with all errors in one line
     */
    public List<User> load(AclRules rules) throws RuleException {
        String text;
        try {
            text = TextFile.read(path);
        } catch (IOException e) {
            throw new RuleException("Error loading ACLs, opening file '" + shownPath + "': " + reason(e));
        }
        return users(text, shownPath, rules);
    }

    /**
     * Reads the users from the text of a file.
     *
     * @throws RuleException with all errors in one line
     */
    public static List<User> users(String text, String shownPath, AclRules rules) throws RuleException {
        List<User> users = new ArrayList<>();
        Set<String> names = new HashSet<>();
        StringBuilder mistakes = new StringBuilder();
        int number = 0;
        for (String line : text.lines().toList()) {
            number++;
            String trimmed = trimmed(line, " \t\r\n");
            if (!trimmed.isEmpty() && !trimmed.startsWith("#")) {
                readLine(trimmed, shownPath + ":" + number, number, rules, names, users, mistakes);
            }
        }
        if (!mistakes.isEmpty()) {
            throw new RuleException(mistakes + "WARNING: ACL errors detected, no change to the previously active ACL"
                    + " rules was performed");
        }
        return users;
    }

    private static String reason(IOException e) {
        return e instanceof NoSuchFileException ? "No such file or directory" : String.valueOf(e.getMessage());
    }

    private static void readLine(
            String line,
            String at,
            int number,
            AclRules rules,
            Set<String> names,
            List<User> users,
            StringBuilder mistakes) {
        String[] words = line.split(" ", -1);
        if (!words[0].equals("user") || words.length < 2) {
            mistakes.append(at).append(" should start with user keyword followed by the username. ");
            return;
        }
        String name = words[1];
        if (SelectorRules.hasBlanks(name)) {
            mistakes.append("'")
                    .append(at)
                    .append(": username '")
                    .append(name.replaceFirst("(?s)[\\s\\x00].*", "...")) // with tabs, the rules are in the name
                    .append("' contains invalid characters. ");
            return;
        }
        if (!names.add(name)) {
            mistakes.append("WARNING: Duplicate user '")
                    .append(name)
                    .append("' found on line ")
                    .append(number)
                    .append(". ");
            return;
        }
        List<byte[]> operations = new ArrayList<>();
        for (int i = 2; i < words.length; i++) {
            operations.add(Ascii.bytes(trimmed(words[i], "\t\r\n")));
        }
        User user = rules.read(name, operations, new MistakesOfLine(at, mistakes));
        if (user != null) {
            users.add(user);
        }
    }

    /** Reports the first error of a line, and every unknown name, but no rule that may be a secret. */
    private static final class MistakesOfLine implements AclRules.Mistakes {
        private final String at;
        private final StringBuilder text;
        private boolean told;

        MistakesOfLine(String at, StringBuilder text) {
            this.at = at;
            this.text = text;
        }

        @Override
        public void unreadable() {
            text.append(at).append(": Unmatched parenthesis in selector definition.");
        }

        @Override
        public void wrong(byte[] rule, RuleException why) {
            if (why.isUnknownName(rule)) {
                text.append(at)
                        .append(": Error in applying operation '")
                        .append(Ascii.cString(rule))
                        .append("': ");
                text.append(why.getMessage()).append(". ");
            } else if (!told) {
                text.append(at).append(": ").append(why.getMessage()).append(". ");
                told = true;
            }
        }
    }

    private static String trimmed(String text, String blanks) {
        int from = 0;
        int to = text.length();
        while (from < to && blanks.indexOf(text.charAt(from)) >= 0) {
            from++;
        }
        while (from < to && blanks.indexOf(text.charAt(to - 1)) >= 0) {
            to--;
        }
        return text.substring(from, to);
    }

    /**
     * Replaces the file as a whole once the new one is on disk.
     *
     * @throws IOException if writing fails; the old file is then unchanged
     */
    public synchronized void save(Collection<User> users) throws IOException {
        StringBuilder text = new StringBuilder();
        users.forEach(user -> text.append(user).append('\n'));
        SecretFile.replace(path, Ascii.bytes(text.toString()));
    }
}
