package dev.rondo.server.consensus.data;

import static java.util.Objects.requireNonNullElse;

import dev.rondo.server.command.CommandTable;
import dev.rondo.server.commit.DatabaseEffects;
import dev.rondo.server.consensus.placement.SlotGroups;
import dev.rondo.server.consensus.transaction.MetadataEffects;
import dev.rondo.server.keyspace.Databases;
import dev.rondo.server.keyspace.Slot;
import dev.rondo.server.keyspace.SlotLocks;
import dev.rondo.server.replication.protocol.Effect;
import dev.rondo.server.replication.protocol.EffectApplier;
import dev.rondo.server.replication.protocol.EffectsRecord;
import dev.rondo.server.resp.Ascii;
import java.io.IOException;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The data of one group in a sharded cluster: some slots, each with its position and {@linkplain Slot#metadata
 * metadata}. Each write changes one slot.
 */
public final class SlotRange implements GroupKeys {
    /** A line for each slot: its sequence number and its last version. */
    private static final String POSITIONS = "rondo-changes";

    /** A line for each item of metadata: the place of its slot in the range, its name, and its content. */
    private static final String METADATA = "rondo-notes";

    private final Databases databases;
    private final int group;
    private final List<Slot> slots;
    private final Supplier<CommandTable> commands;
    private final EffectApplier effects;

    /** @param effects applies metadata too */
    public SlotRange(Databases databases, int group, Supplier<CommandTable> commands, EffectApplier effects) {
        this.commands = commands;
        this.databases = databases;
        this.group = group;
        this.slots = SlotGroups.slots(databases.get(0), group);
        this.effects = effects;
    }

    @Override
    public Databases databases() {
        return databases;
    }

    @Override
    public int firstSlot() {
        return SlotGroups.first(group);
    }

    @Override
    public int endSlot() {
        return SlotGroups.first(group + 1);
    }

    @Override
    public long bytes() {
        return SlotGroups.bytes(databases.get(0), group);
    }

    /** Transactions and {@code rondo admin verify} compare them across nodes. */
    @Override
    public boolean sharesPositions() {
        return true;
    }

    // ---- records ----

    @Override
    public void addSlots(EffectsRecord write, List<Effect> some, SlotLocks locks) {
        locks.add(slots.get(write.slot() - firstSlot()));
        for (Effect effect : some) {
            if (!MetadataEffects.isMetadata(effect.wordsWithGap())) {
                commands.get().keysOf(DatabaseEffects.commandOf(effect.wordsWithGap())); // throws if they are unknown
            }
        }
    }

    @Override
    public @Nullable String run(EffectsRecord write, Effect effect, SlotLocks locks) {
        return effects.apply(locks.first(), effect.version(), write.nowMs(), effect.wordsWithGap(), effect.value());
    }

    // ---- checkpoints ----

    @Override
    public Map<String, byte[]> metadata() {
        StringBuilder positions = new StringBuilder();
        StringBuilder items = new StringBuilder();
        for (Slot slot : slots) {
            positions.append(slot.position().sequence()).append(' ');
            positions.append(slot.position().lastVersion()).append('\n');
            slot.metadata().forEach((name, content) -> {
                items.append(slot.index() - firstSlot())
                        .append(' ')
                        .append(name)
                        .append(' ');
                items.append(Base64.getEncoder().encodeToString(content)).append('\n');
            });
        }
        return new TreeMap<>(
                Map.of(POSITIONS, Ascii.bytes(positions.toString()), METADATA, Ascii.bytes(items.toString())));
    }

    @Override
    public void loaded(Function<String, @Nullable String> metadata) throws IOException {
        List<String> positions =
                requireNonNullElse(metadata.apply(POSITIONS), "").lines().toList();
        if (positions.size() != slots.size()) {
            throw new IOException("the checkpoint has " + positions.size() + " slots instead of " + slots.size());
        }
        for (int i = 0; i < slots.size(); i++) {
            String[] numbers = positions.get(i).split(" ", -1);
            Slot slot = slots.get(i);
            slot.locked(() -> {
                slot.reset(Long.parseLong(numbers[0]), Long.parseLong(numbers[1]));
                slot.forEach(entry -> slot.listeners().touched(entry.key()));
            });
        }
        requireNonNullElse(metadata.apply(METADATA), "").lines().forEach(line -> {
            String[] words = line.split(" ", -1);
            Slot slot = slots.get(Integer.parseInt(words[0]));
            slot.locked(() -> slot.setMetadata(words[1], Base64.getDecoder().decode(words[2])));
        });
    }

    @Override
    public void clear() {
        for (Slot slot : slots) {
            slot.locked(() -> {
                slot.displace();
                slot.clear();
                slot.reset(0, 0);
            });
        }
    }
}
