package dev.rondo.membership.placement.table;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/**
 * A value for each slot, kept as runs of neighbours with equal values. Its size and the time to walk through it depend
 * on the number of runs. Immutable; any thread.
 */
public final class SlotMap<T extends @Nullable Object> {
    private final int[] firsts; // of the runs, ascending from 0
    private final List<T> values;

    private SlotMap(int[] firsts, List<T> values) {
        this.firsts = firsts;
        this.values = values;
    }

    /** Asks {@code valueOf} once for each slot. */
    public static <T extends @Nullable Object> SlotMap<T> of(IntFunction<T> valueOf) {
        Builder<T> builder = new Builder<>(valueOf.apply(0));
        for (int slot = 1; slot < SlotTable.SLOTS; slot++) {
            builder.from(slot, valueOf.apply(slot));
        }
        return builder.build();
    }

    /** Gives all slots the same value. */
    public static <T extends @Nullable Object> SlotMap<T> all(T value) {
        return new Builder<>(value).build();
    }

    public T get(int slot) {
        return values.get(run(slot));
    }

    /** The first slot after this one that has another value; {@link SlotTable#SLOTS} if there is none. */
    public int end(int slot) {
        int next = run(slot) + 1;
        return next < firsts.length ? firsts[next] : SlotTable.SLOTS;
    }

    private int run(int slot) {
        int found = Arrays.binarySearch(firsts, Objects.checkIndex(slot, SlotTable.SLOTS));
        return found >= 0 ? found : -found - 2;
    }

    /** Splits runs until all slots of each have the same value. */
    public void split(SlotRuns runs) {
        for (int first : firsts) {
            runs.split(first);
        }
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof SlotMap<?> that && Arrays.equals(firsts, that.firsts) && values.equals(that.values);
    }

    @Override
    public int hashCode() {
        return 31 * Arrays.hashCode(firsts) + values.hashCode();
    }

    /** Collects values in ascending order of the slots. Not thread-safe. */
    public static final class Builder<T extends @Nullable Object> {
        private final List<T> values = new ArrayList<>();
        private int[] firsts = new int[16];
        private int lastSlot = -1;
        private T last;

        /** {@code initial} is the value of the slots before the first one that gets another value. */
        public Builder(T initial) {
            values.add(initial);
            last = initial;
        }

        /**
         * Sets the value of this slot and of all later ones.
         *
         * @throws IllegalArgumentException if the slot is not above that of the previous call
         */
        public void from(int slot, T value) {
            if (slot <= lastSlot || slot >= SlotTable.SLOTS) {
                throw new IllegalArgumentException("slot " + slot + " after slot " + lastSlot);
            }
            lastSlot = slot;
            if (!Objects.equals(value, last)) {
                beginRun(slot, value);
            }
        }

        private void beginRun(int slot, T value) {
            if (slot == 0) {
                values.clear();
            } else if (values.size() == firsts.length) {
                firsts = Arrays.copyOf(firsts, 2 * firsts.length);
            }
            firsts[values.size()] = slot;
            values.add(value);
            last = value;
        }

        /** The finished map. The builder must not be used afterwards. */
        public SlotMap<T> build() {
            return new SlotMap<>(Arrays.copyOf(firsts, values.size()), values);
        }
    }
}
