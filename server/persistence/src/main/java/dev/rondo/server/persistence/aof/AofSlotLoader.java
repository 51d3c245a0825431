package dev.rondo.server.persistence.aof;

import dev.rondo.server.command.CommandSpec;
import dev.rondo.server.commit.DatabaseEffects;
import dev.rondo.server.commit.SlotHistory;
import dev.rondo.server.keyspace.KeySlot;
import dev.rondo.server.keyspace.Keyspace;
import dev.rondo.server.keyspace.Slot;
import dev.rondo.server.keyspace.StoredKey;
import dev.rondo.server.persistence.aof.file.AofCommand;
import dev.rondo.server.persistence.aof.file.SlotAnnotation;
import dev.rondo.server.persistence.snapshot.LoadException;
import dev.rondo.server.persistence.snapshot.LoadedContent;
import dev.rondo.server.persistence.snapshot.SlotPositions;
import dev.rondo.server.persistence.snapshot.SnapshotLoader;
import dev.rondo.server.resp.Ascii;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Loads what a cluster node has written with {@link AofJournal}: its slots, with the versions of all keys and the
 * positions in the histories.
 */
public final class AofSlotLoader implements LoadedContent {
    private static final Logger log = LoggerFactory.getLogger(AofSlotLoader.class);

    private final Keyspace keyspace;
    private final SlotHistory history;
    private final SlotReplay replay;
    private final LostKeys lost;
    private final Consumer<LostKeys.Name> report;
    private boolean hasFailedEffects; // otherwise, keys are lost only because they were left out
    private final @Nullable String[] terms = new String[KeySlot.SLOTS]; // null if the contents are incomplete
    private @Nullable SlotAnnotation note; // on the next unit

    /** Loads into empty slots. {@code report} is told of each key that a failed effect has cost. */
    public AofSlotLoader(Keyspace keyspace, SlotHistory history, SlotReplay replay, Consumer<LostKeys.Name> report) {
        this.report = report;
        this.keyspace = keyspace;
        this.history = history;
        this.replay = replay;
        this.lost = new LostKeys(
                name -> keyspace.slotOfStored(stored(name)).remove(stored(name), AofJournal.NOBODY_DELETED));
    }

    @Override
    public void snapshot(SnapshotLoader loaded) throws LoadException {
        String positions = loaded.fact(SnapshotLoader.POSITIONS);
        if (positions == null) {
            throw new LoadException(
                    "the keys of a server without a cluster. Start it with --cluster-enabled no, or copy"
                            + " its keys into a running cluster with ./rondo import");
        }
        SlotPositions.parse(positions).forEach(this::take);
        takeLibraries(loaded);
    }

    private void takeLibraries(SnapshotLoader loaded) throws LoadException {
        Map<String, byte[]> codes = new HashMap<>();
        for (byte[] code : loaded.libraries()) {
            codes.put(replay.libraryName(code), code);
        }
        Map<String, Long> versionOf = new HashMap<>();
        codes.keySet().forEach(name -> versionOf.put(name, 0L));
        String versions = loaded.fact(SnapshotLoader.LIBRARIES);
        for (String line :
                versions == null ? List.<String>of() : versions.lines().toList()) {
            int space = line.indexOf(' ');
            versionOf.put(line.substring(space + 1), Long.parseLong(line.substring(0, space)));
        }
        versionOf.forEach((name, version) -> replay.library(name, version, codes.getOrDefault(name, new byte[0])));
    }

    @Override
    public void note(SlotAnnotation next) throws IOException {
        if (next.slot() < 0 || next.slot() >= KeySlot.SLOTS) {
            throw new IOException("the log contains a note on slot " + next.slot());
        }
        take(next);
        note = next;
    }

    private void take(SlotAnnotation next) {
        if (next.term() != null) {
            terms[next.slot()] = next.term().equals(SlotAnnotation.UNKNOWN) ? null : next.term();
        }
        Slot slot = keyspace.slot(next.slot());
        slot.lock();
        slot.reset(next.sequence(), next.version());
        slot.unlock();
    }

