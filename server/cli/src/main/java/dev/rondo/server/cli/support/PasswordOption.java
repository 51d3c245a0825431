package dev.rondo.server.cli.support;

import dev.rondo.server.config.ConfigException;
import dev.rondo.server.config.Utf8;
import dev.rondo.server.resp.Ascii;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParseResult;

/**
 * The password with which a tool logs in. It is text, because the tools' clients send it in UTF-8.
 *
 * @param name the option, such as {@code --password}
 * @param variable has the password if the option is missing
 */
public record PasswordOption(String name, String variable) {
    public static final String LABEL = "PASSWORD";

    public void addTo(CommandSpec spec) {
        spec.addOption(OptionSpec.builder(name)
                .type(String.class)
                .paramLabel(LABEL)
                .description("default: the variable " + variable + ", which other users can't see")
                .build());
    }

    /** Returns null without a password. */
    public @Nullable String read(ParseResult options) throws IOException {
        if (options.hasMatchedOption(name)) {
            return options.matchedOptionValue(name, "");
        }
        try {
            String bytes = ProcessInput.variables(List.of(variable)).get(variable);
            return bytes == null ? null : Utf8.decode(Ascii.bytes(bytes));
        } catch (ConfigException e) {
            throw new IOException(variable + ": " + e.getMessage(), e);
        }
    }
}
