package dev.rondo.compat.differential;

import dev.rondo.compat.testkit.RedisServers;
import dev.rondo.compat.testkit.Reference;
import java.nio.file.Path;
import java.util.Objects;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** The options that choose the server to compare with. */
final class ModelOptions {
    @Option(
            names = "--reference",
            description = "redis (8.8) or valkey (9.1), from the PATH (default: Redis 8.8, or else any redis-server)")
    private @Nullable Reference reference;

    @Option(names = "--model-port", description = "a running Redis or Valkey on loopback instead; fuzz empties it")
    private int port;

    @Spec(Spec.Target.MIXEE)
    private @Nullable CommandSpec tool;

    /** Runs a tool that has these options, and returns its exit code. */
    static int execute(Callable<Integer> tool, String[] args) {
        return new CommandLine(tool).setCaseInsensitiveEnumValuesAllowed(true).execute(args);
    }

    /** Returns the kind of the server, and warns if it is no reference. */
    Model identify() {
        if (reference != null && !reference.isInstalled()) {
            throw usageError("That server is not on the PATH. ./rondo references installs it.");
        }
        Model started = reference == Reference.VALKEY ? Model.VALKEY : Model.installed();
        Model model = port == 0 ? started : Model.at(port);
        if (model == Model.OLDER_REDIS) {
            System.out.println("This redis-server is not 8.8, so the newer commands have no reference.");
        }
        return model;
    }

    ParameterException usageError(String message) {
        return new ParameterException(Objects.requireNonNull(tool).commandLine(), message);
    }

    OptionalServer plain() {
        return new OptionalServer(port, () -> RedisServers.plainOf(program(), RedisServers.prompt()));
    }

    OptionalServer clusterOfOne() {
        return new OptionalServer(port, () -> RedisServers.clusterOfOne(program(), RedisServers.prompt()));
    }

    private Path program() {
        return reference == null ? RedisServers.program() : reference.program();
    }
}
