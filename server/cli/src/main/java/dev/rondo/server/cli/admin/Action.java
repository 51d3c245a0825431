package dev.rondo.server.cli.admin;

import java.io.IOException;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.PositionalParamSpec;
import picocli.CommandLine.ParseResult;

/** A subcommand of {@code rondo admin}. */
record Action(CommandSpec spec, Body body) {
    /** Does the work. An {@link IOException} ends the program with its message and exit code 1. */
    @FunctionalInterface
    interface Body {
        void run(Session session, ParseResult options) throws IOException, InterruptedException;
    }

    static Action of(String name, String description, Body body) {
        CommandSpec spec = CommandSpec.create().name(name).mixinStandardHelpOptions(true);
        spec.usageMessage().description(description);
        return new Action(spec, body);
    }

    /** Adds the parameter NODE. {@code arity} says how many there may be, such as "1" or "0..1". */
    Action onNode(String arity) {
        spec.addPositional(PositionalParamSpec.builder()
                .index("0")
                .arity(arity)
                .required(!arity.startsWith("0"))
                .paramLabel("NODE")
                .type(String.class)
                .description("a node's id, the beginning of it, or HOST:PORT")
                .build());
        return this;
    }

    Action with(OptionSpec.Builder option) {
        spec.addOption(option.build());
        return this;
    }

    /** The parameter NODE; empty if there is none. */
    static String node(ParseResult options) {
        return options.matchedPositionalValue(0, "");
    }
}
