package dev.rondo.server.cli.transfer;

import dev.rondo.server.acl.User;
import dev.rondo.server.resp.Ascii;
import java.io.IOException;
import java.io.PrintStream;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.Protocol;
import redis.clients.jedis.exceptions.JedisDataException;
import redis.clients.jedis.exceptions.JedisException;

/**
 * Gives a target the users of a backup, after all else. It deletes no user. For one thread.
 *
 * <p>A connection stays logged in when its password changes, but new permissions apply at once. So all changes use one
 * connection, and the user of that connection comes last. "default" comes just before it, so that the refusal of
 * another user leaves the usual login as it was. A change can apply although it fails, for instance while a member is
 * away. So a failure names all users that were sent.
 */
final class UsersRestore implements RestoreStep {
    private static final String INVALID_RULE = "only-a-check";

    /** A line of an ACL file or of ACL LIST, with one char for each byte. */
    private record Line(String name, List<String> rules) {
        static List<Line> parse(Stream<String> lines) throws IOException {
            List<Line> parsed = new ArrayList<>();
            for (String line : lines.toList()) {
                List<String> words = List.of(line.split(" ", -1));
                if (words.size() < 3 || !words.get(0).equals("user")) {
                    throw new IOException("a line of the users does not describe a user");
                }
                parsed.add(new Line(words.get(1), words.subList(2, words.size())));
            }
            return parsed;
        }

        boolean isDefault() {
            return name.equals(User.DEFAULT_NAME);
        }

        /** Whether clients need no login. */
        boolean opensServer() {
            return isDefault() && rules.contains("on") && rules.contains("nopass");
        }

        /** Whether clients need no login, and may do everything. Knows only the plain form of these rules. */
        boolean opensEverything() {
            return opensServer()
                    && rules.stream()
                            .filter(rule -> !rule.endsWith("sanitize-payload"))
                            .toList()
                            .equals(List.of("on", "nopass", "~*", "&*", "+@all"));
        }

        String shownName() {
            return Ascii.quoted(Ascii.bytes(name));
        }
    }

    private final List<Line> users;
    private final List<String> notes = new ArrayList<>();

    /** Checks that the target accepts all rules, and that the connection may set them. Changes nothing. */
    UsersRestore(byte[] file, Jedis target) throws IOException {
        String self = Ascii.string(target.aclWhoAmIBinary());
        List<Line> present = Line.parse(target.aclListBinary().stream().map(Ascii::string));
        users = Line.parse(Ascii.string(file).lines());
        users.sort(Comparator.comparing((Line user) -> user.name.equals(self)).thenComparing(Line::isDefault));
        Set<String> saved = users.stream().map(Line::name).collect(Collectors.toSet());

        if (present.stream().noneMatch(Line::opensEverything) && users.removeIf(Line::opensServer)) {
            notes.add("  \"default\" stays as it is: in the backup, it needs no password.");
        }
        for (Line user : users) {
            check(target, user);
            if (user.isDefault() || user.name.equals(self)) {
                notes.add("  " + user.shownName() + " now has the passwords and permissions of the backup.");
            }
        }
        present.stream()
                .filter(user -> !saved.contains(user.name))
                .forEach(user -> notes.add("  " + user.shownName() + " is not in the backup, and stays."));
    }

    /** ACL SETUSER changes nothing if a rule is invalid, and names the first such rule. */
    private static void check(Jedis target, Line user) throws IOException {
        try {
            set(target, user, INVALID_RULE);
        } catch (JedisDataException e) {
            if (!String.valueOf(e.getMessage()).contains("'" + INVALID_RULE + "'")) {
                throw new IOException(reason(user, e), e);
            }
        }
    }

    @Override
    public void afterKeys(Jedis target) throws IOException {
        List<String> sent = new ArrayList<>();
        for (Line user : users) {
            sent.add(user.shownName());
            try {
                set(target, user);
            } catch (JedisException e) {
                String warning = "The passwords and permissions of the backup may already apply to "
                        + String.join(", ", sent) + ".";
                throw new IOException(reason(user, e) + System.lineSeparator() + warning, e);
            }
        }
    }

    private static void set(Jedis target, Line user, String... moreRules) {
        byte[][] arguments = Stream.of(List.of("SETUSER", user.name, "reset"), user.rules, List.of(moreRules))
                .flatMap(List::stream)
                .map(Ascii::bytes)
                .toArray(byte[][]::new);
        target.sendCommand(Protocol.Command.ACL, arguments);
    }

    private static String reason(Line user, JedisException failure) {
        return "the user " + user.shownName() + ": " + Remote.reason(failure);
    }

    @Override
    public void report(PrintStream out) {
        out.println(users.size() + " users were restored.");
        notes.forEach(out::println);
    }
}
