package dev.rondo.compat.differential;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.compat.differential.commands.CommandComparison;
import dev.rondo.compat.differential.commands.CommandTables;
import dev.rondo.compat.differential.commands.MissingCommands;
import dev.rondo.compat.testkit.Reference;
import dev.rondo.compat.testkit.ServerPair;
import dev.rondo.compat.testkit.ServerProcess;
import dev.rondo.compat.testkit.resp.Reply;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** What clients learn from COMMAND is what they learn from redis-server, and the list of what is missing is exact. */
class CommandMetadataIT {
    @RegisterExtension
    static final ServerPair SERVERS = new ServerPair();

    private static CommandComparison comparison() {
        return comparison(SERVERS.redis());
    }

    private static CommandComparison comparison(ServerProcess model) {
        return new CommandComparison(
                Model.at(model.port()),
                CommandTables.of(model),
                CommandTables.of(SERVERS.rondo()),
                MissingCommands.ofRondo());
    }

    @Test
    void everyCommandIsDescribedAsByRedis() {
        assertEquals("", String.join("\n", comparison().differences()));
    }

    @Test
    void noCommandIsMissingWithoutAReason() {
        assertEquals(List.of(), comparison().unaccounted());
    }

    @Test
    @Tag("valkey")
    void theCommandsOfValkeyAreHereToo() {
        try (ServerProcess valkey = Reference.VALKEY.start()) {
            CommandComparison comparison = comparison(valkey);

            assertEquals(List.of(), comparison.unaccounted());
            assertEquals(List.of(), comparison.differences());
        }
    }

    @Test
    void whatIsListedAsMissingIsMissing() {
        assertEquals(List.of(), comparison().outdated(), "strike these off the list in MissingCommands");
    }

    @Test
    void commandCountAgreesWithTheList() {
        assertEquals(
                SERVERS.rondo().ask("COMMAND", "COUNT").asLong(),
                SERVERS.rondo().ask("COMMAND", "LIST").asTexts().stream()
                        .filter(name -> !name.contains("|"))
                        .count());
    }

    @Test
    void everyCommandHasDocs() {
        for (String name : SERVERS.rondo().ask("COMMAND", "LIST").asTexts()) {
            List<Reply> docs = SERVERS.rondo().ask("COMMAND", "DOCS", name).asList();
            assertEquals(name, docs.get(0).asText());
            List<Reply> fields = docs.get(1).asList();
            assertTrue(fields.contains(Reply.bulk("summary")) && fields.contains(Reply.bulk("group")), name);
        }
    }
}
