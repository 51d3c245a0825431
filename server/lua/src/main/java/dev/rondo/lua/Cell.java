package dev.rondo.lua;

import org.jspecify.annotations.Nullable;

/** A local variable that inner functions use as well. */
final class Cell {
    @Nullable Object value;

    Cell(@Nullable Object value) {
        this.value = value;
    }
}
