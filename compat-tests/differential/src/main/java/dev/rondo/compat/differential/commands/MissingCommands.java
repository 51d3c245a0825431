package dev.rondo.compat.differential.commands;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The commands of Redis and Valkey that Rondo lacks, each with the reason. The list must be exact: a missing command
 * that is not listed is an error, and so is a listed command that exists. The manual commands for clusters and
 * replication are not missing. They exist, and reply with an error that explains why they are refused.
 */
public final class MissingCommands {
    private final Map<String, String> reasons = new LinkedHashMap<>();

    MissingCommands() {}

    MissingCommands because(String reason, String names) {
        for (String name : names.split(" ")) {
            reasons.put(name, reason);
        }
        return this;
    }

    /** The list for Rondo. */
    public static MissingCommands ofRondo() {
        return new MissingCommands()
                .because(
                        "vector sets",
                        "VADD VCARD VDIM VEMB VGETATTR VINFO VISMEMBER VLINKS VRANDMEMBER VRANGE VREM VSETATTR VSIM")
                .because("slots move by themselves", "cluster|syncslots trimslots");
    }

    /** Why a command is missing; empty if the command should exist. */
    Optional<String> reason(String name) {
        return Optional.ofNullable(reasons.get(name));
    }

    /** The names of all commands and subcommands listed. */
    List<String> names() {
        return new ArrayList<>(reasons.keySet());
    }
}
