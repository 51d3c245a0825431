package dev.rondo.server.modules.json;

import dev.rondo.server.command.Call;
import dev.rondo.server.command.CommandException;
import dev.rondo.server.command.Errors;
import dev.rondo.server.command.Flag;
import dev.rondo.server.encoding.ObjectSize;
import dev.rondo.server.modules.regex.BoundedRegex;
import dev.rondo.server.resp.MemoryBudget;
import java.util.function.LongConsumer;

/**
 * Limits the time and memory of one command. A short path such as {@code $..*..*..*} can match billions of times, so
 * all loops count their steps here. A command gets a fixed number, and more for each byte of its arguments and
 * documents, up to a maximum. The methods throw a {@link CommandException} when a limit is reached.
 */
final class Budget {
    private static final long BASE_STEPS = 1_000_000;
    private static final long MAX_STEPS = 1L << 25;
    private static final int STEPS_PER_INPUT_BYTE = 2;
    private static final int COPIED_BYTES_PER_STEP = 16;
    private static final int REGEX_STEPS_PER_STEP = 32;
    private static final long UNLIMITED = Long.MAX_VALUE / 2;
    /** A string is in Jackson's buffer, in a String and in UTF-8 at the same time, and each step copies it twice. */
    private static final int BYTES_PER_PARSED_CHAR = 10;
    /** The memory of a small container without its content. */
    private static final int CONTAINER_BYTES = 80;

    private static final int REFERENCES_BYTES = 2 * ObjectSize.REFERENCE;

    private final LongConsumer workingRoom;
    private final LongConsumer dataRoom;
    private final long spareBytes;
    private long steps;
    private long stepsToMaximum;
    private long regexSteps;
    private long allocatedBytes;
    private long briefBytes;
    private long builtBytes;

    private Budget(long steps, long spareBytes, LongConsumer workingRoom, LongConsumer dataRoom) {
        this.steps = steps;
        this.spareBytes = spareBytes;
        this.stepsToMaximum = Math.max(steps, MAX_STEPS);
        this.regexSteps = Math.max(steps, BoundedRegex.MAX_STEPS);
        this.workingRoom = workingRoom;
        this.dataRoom = dataRoom;
    }

    /** A replay has no limit, because the primary has already run the command. */
    static Budget of(Call call) {
        LongConsumer working = call.memory()::requireWorkingRoom;
        Budget budget = new Budget(
                call.mustObey() ? UNLIMITED : BASE_STEPS,
                call.mustObey() ? UNLIMITED : call.databases().memory().policy().maxLoadingBytes(),
                working,
                call.spec().is(Flag.DENYOOM) ? call.memory()::requireRoom : working);
        budget.allowFor(ObjectSize.ofArrays(call.arguments()));
        return budget;
    }

    /** For work that is linear in its input. */
    static Budget ofMemory(LongConsumer room) {
        return new Budget(UNLIMITED, UNLIMITED, room, room);
    }

    void allowFor(long inputBytes) {
        steps += STEPS_PER_INPUT_BYTE * inputBytes;
    }

    /** A step is about the visit of one value. */
    void spend(long count) {
        spendAllowance(count);
        stepsToMaximum -= count;
        if (stepsToMaximum < 0) {
            throw new CommandException("ERR too much work: the JSON command visits too many values");
        }
    }

    /** Written text does not count for the maximum, so that any document can be read. Its memory limits it. */
    void spendOnText(long bytes) {
        spendAllowance(1 + bytes / COPIED_BYTES_PER_STEP);
    }

    private void spendAllowance(long count) {
        steps -= count;
        if (steps < 0) {
            throw new CommandException("ERR the JSON command needs too many steps for a document of this size");
        }
    }

    void spendOnBytes(long count) {
        spend(1 + count / COPIED_BYTES_PER_STEP);
    }

    /** Counts steps of a {@link BoundedRegex}. They have a discount for being the worst case, but a fixed limit. */
    void spendOnRegex(long count) {
        spend(1 + count / REGEX_STEPS_PER_STEP);
        regexSteps -= count;
        if (regexSteps < 0) {
            throw new CommandException("ERR too much work: the regular expression is too long for so much text");
        }
    }

    /** Announces memory that is in use until the command ends. */
    void allocate(long bytes) {
        allocatedBytes += bytes;
        if (allocatedBytes > MemoryBudget.UNRESERVED_BYTES) {
            workingRoom.accept(bytes);
        }
    }

    /** Announces memory that is garbage before the next call of this method. */
    void allocateBriefly(long bytes) {
        if (bytes > briefBytes) {
            allocate(bytes - briefBytes);
            briefBytes = bytes;
        }
    }

    /** Announces the parsing of one string. A restart must be able to repeat it, even if the node is full by then. */
    void allocateToParse(long chars) {
        if (BYTES_PER_PARSED_CHAR * chars > spareBytes) {
            throw new CommandException(Errors.OUT_OF_MEMORY);
        }
        allocateBriefly(BYTES_PER_PARSED_CHAR * chars);
    }

    /** Counts and returns a value that a parser has made. The content of a container is already counted. */
    Object built(Object value) {
        long bytes = REFERENCES_BYTES + (value instanceof Container ? CONTAINER_BYTES : Kind.footprintOf(value));
        dataRoom.accept(bytes);
        builtBytes += bytes;
        return value;
    }

    /** Announces that a document grows. Parsed values have their room, but a path can store them many times. */
    void grow(long bytes) {
        long covered = Math.min(bytes, builtBytes);
        builtBytes -= covered;
        dataRoom.accept(bytes - covered);
    }
}
