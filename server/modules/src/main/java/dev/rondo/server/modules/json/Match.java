package dev.rondo.server.modules.json;

import org.jspecify.annotations.Nullable;

/** A value that a path has found, and its position in its parent. The root has no parent, and the depth 0. */
record Match(Object value, @Nullable Match parent, int position, int depth) {
    static Match ofRoot(Object root) {
        return new Match(root, null, 0, 0);
    }

    Match child(int at) {
        return new Match(((Container) value).get(at), this, at, depth + 1);
    }

    /** The positions that lead from the root to the value. */
    int[] route() {
        int[] route = new int[depth];
        for (Match each = this; each.parent != null; each = each.parent) {
            route[each.depth - 1] = each.position;
        }
        return route;
    }
}
