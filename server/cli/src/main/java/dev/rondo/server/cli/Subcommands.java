package dev.rondo.server.cli;

import dev.rondo.server.bootstrap.Commands;
import dev.rondo.server.cli.admin.Admin;
import dev.rondo.server.cli.transfer.BackupCommand;
import dev.rondo.server.cli.transfer.Export;
import dev.rondo.server.cli.transfer.Import;
import dev.rondo.server.cli.transfer.Restore;
import dev.rondo.server.command.CommandTable;
import dev.rondo.server.config.Config;
import dev.rondo.server.config.Directive;
import dev.rondo.server.metrics.Version;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.PositionalParamSpec;
import picocli.CommandLine.ParseResult;

/**
 * The subcommands of the command line and their help. Nodes start without this class: loading picocli would take a
 * tenth of their start.
 */
final class Subcommands {
    private Subcommands() {}

    /** Runs a tool or prints help, and returns the exit code. The words have one char for each byte. */
    static int run(List<String> words) throws InterruptedException {
        CommandSpec root = CommandSpec.create()
                .name("rondo")
                .version("Rondo " + Version.rondo() + ", compatible with Redis " + Version.REDIS);
        root.usageMessage().description("A Redis-compatible cluster that forms, balances and heals itself.");
        root.mixinStandardHelpOptions(true);
        root.addSubcommand("server", serverSpec());
        root.addSubcommand("demo", demoSpec());
        root.addSubcommand("admin", Admin.spec());
        root.addSubcommand("recover", Recover.spec());
        root.addSubcommand("import", Import.spec());
        root.addSubcommand("export", Export.spec());
        root.addSubcommand("backup", BackupCommand.spec());
        root.addSubcommand("restore", Restore.spec());
        CommandLine line = new CommandLine(root);
        ParseResult result;
        try {
            result = ToolArguments.parse(line, words);
        } catch (CommandLine.ParameterException e) {
            System.err.println("rondo: " + e.getMessage());
            System.err.println(
                    "For help, run " + e.getCommandLine().getCommandSpec().qualifiedName() + " --help");
            return 1;
        }
        Integer helped = CommandLine.executeHelpRequest(result);
        if (helped != null) {
            return helped;
        }
        if (!result.hasSubcommand()) {
            line.usage(System.out);
            return 1;
        }
        ParseResult subcommand = result.subcommand();
        return switch (subcommand.commandSpec().name()) {
            case "demo" ->
                demo(subcommand.hasMatchedOption("--replicated"), subcommand.matchedOptionValue("--ports", List.of()));
            case "admin" -> Admin.run(subcommand, System.out, System.err);
            case "recover" -> Recover.run(subcommand, System.out, System.err);
            case "import" -> Import.run(subcommand, dataCommands(), System.out, System.err);
            case "backup" -> BackupCommand.run(subcommand, System.out, System.err);
            case "restore" -> Restore.run(subcommand, System.out, System.err);
            case "export" -> Export.run(subcommand, System.out, System.err);
            default -> throw new IllegalStateException("server runs without picocli");
        };
    }

    /** The commands on data. The import needs them to find the keys of a write. */
    private static CommandTable dataCommands() {
        return new CommandTable(Commands.ofData(() -> Long.MAX_VALUE));
    }

    private static CommandSpec demoSpec() {
        CommandSpec spec = CommandSpec.create();
        spec.usageMessage().description("Runs a cluster of three nodes on this machine until it is stopped.");
        spec.addOption(OptionSpec.builder("--replicated")
                .description("a replicated server without shards, for any Redis client")
                .build());
        spec.addOption(OptionSpec.builder("--ports")
                .type(List.class)
                .auxiliaryTypes(Integer.class)
                .splitRegex(",")
                .paramLabel("PORT")
                .description("the client ports of the three nodes; default: the first free ones from 7001")
                .build());
        spec.mixinStandardHelpOptions(true);
        return spec;
    }

    private static int demo(boolean isReplicated, List<Integer> ports) throws InterruptedException {
        try {
            return new Demo(System.out, Path.of("data", isReplicated ? "demo-replicated" : "demo"), isReplicated)
                    .run(ports);
        } catch (IOException e) {
            System.err.println("rondo: " + e.getMessage());
            return 1;
        }
    }

    private static CommandSpec serverSpec() {
        CommandSpec spec = CommandSpec.create();
        spec.usageMessage().description("Runs a node. Every directive of the configuration is an option.");
        spec.mixinStandardHelpOptions(true);
        spec.addPositional(PositionalParamSpec.builder()
                .type(Path.class)
                .paramLabel("FILE")
                .arity("0..1")
                .index("0")
                .description("a file of directives in the form of redis.conf; options count more")
                .build());
        Config defaults = new Config();
        for (Directive<?> directive : Config.directives()) {
            spec.addOption(OptionSpec.builder(
                            directive.names().stream().map(name -> "--" + name).toArray(String[]::new))
                    .type(String[].class)
                    .paramLabel("VALUE")
                    .description("default: " + defaults.text(directive))
                    .arity(directive.takesSeveralWords() ? "1..*" : "1")
                    .hidden(!directive.doesSomething())
                    .build());
        }
        return spec;
    }
}
