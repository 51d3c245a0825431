package dev.rondo.server.consensus.data;

import dev.rondo.server.command.CommandException;
import dev.rondo.server.command.CommandSpec;
import dev.rondo.server.command.CommandTable;
import dev.rondo.server.consensus.transaction.MetadataEffects;
import dev.rondo.server.dispatch.Quarantine;
import dev.rondo.server.keyspace.Key;
import dev.rondo.server.keyspace.Slot;
import dev.rondo.server.keyspace.SlotLocks;
import dev.rondo.server.replication.protocol.Effect;
import dev.rondo.server.replication.protocol.EffectsRecord;
import dev.rondo.server.resp.Ascii;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Runs the effects of a write under the locks of all their slots. So a reader sees all of them or none. It skips the
 * effects that need dirty or quarantined keys, and quarantines the keys of an effect that fails. Used by one thread at
 * a time.
 */
final class WriteApplier {
    /**
     * The keys that a write has quarantined.
     *
     * @param failure the first error; null if effects were only skipped, because they use quarantined keys
     */
    record Damage(@Nullable String failure, List<byte[]> keys) {}

    private final GroupKeys keys;
    private final Supplier<CommandTable> commands;
    private final GroupLog log;
    private final Quarantine quarantine;
    private final SlotLocks locks = new SlotLocks();

    // Of the present write.
    private final List<byte[]> isolated = new ArrayList<>();
    private @Nullable String failure;

    WriteApplier(GroupKeys keys, Supplier<CommandTable> commands, GroupLog log, Quarantine quarantine) {
        this.keys = keys;
        this.commands = commands;
        this.log = log;
        this.quarantine = quarantine;
    }

    static CommandSpec specOf(CommandTable commands, byte[][] command) {
        CommandSpec spec = commands.named(command);
        if (spec == null) {
            throw new IllegalStateException("the primary uses the unknown command " + Ascii.string(command[0]));
        }
        return spec;
    }

    /** Returns null if the write has quarantined nothing. If an effect fails, it quarantines all keys of the write. */
    @Nullable Damage apply(EffectsRecord write) {
        failure = null;
        isolated.clear();
        List<Effect> effects = addSlots(write);
        locks.lock();
        try {
            displaceReaders(locks.all());
            for (Effect effect : effects) {
                runOrSkip(write, effect);
            }
            if (keys.sharesPositions()) {
                locks.first().position().sequence(write.sequence(), write.version());
            }
            String reason = failure;
            if (reason != null) {
                effects.forEach(effect -> isolate(effect, reason, false));
            }
            return reason == null && isolated.isEmpty() ? null : new Damage(reason, List.copyOf(isolated));
        } finally {
            locks.unlock();
        }
    }

    /** A script that reads a slot of a replica must not see two states. */
    static void displaceReaders(List<Slot> locked) {
        for (int i = 0; i < locked.size(); i++) {
            if (!locked.get(i).isServed()) {
                locked.get(i).displace();
            }
        }
    }

    /** Returns the effects whose keys are known. The scrub finds the keys of the others. */
    private List<Effect> addSlots(EffectsRecord write) {
        if (tryToAddSlots(write, write.effects())) {
            return write.effects();
        }
        List<Effect> wellFormed = new ArrayList<>();
        for (Effect effect : write.effects()) {
            if (tryToAddSlots(write, List.of(effect))) {
                wellFormed.add(effect);
            } else {
                failure = specOf(effect).fullName() + " has malformed arguments";
                isolated.add(GroupLog.SOURCE.bytes());
            }
        }
        tryToAddSlots(write, wellFormed);
        return wellFormed;
    }

    private boolean tryToAddSlots(EffectsRecord write, List<Effect> effects) {
        locks.clear();
        try {
            keys.addSlots(write, effects, locks);
            return true;
        } catch (CommandException | IndexOutOfBoundsException e) {
            return false;
        }
    }

    private void runOrSkip(EffectsRecord write, Effect effect) {
        boolean hasDamagedKeys = !log.isClean() || !quarantine.isEmpty();
        if (hasDamagedKeys && !MetadataEffects.isMetadata(effect.words()) && skips(effect)) {
            return;
        }
        String error = keys.run(write, effect, locks);
        if (error != null) {
            String reason = specOf(effect).fullName() + " fails with " + error;
            failure = failure == null ? reason : failure;
            isolate(effect, reason, true);
            if (!specOf(effect).hasKeys()) {
                isolated.add(GroupLog.SOURCE.bytes());
            }
        }
    }

    /** Returns whether the effect needs a dirty or quarantined key. Its other keys then get the same state. */
    private boolean skips(Effect effect) {
        byte[][] command = effect.command();
        if (log.contents() == GroupLog.Contents.INVALID
                || Stream.of(commands.get().keysOf(command)).map(Key::new).anyMatch(log.dirtyKeys()::contains)) {
            log.markDirty(command);
            return true;
        }
        CommandSpec spec = specOf(effect);
        boolean isBlocked = quarantine.blocks(effect.database(), spec, command);
        if (isBlocked) {
            isolate(effect, spec.fullName() + " needs another quarantined key", true);
        }
        return isBlocked;
    }

    private void isolate(Effect effect, String reason, boolean isSkipped) {
        if (!MetadataEffects.isMetadata(effect.words())) {
            isolated.addAll(quarantine.isolate(effect.database(), specOf(effect), effect.command(), reason, isSkipped));
        }
    }

    private CommandSpec specOf(Effect effect) {
        return specOf(commands.get(), effect.command());
    }
}
