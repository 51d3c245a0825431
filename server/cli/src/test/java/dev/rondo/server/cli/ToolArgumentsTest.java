package dev.rondo.server.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.rondo.server.cli.admin.Admin;
import dev.rondo.server.cli.transfer.Import;
import dev.rondo.server.resp.Ascii;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ParseResult;

/** The tools take a password as it was typed, and their errors don't show it. */
class ToolArgumentsTest {
    private static final String NO_LOGIN =
            " can't contain a user or a password; they have options or variables of their own";

    private static ParseResult parse(String... words) {
        CommandSpec root =
                CommandSpec.create().addSubcommand("admin", Admin.spec()).addSubcommand("import", Import.spec());
        return ToolArguments.parse(new CommandLine(root), List.of(words)).subcommand();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '"',
            value = {
                "admin,--pasword,s3cret,check | unknown option --pasword",
                "admin,--pasword=s3cret,check | unknown option --pasword...",
                "admin,--password s3cret,check | unknown option --password...",
                "admin,-as3cret,check | unknown option -a",
                "admin,--password,my,s3cret,check | argument 4 is not expected",
                "admin,chek | argument 2 is not expected: chek",
                "admin,--user,--password=s3cret,check | Expected parameter for option '--user'",
                "admin,--password,s3cret\u00ff,check | argument 3 must be text in UTF-8",
                "admin,--node,default:s3cret@localhost:1,check | HOST:PORT" + NO_LOGIN,
                "import,redis://:s3/cret@localhost:1 | FILE" + NO_LOGIN
            })
    void noErrorShowsAPassword(String words, String error) {
        assertEquals(
                error,
                assertThrows(ParameterException.class, () -> parse(words.split(",", -1)))
                        .getMessage());
    }

    @Test
    void aPasswordStaysAsItIs(@TempDir Path folder) throws IOException {
        Path file = Files.writeString(folder.resolve("words"), "other");
        for (String password : List.of("@" + file, "@@a", "redis://:a@b", "p\u00e4ss\u20ac")) {
            ParseResult result = parse("admin", "--password", Ascii.string(password.getBytes(UTF_8)), "check");
            assertEquals(password, result.matchedOptionValue("--password", ""));
        }
    }
}
