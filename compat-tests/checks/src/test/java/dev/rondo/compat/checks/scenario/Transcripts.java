package dev.rondo.compat.checks.scenario;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;

import dev.rondo.compat.checks.cluster.Port;
import dev.rondo.compat.testkit.resp.Reply;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Histories as text, such as {@code DEL k -> 0; SET k a -> ?}. */
final class Transcripts {
    private Transcripts() {}

    /** A reply is ? for none, -CODE, nil, a number, a word, [a b], or several of these joined by "and". */
    static List<Exchange> transcript(String text) {
        return Stream.of(text.split("; "))
                .filter(each -> !each.isEmpty())
                .map(each -> each.split(" -> "))
                .map(sides -> new Exchange(sides[0], sides[1].equals("?") ? null : reply(sides[1]), 0, Port.MAIN, 0, 0))
                .toList();
    }

    private static Reply reply(String text) {
        if (text.contains(" and ")) {
            return array(text.split(" and "));
        } else if (text.startsWith("[")) {
            return array(text.substring(1, text.length() - 1).split(" "));
        } else if (text.startsWith("-")) {
            return Reply.error(text.substring(1) + " for some reason");
        } else if (text.equals("nil")) {
            return Reply.of(Reply.Type.BULK, (String) null);
        }
        return text.matches("[0-9]+") ? Reply.integer(Long.parseLong(text)) : Reply.bulk(text);
    }

    private static Reply array(String[] items) {
        return Reply.of(
                Reply.Type.ARRAY,
                Stream.of(items)
                        .filter(each -> !each.isEmpty())
                        .map(Transcripts::reply)
                        .toList());
    }

    static void assertHolds(Round.@Nullable Flaw flaw) {
        assertNull(flaw);
    }

    static void assertBreaks(Guarantee expected, Round.@Nullable Flaw flaw) {
        assertNotNull(flaw);
        assertEquals(expected, flaw.broken(), flaw.words());
    }
}
