package dev.rondo.compat.checks;

import dev.rondo.compat.checks.history.Access;
import dev.rondo.compat.testkit.resp.Reply;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

/** How a {@link RecordingClient} names the two lists of a pair, and sends a transaction on such lists. */
enum TransactionForm {
    /** MULTI on the lists of one pair, which share a slot. */
    ONE_SLOT,
    /** MULTI with SELECT on any lists. The lists of a pair have the same key in two databases. */
    ANY_KEYS,
    /** A script on the same lists, which declares none of its keys. */
    SCRIPT;

    private static final int DATABASES = 16;
    private static final String SOURCE = """
            local replies = {}
            for i, command in ipairs(ARGV) do
              local words = {}
              for word in string.gmatch(command, '%S+') do words[#words + 1] = word end
              replies[i] = redis.call(unpack(words))
            end
            return replies""";

    /** The names of the lists in the history. Outside a sharded cluster, a name is {@code database/key}. */
    List<String> lists(String pair) {
        return this == ONE_SLOT
                ? List.of("{" + pair + "}a", "{" + pair + "}b")
                : List.of("0/" + pair, (1 + Math.floorMod(pair.hashCode(), DATABASES - 1)) + "/" + pair);
    }

    Answer send(CheckedClient connection, List<Access> accesses) {
        String first = accesses.get(0).key();
        return switch (this) {
            case ONE_SLOT ->
                connection.transaction(
                        first,
                        accesses.stream().map(each -> command(each, each.key())).toList());
            case ANY_KEYS -> connection.transaction(first, withSelects(accesses));
            case SCRIPT -> {
                List<String> eval = new ArrayList<>(List.of("EVAL", SOURCE, "0"));
                withSelects(accesses).forEach(command -> eval.add(String.join(" ", command)));
                yield connection.ask(first, eval.toArray(String[]::new));
            }
        };
    }

    /** Returns the reply to each access. */
    List<Reply> replies(Answer answer) {
        List<Reply> all = answer.acknowledged().asList();
        return this == ONE_SLOT
                ? all
                : IntStream.range(0, all.size() / 2)
                        .mapToObj(i -> all.get(2 * i + 1))
                        .toList();
    }

    private static List<List<String>> withSelects(List<Access> accesses) {
        List<List<String>> commands = new ArrayList<>();
        for (Access access : accesses) {
            String[] name = access.key().split("/", 2);
            commands.add(List.of("SELECT", name[0]));
            commands.add(command(access, name[1]));
        }
        commands.add(List.of("SELECT", "0"));
        return commands;
    }

    private static List<String> command(Access access, String key) {
        return access instanceof Access.Append append
                ? List.of("RPUSH", key, Long.toString(append.token()))
                : List.of("LRANGE", key, "0", "-1");
    }
}
