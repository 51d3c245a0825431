package dev.rondo.server.cli.admin;

import dev.rondo.server.cli.support.PasswordOption;
import dev.rondo.server.cli.support.TlsOptions;
import dev.rondo.server.command.Errors;
import dev.rondo.server.net.RespClient;
import java.io.IOException;
import java.io.PrintStream;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParseResult;

/** {@code rondo admin}: shows and directs a running cluster through one of its nodes. */
public final class Admin {
    private static final String DEFAULT_NODE = "127.0.0.1:6379";
    private static final PasswordOption PASSWORD = new PasswordOption("--password", "REDISCLI_AUTH");
    private static final TlsOptions TLS = new TlsOptions("--");

    private Admin() {}

    private static List<Action> actions() {
        List<Action> actions = new ArrayList<>();
        actions.addAll(SlotActions.all());
        actions.addAll(StopActions.all());
        actions.add(UpgradeAction.action());
        actions.add(QuarantineAction.action());
        actions.addAll(LinkActions.all());
        return actions;
    }

    /** The options and actions of the command line. */
    public static CommandSpec spec() {
        CommandSpec spec = CommandSpec.create();
        spec.usageMessage()
                .description(
                        "Shows and directs a running cluster through one of its nodes, which must have been started"
                                + " with --enable-admin-command yes (or local). Ends with exit code 0, or with 1 and a"
                                + " sentence that says what is in the way. NODE is an id, the beginning of one, or"
                                + " HOST:PORT.");
        spec.mixinStandardHelpOptions(true);
        spec.addOption(OptionSpec.builder("--node")
                .type(String.class)
                .paramLabel("HOST:PORT")
                .defaultValue(DEFAULT_NODE)
                .description("the node to talk to; default: " + DEFAULT_NODE)
                .build());
        spec.addOption(OptionSpec.builder("--user")
                .type(String.class)
                .paramLabel("NAME")
                .description("the user to log in as; default: default")
                .build());
        PASSWORD.addTo(spec);
        TLS.addTo(spec);
        actions().forEach(action -> spec.addSubcommand(action.spec().name(), action.spec()));
        return spec;
    }

    /** Runs an action. Returns the exit code. */
    public static int run(ParseResult options, PrintStream out, PrintStream err) throws InterruptedException {
        if (!options.hasSubcommand()) {
            err.println("rondo: admin needs to be told what to do; rondo admin --help says what there is");
            return 1;
        }
        String node = options.matchedOptionValue("--node", DEFAULT_NODE);
        String user = options.matchedOptionValue("--user", "default");
        String name = options.subcommand().commandSpec().name();
        Action action = actions().stream()
                .filter(each -> each.spec().name().equals(name))
                .findAny()
                .orElseThrow();
        Output errors = new Output(err);
        try (Session session = new Session(new Output(out), node, user, PASSWORD.read(options), TLS.read(options))) {
            action.body().run(session, options.subcommand());
            return 0;
        } catch (RespClient.ReplyException e) {
            errors.println("rondo: " + node + " answers: " + Errors.withoutArguments(String.valueOf(e.getMessage())));
        } catch (IOException e) {
            errors.println("rondo: " + e.getMessage());
        }
        return 1;
    }
}
