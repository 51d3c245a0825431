package dev.rondo.compat.differential;

import dev.rondo.compat.differential.commands.CommandComparison;
import dev.rondo.compat.differential.commands.CommandTables;
import dev.rondo.compat.differential.commands.MissingCommands;
import dev.rondo.compat.testkit.RondoNodes;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/**
 * Reports the commands of a reference that Rondo lacks, and differences in the descriptions of the other commands.
 * Starts both servers, unless the ports of running servers are given. The exit code is 1 if anything is
 * missing or differs without a reason.
 */
@Command(
        name = "commands",
        mixinStandardHelpOptions = true,
        description = "Holds Rondo's COMMAND against that of Redis or Valkey.")
public final class CommandsRun implements Callable<Integer> {
    @Mixin
    private ModelOptions reference = new ModelOptions();

    @Option(names = "--candidate-port", description = "a running server on loopback to hold against it")
    private int candidatePort;

    public static void main(String[] args) {
        System.exit(ModelOptions.execute(new CommandsRun(), args));
    }

    @Override
    public Integer call() {
        Model kind = reference.identify();
        try (OptionalServer model = reference.plain();
                OptionalServer candidate = new OptionalServer(candidatePort, RondoNodes::plain)) {
            CommandComparison comparison = new CommandComparison(
                    kind,
                    CommandTables.of(model.port()),
                    CommandTables.of(candidate.port()),
                    MissingCommands.ofRondo());
            return report(comparison);
        }
    }

    private static int report(CommandComparison comparison) {
        System.out.printf(
                "%d commands and subcommands of the reference are here%n",
                comparison.common().size());
        comparison
                .missing()
                .forEach((reason, names) -> System.out.printf("missing, %s: %s%n", reason, String.join(" ", names)));
        System.out.printf("only here: %s%n", String.join(" ", comparison.additional()));
        int failures = print("MISSING without a reason", comparison.unaccounted())
                + print("HERE, though listed as missing", comparison.outdated())
                + print("DIFFERENCE", comparison.differences());
        return failures == 0 ? 0 : 1;
    }

    private static int print(String title, List<String> findings) {
        findings.forEach(finding -> System.out.printf("%s: %s%n", title, finding));
        return findings.size();
    }
}
