package dev.rondo.compat.differential;

import java.util.List;

/** Draws some arguments of a command, none or many, and appends them to the list. */
@FunctionalInterface
interface Arg {
    void addTo(List<String> args, Draw draw);
}