    @Override
    public void unit(List<AofCommand> commands) throws IOException {
        AofCommand first = commands.get(0);
        if (Ascii.equalsIgnoreCase(first.arguments()[0], "function")) {
            library(first);
            return;
        }
        SlotAnnotation present = note;
        if (present == null) {
            throw new IOException("at offset " + first.offset() + " the log contains "
                    + Ascii.string(first.arguments()[0])
                    + " without its slot: a server without a cluster has written to it");
        }
        note = null;
        Slot slot = keyspace.slot(present.slot());
        slot.lock();
        try {
            for (AofCommand each : commands) {
                long version = each.version() == 0 ? present.version() : each.version();
                if (each.database() >= StoredKey.MAX_DATABASES) {
                    throw new IOException("at offset " + each.offset() + " the log uses database " + each.database());
                }
                run(slot, version, present.nowMs(), each);
            }
        } finally {
            slot.unlock();
        }
    }

    private void run(Slot slot, long version, long nowMs, AofCommand logged) throws IOException {
        int database = logged.database();
        byte[][] command = logged.arguments();
        CommandSpec spec = replay.specOf(command);
        if (spec == null) {
            throw new IOException("at offset " + logged.offset() + " the log contains the unknown command "
                    + Ascii.string(command[0]));
        }
        if (version == AofJournal.LEFT_OUT) { // later effects must not build a part of the value
            lost.lose(database, spec, command);
            return;
        }
        if (!lost.admits(database, spec, command)
                || replay.apply(slot, version, nowMs, DatabaseEffects.of(database, command))) {
            return;
        }
        if (terms[slot.index()] != null) {
            log.error("{} at offset {} of the append-only log fails", spec.fullName(), logged.offset());
        } else if (spec.keysOrNone(command).stream().allMatch(key -> slot.find(StoredKey.of(database, key)) == null)) {
            return; // during a full sync, an effect can come before its key
        }
        hasFailedEffects = true;
        lost.lose(database, spec, command);
    }

    private static byte[] stored(LostKeys.Name name) {
        return StoredKey.of(name.database(), name.key().bytes());
    }

    /** Takes {@code FUNCTION LOAD REPLACE code} or {@code FUNCTION DELETE name}. */
    private void library(AofCommand command) throws IOException {
        byte[] last = command.arguments()[command.arguments().length - 1];
        if (!Ascii.equalsIgnoreCase(command.arguments()[1], "load")) {
            replay.library(Ascii.string(last), command.version(), new byte[0]);
            return;
        }
        try {
            replay.library(replay.libraryName(last), command.version(), last);
        } catch (LoadException e) {
            throw new IOException("at offset " + command.offset() + " the log contains " + e.getMessage(), e);
        }
    }

    @Override
    public void end() {
        if (hasFailedEffects) {
            lost.all().forEach(report);
        } else if (!lost.all().isEmpty()) {
            log.warn(
                    "{} keys are not loaded, because the node ended before a rewrite had stored their large values."
                            + " They come from other nodes again",
                    lost.all().size());
        }
        Map<Integer, List<byte[]>> lostBySlot =
                lost.all().stream().map(AofSlotLoader::stored).collect(Collectors.groupingBy(StoredKey::slotOf));
        for (int i = 0; i < KeySlot.SLOTS; i++) {
            String term = terms[i];
            List<byte[]> lostKeys = lostBySlot.get(i);
            if (term != null || lostKeys != null) {
                Slot slot = keyspace.slot(i);
                slot.lock();
                try {
                    if (term != null) {
                        history.restore(slot, term);
                    }
                    if (lostKeys != null) {
                        history.lose(slot, lostKeys);
                    }
                } finally {
                    slot.unlock();
                }
            }
        }
    }

    /** The number of keys that failed effects have cost. */
    public int lostKeys() {
        return hasFailedEffects ? lost.all().size() : 0;
    }
}
