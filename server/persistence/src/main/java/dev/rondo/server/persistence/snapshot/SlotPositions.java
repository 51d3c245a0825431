package dev.rondo.server.persistence.snapshot;

import dev.rondo.server.commit.SlotHistory;
import dev.rondo.server.keyspace.KeySlot;
import dev.rondo.server.keyspace.Keyspace;
import dev.rondo.server.keyspace.Slot;
import dev.rondo.server.persistence.aof.file.SlotAnnotation;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The positions of all slots of a cluster node at one moment. A snapshot has them in a field that Redis ignores. Its
 * text has a line for each term, and one for each run of slots with the same position:
 *
 * <pre>
 * TERM
 * FIRST LAST NUMBER_OF_TERM SEQUENCE VERSION
 * </pre>
 */
public final class SlotPositions {
    private final @Nullable String[] terms = new String[KeySlot.SLOTS];
    private final long[] sequences = new long[KeySlot.SLOTS];
    private final long[] versions = new long[KeySlot.SLOTS];

    /** Notes the positions. All slots must be locked. */
    SlotPositions(Keyspace keyspace, SlotHistory history) {
        for (int i = 0; i < KeySlot.SLOTS; i++) {
            Slot slot = keyspace.slot(i);
            terms[i] = slot.isHalfDone() ? null : history.termOf(slot);
            sequences[i] = slot.position().sequence();
            versions[i] = slot.position().lastVersion();
        }
    }

    String text() {
        Map<String, Integer> numbers = new HashMap<>();
        StringBuilder text = new StringBuilder();
        for (int first = 0; first < KeySlot.SLOTS; ) {
            int next = first + 1;
            while (next < KeySlot.SLOTS && isSame(first, next)) {
                next++;
            }
            String term = terms[first];
            if (term != null) {
                Integer number = numbers.get(term);
                if (number == null) {
                    number = numbers.size();
                    numbers.put(term, number);
                    text.append(term).append('\n');
                }
                text.append(first).append(' ').append(next - 1).append(' ').append(number);
                text.append(' ').append(sequences[first]).append(' ').append(versions[first]);
                text.append('\n');
            }
            first = next;
        }
        return text.toString();
    }

    private boolean isSame(int one, int other) {
        return sequences[one] == sequences[other]
                && versions[one] == versions[other]
                && Objects.equals(terms[one], terms[other]);
    }

    /**
     * Reads what {@link #text} has written.
     *
     * @throws LoadException if it has another form
     */
    public static List<SlotAnnotation> parse(String text) throws LoadException {
        List<String> terms = new ArrayList<>();
        List<SlotAnnotation> notes = new ArrayList<>();
        for (String line : text.lines().toList()) {
            String[] fields = line.split(" ");
            if (fields.length == 1) {
                terms.add(line);
                continue;
            }
            try {
                String term = terms.get(Integer.parseInt(fields[2]));
                long sequence = Long.parseLong(fields[3]);
                long version = Long.parseLong(fields[4]);
                int last = Integer.parseInt(fields[1]);
                for (int slot = Integer.parseInt(fields[0]); slot <= last; slot++) {
                    notes.add(new SlotAnnotation(slot, term, sequence, version, 0));
                }
            } catch (NumberFormatException | IndexOutOfBoundsException e) {
                throw new LoadException("damaged positions of slots: " + line);
            }
        }
        return notes;
    }
}
