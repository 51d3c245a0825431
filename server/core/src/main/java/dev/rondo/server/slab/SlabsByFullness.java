package dev.rondo.server.slab;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Slabs with free places, roughly sorted by how full they are. All steps take constant time. Not thread-safe. */
final class SlabsByFullness {
    static final int LEVELS = 8;
    static final int UNLISTED = -1;

    private final List<List<Slab>> levels = new ArrayList<>();

    /** Puts a slab on a level, or removes it with {@link #UNLISTED}. */
    void put(Slab slab, int level) {
        if (level == slab.level) {
            return;
        }
        if (slab.level != UNLISTED) {
            List<Slab> old = levels.get(slab.level);
            Slab last = old.removeLast();
            if (last != slab) {
                old.set(slab.position, last);
                last.position = slab.position;
            }
            slab.level = UNLISTED;
        }
        if (level != UNLISTED) {
            while (levels.size() <= level) {
                levels.add(new ArrayList<>());
            }
            slab.position = levels.get(level).size();
            levels.get(level).add(slab);
            slab.level = level;
        }
    }

    @Nullable Slab fullest() {
        for (int level = levels.size() - 1; level >= 0; level--) {
            List<Slab> slabs = levels.get(level);
            if (!slabs.isEmpty()) {
                return slabs.getLast();
            }
        }
        return null;
    }

    /** One of the emptiest slabs. Successive turns get different ones. */
    @Nullable Slab emptiest(int turn) {
        for (List<Slab> slabs : levels) {
            if (!slabs.isEmpty()) {
                return slabs.get(Math.floorMod(turn, slabs.size()));
            }
        }
        return null;
    }
}
