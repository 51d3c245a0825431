package dev.rondo.compat.simulation.scenario.sharded;

import static dev.rondo.compat.simulation.scenario.Cluster.words;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.compat.testkit.resp.Reply;
import dev.rondo.compat.testkit.resp.RespConnection;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Commands and replies as short texts. Blanks separate the words of a command, and semicolons separate commands. */
final class Dialogue {
    private Dialogue() {}

    /** A reply without its types, such as {@code [a, null, 1]}. */
    static String text(Reply reply) {
        if (reply.isNil()) {
            return "null";
        }
        return reply.items() == null
                ? reply.asText()
                : reply.asList().stream().map(Dialogue::text).toList().toString();
    }

    /** Sends the commands one by one, and returns their replies. */
    static String run(RespConnection client, String commands) {
        return Stream.of(commands.split("; "))
                .map(command -> text(client.command(words(command))))
                .collect(Collectors.joining(" "));
    }

    /** Checks how the reply to a command begins. */
    static void expect(String beginning, RespConnection client, String command) {
        String reply = run(client, command);
        assertTrue(reply.startsWith(beginning), () -> command + ": " + reply);
    }

    /** Sends the commands in one write, and reads nothing. */
    static void send(RespConnection client, String commands) {
        Stream.of(commands.split("; ")).forEach(command -> client.queue(List.of(words(command))));
        client.flush();
    }

    static List<String> read(RespConnection client, int replies) {
        return IntStream.range(0, replies).mapToObj(any -> text(client.read())).toList();
    }
}
