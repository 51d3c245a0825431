package dev.rondo.server.metrics;

import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;

/**
 * The sections of INFO, in their order. The parts of the server add sections. A new section replaces one with the same
 * title. Thread-safe.
 */
public final class InfoSections {
    private enum Shown {
        BY_DEFAULT,
        WITH_ALL,
        BY_NAME
    }

    private record Placed(String name, InfoSection section, Shown shown) {
        Placed(InfoSection section, Shown shown) {
            this(section.title().toLowerCase(Locale.ROOT), section, shown);
        }
    }

    private final List<Placed> sections = new CopyOnWriteArrayList<>();
    /** What clients of the replica port see in place of the section with the same title. */
    private final Map<String, InfoSection> atReplicaPort = new ConcurrentHashMap<>();

    /** Adds a section that plain INFO shows. */
    public InfoSections add(InfoSection section) {
        return place(new Placed(section, Shown.BY_DEFAULT));
    }

    /** Adds a section that is shown only when it is named, or with "all" and "everything". */
    public InfoSections addOnRequest(InfoSection section) {
        return place(new Placed(section, Shown.WITH_ALL));
    }

    /** Adds a section that is too expensive for "all", which monitoring agents ask for. */
    public InfoSections addByName(InfoSection section) {
        return place(new Placed(section, Shown.BY_NAME));
    }

    /** Replaces the section with the same title for clients of the replica port. */
    public InfoSections replaceAtReplicaPort(InfoSection section) {
        atReplicaPort.put(section.title(), section);
        return this;
    }

    private synchronized InfoSections place(Placed placed) {
        for (int i = 0; i < sections.size(); i++) {
            if (sections.get(i).name().equals(placed.name())) {
                sections.set(i, placed);
                return this;
            }
        }
        sections.add(placed);
        return this;
    }

    /** The text of the sections that {@code words} name (in lower case), or of the default sections if it is empty. */
    public String text(Collection<String> words) {
        return text(words, Map.of());
    }

    /** As {@link #text(Collection)}, for clients of the replica port. */
    public String textAtReplicaPort(Collection<String> words) {
        return text(words, atReplicaPort);
    }

    private String text(Collection<String> words, Map<String, InfoSection> replaced) {
        Set<String> wanted = new HashSet<>(words);
        boolean everything = wanted.contains("everything");
        boolean all = everything || wanted.contains("all");
        boolean standard = wanted.isEmpty() || wanted.contains("default");
        InfoText text = new InfoText();
        for (Placed placed : sections) {
            boolean shown = wanted.contains(placed.name())
                    || standard && placed.shown == Shown.BY_DEFAULT
                    || all
                            && placed.shown != Shown.BY_NAME
                            && (everything || !placed.name().equals("modules"));
            if (shown) {
                text.section(placed.section.title());
                replaced.getOrDefault(placed.section.title(), placed.section).write(text);
            }
        }
        return text.toString();
    }
}
