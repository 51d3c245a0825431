package dev.rondo.server.replication;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotSame;
import static org.junit.jupiter.api.Assertions.assertSame;

import dev.rondo.server.keyspace.Slot;
import dev.rondo.server.replication.stream.RecordKind;
import dev.rondo.server.replication.stream.RecordReader;
import dev.rondo.server.replication.stream.RecordWriter;
import dev.rondo.server.resp.Ascii;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class ArrivingEffectsTest {
    private static final EffectApplier ONLY_SET_BORROWS = new EffectApplier() {
        @Override
        public boolean apply(Slot slot, long version, long nowMs, byte[][] command) {
            throw new AssertionError("nothing is applied here");
        }

        @Override
        public boolean borrowsArguments(byte[][] command) {
            return Ascii.string(command[0]).equals("SET");
        }
    };

    private final ArrivingEffects arriving = new ArrivingEffects();

    /** Ends the record before, and reads one with this command. */
    private byte[][] receive(String... words) {
        arriving.reclaim(ONLY_SET_BORROWS);
        arriving.applied.clear();
        RecordWriter record = new RecordWriter().begin(RecordKind.EFFECTS).number(words.length);
        Stream.of(words).forEach(word -> record.bytes(Ascii.bytes(word)));
        byte[][] command = arriving.next(new RecordReader(record.array(), Integer.BYTES + 1, record.size()));
        arriving.applied.add(command);
        assertEquals(List.of(words), texts(command));
        return command;
    }

    private static List<String> texts(byte[][] command) {
        return Stream.of(command).map(Ascii::string).toList();
    }

    @Test
    void borrowedArraysOfTheRightLengthAreFilledAgain() {
        byte[][] first = receive("SET", "a", "short").clone();

        byte[][] second = receive("SET", "b", "much longer");

        assertSame(first[0], second[0]);
        assertSame(first[1], second[1]);
        assertNotSame(first[2], second[2]);
    }

    @Test
    void otherCommandsKeepTheirArraysAndNamesNeverChange() {
        byte[] name = receive("SET", "a", "x")[0];
        byte[][] kept = receive("DEL", "b", "c");

        receive("SET", "d", "y");

        assertEquals(List.of("DEL", "b", "c"), texts(kept));
        assertEquals("SET", Ascii.string(name));
    }
}
