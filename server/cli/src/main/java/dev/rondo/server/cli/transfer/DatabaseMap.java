package dev.rondo.server.cli.transfer;

import dev.rondo.server.psync.SourceCommand;
import dev.rondo.server.psync.UnfollowableException;
import dev.rondo.server.resp.Ascii;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** The databases of the source that an import copies, and their numbers on the target. Immutable. */
final class DatabaseMap {

    private static final Pattern CHOICE = Pattern.compile("(\\d{1,9})(?::(\\d{1,9}))?");

    private final Map<Integer, Integer> targets; // empty if all databases keep their numbers

    private DatabaseMap(Map<Integer, Integer> targets) {
        this.targets = targets;
    }

    /** Parses choices such as "0" and "3:1". Two databases can't share a target, since their keys could collide. */
    static DatabaseMap parse(String... choices) throws IOException {
        Map<Integer, Integer> targets = new HashMap<>();
        for (String choice : choices) {
            Matcher parts = CHOICE.matcher(choice);
            if (!parts.matches()) {
                throw new IOException("--db takes a number, or SOURCE:TARGET as in 3:0, but not '" + choice + "'");
            }
            int source = Integer.parseInt(parts.group(1));
            int target = parts.group(2) == null ? source : Integer.parseInt(parts.group(2));
            if (targets.containsKey(source) || targets.containsValue(target)) {
                throw new IOException(
                        "--db " + choice + " repeats a database; to merge two, import one after the other");
            }
            targets.put(source, target);
        }
        return new DatabaseMap(targets);
    }

    boolean includes(int database) {
        return targets.isEmpty() || targets.containsKey(database);
    }

    /** The number of an included database on the target. */
    int targetOf(int database) {
        return targets.getOrDefault(database, database);
    }

    /** The database that gets this number on the target; -1 if there is none. */
    int sourceOf(int target) {
        return targets.isEmpty()
                ? target
                : targets.keySet().stream()
                        .filter(source -> targetOf(source) == target)
                        .findAny()
                        .orElse(-1);
    }

    /** The command with the numbers of the target; null if it changes no included database. */
    @Nullable SourceCommand map(SourceCommand command) throws UnfollowableException {
        if (targets.isEmpty()) {
            return command;
        }
        int destination = destinationOf(command);
        if (!includes(command.database())) {
            if (includes(destination)) {
                throw new UnfollowableException("the source has run " + command.name() + " from database "
                        + command.database() + ", which --db leaves out");
            }
            return null;
        }
        SourceCommand mapped = new SourceCommand(targetOf(command.database()), command.arguments());
        if (!includes(destination)) {
            return command.name().equals("MOVE")
                    ? SourceCommand.of(mapped.database(), "DEL", command.argument(1))
                    : null;
        }
        for (int index : destinationIndexes(command)) {
            mapped = mapped.with(index, Ascii.decimal(targetOf(destination)));
        }
        return mapped;
    }

    /** The database to which a command writes. Only MOVE and COPY can name another one than their own. */
    static int destinationOf(SourceCommand command) {
        int[] indexes = destinationIndexes(command);
        return indexes.length == 0 ? command.database() : number(command, indexes[indexes.length - 1]);
    }

    private static int[] destinationIndexes(SourceCommand command) {
        return switch (command.name()) {
            case "MOVE" -> new int[] {2};
            case "COPY" ->
                IntStream.range(4, command.arguments().length)
                        .filter(i -> command.word(i - 1).equals("DB"))
                        .toArray();
            default -> new int[0];
        };
    }

    static int number(SourceCommand command, int index) {
        return (int) Ascii.toLong(command.argument(index));
    }
}
