package dev.rondo.server.cli.transfer;

import dev.rondo.server.bootstrap.AllTypes;
import dev.rondo.server.command.CommandTable;
import dev.rondo.server.psync.SourceCommand;
import dev.rondo.server.rdb.DumpPayload;
import dev.rondo.server.rdb.ModuleId;
import dev.rondo.server.rdb.RdbFileReader;
import dev.rondo.server.rdb.RdbFormatException;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Set;

/** What an import takes of its source: some databases, and perhaps no data of unknown modules. For one thread. */
final class Selection {
    private static final Set<String> VECTOR_WRITES = Set.of("VADD", "VREM", "VSETATTR");
    private static final int MODULE_NAME_LENGTH = 9;

    private final DatabaseMap databases;
    private final boolean skipsModules;
    private final CommandTable commands;
    private final Tally skipped = new Tally("Skipped");

    Selection(DatabaseMap databases, boolean skipsModules, CommandTable commands) {
        this.databases = databases;
        this.skipsModules = skipsModules;
        this.commands = commands;
    }

    DatabaseMap databases() {
        return databases;
    }

    boolean skipsModules() {
        return skipsModules;
    }

    /** Whether keys with this reply to TYPE are left out. */
    boolean skipsType(String type) {
        return skipsModules && type.length() == MODULE_NAME_LENGTH && !AllTypes.TYPES.hasModuleType(type);
    }

    /** Counts data of an unknown module. Returns whether it may be skipped. */
    boolean skip(String kind) {
        skipped.count(kind);
        return skipsModules;
    }

    void print(PrintStream out) {
        skipped.print(out);
    }

    /** As {@link #read}, but counts nothing. */
    void survey(Path file, RdbFileReader.Visitor visitor) throws IOException, RdbFormatException {
        new Selection(databases, skipsModules, commands).read(file, visitor);
    }

    /** Passes the selected content of an RDB file to a visitor, with the database numbers of the target. */
    void read(Path file, RdbFileReader.Visitor visitor) throws IOException, RdbFormatException {
        Filter filter = new Filter(visitor);
        try (InputStream content = Files.newInputStream(file)) {
            RdbFileReader.read(content, Files.size(file), AllTypes.TYPES, filter);
        } catch (RdbFormatException e) {
            throw filter.hasRefused ? new RdbFormatException(e.getMessage() + "; --skip-modules leaves it out", e) : e;
        }
    }

    /**
     * Returns the commands that have the same result on a server without the skipped keys. Such a key may replace
     * another one, so a destination is deleted first. The caller must ignore a RENAME that finds no key.
     */
    List<SourceCommand> withoutModules(SourceCommand command) {
        if (!skipsModules) {
            return List.of(command);
        }
        String name = command.name();
        int count = command.arguments().length;
        if ((name.contains(".") || VECTOR_WRITES.contains(name)) && commands.named(command.arguments()) == null) {
            skipped.count("the command " + name);
            return List.of();
        }
        ModuleId module = name.startsWith("RESTORE") && count > 3 ? DumpPayload.moduleOf(command.argument(3)) : null;
        if (module != null && skipsType(module.name())) {
            skipped.count(module.kind());
            return List.of(SourceCommand.of(command.database(), "DEL", command.argument(1)));
        }
        if (count > 2
                && (name.equals("COPY")
                        || name.equals("RENAME") && !Arrays.equals(command.argument(1), command.argument(2)))) {
            return List.of(SourceCommand.of(DatabaseMap.destinationOf(command), "DEL", command.argument(2)), command);
        }
        return List.of(command);
    }

    private final class Filter implements RdbFileReader.Visitor {
        private final RdbFileReader.Visitor next;
        private boolean isIncluded = true;
        private boolean hasRefused;

        Filter(RdbFileReader.Visitor next) {
            this.next = next;
        }

        @Override
        public void aux(String name, byte[] value) {
            next.aux(name, value);
        }

        @Override
        public void importingSlots(int first, int last) {
            next.importingSlots(first, last);
        }

        @Override
        public void function(byte[] code) throws RdbFormatException {
            next.function(code);
        }

        @Override
        public void database(int number) throws RdbFormatException {
            isIncluded = databases.includes(number);
            if (isIncluded) {
                next.database(databases.targetOf(number));
            }
        }

        @Override
        public boolean skips(String kind) {
            hasRefused = isIncluded && !skip(kind);
            return !hasRefused;
        }

        @Override
        public void key(byte[] key, Object value, long expireAtMs) throws RdbFormatException {
            if (isIncluded) {
                next.key(key, value, expireAtMs);
            }
        }
    }
}
