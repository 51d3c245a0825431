package dev.rondo.compat.simulation.bus;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;

/** The members of a group. The first one is the coordinator. */
record View(long id, List<Address> members) {

    static final View NONE = new View(-1, List.of());

    Address coordinator() {
        return members.get(0);
    }

    boolean has(Address member) {
        return members.contains(member);
    }

    View with(Address joiner) {
        List<Address> next = new ArrayList<>(members);
        next.add(joiner);
        return new View(id + 1, List.copyOf(next));
    }

    View without(Collection<Address> gone) {
        return new View(
                id + 1, members.stream().filter(each -> !gone.contains(each)).toList());
    }
}
