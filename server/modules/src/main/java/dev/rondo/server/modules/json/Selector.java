package dev.rondo.server.modules.json;

import java.util.function.IntConsumer;

/** The part of a path that chooses among the values of one container. */
sealed interface Selector {
    /** Reports the positions of the chosen values. */
    void select(Container container, Search search, IntConsumer chosen);

    /** {@code .name} or {@code ['name']}. */
    record Name(byte[] name) implements Selector {
        @Override
        public void select(Container container, Search search, IntConsumer chosen) {
            search.budget().spendOnBytes(name.length);
            int position = container instanceof JsonObject object ? object.find(name) : -1;
            if (position >= 0) {
                chosen.accept(position);
            }
        }
    }

    /** {@code [index]}. As in Redis, an index before the start means the first element. */
    record Index(long index) implements Selector {
        @Override
        public void select(Container container, Search search, IntConsumer chosen) {
            if (container instanceof JsonArray array && array.clamp(index) < array.size()) {
                chosen.accept(array.clamp(index));
            }
        }
    }

    /** {@code [start:end:step]}, with a positive step. */
    record Slice(long start, long end, int step) implements Selector {
        @Override
        public void select(Container container, Search search, IntConsumer chosen) {
            if (container instanceof JsonArray array) {
                for (long at = array.clamp(start); at < array.clamp(end); at += step) {
                    chosen.accept((int) at);
                }
            }
        }
    }

    /** {@code [?(condition)]}. */
    record Filter(Condition condition) implements Selector {
        static final Filter WILDCARD = new Filter((current, search) -> true);

        @Override
        public void select(Container container, Search search, IntConsumer chosen) {
            for (int i = 0; i < container.size(); i++) {
                if (condition.holdsFor(container.get(i), search)) {
                    chosen.accept(i);
                }
            }
        }
    }
}
