package dev.rondo.server.toy;

import dev.rondo.server.datatype.Value;
import dev.rondo.server.rdb.ModuleReader;
import dev.rondo.server.rdb.ModuleWriter;
import dev.rondo.server.rdb.RdbFormatException;
import java.util.ArrayList;
import java.util.List;

/** A sequence of numbers that only grows. It may be empty. */
final class Tape extends Value {
    final List<Long> numbers = new ArrayList<>();

    @Override
    public TapeType type() {
        return TapeType.TAPE;
    }

    @Override
    public long size() {
        return numbers.size();
    }

    @Override
    public long footprintBytes() {
        return 64 + 28 * size();
    }

    @Override
    public Tape copy() {
        Tape copy = new Tape();
        copy.numbers.addAll(numbers);
        return copy;
    }

    void save(ModuleWriter out) {
        out.writeLong(size());
        numbers.forEach(out::writeLong);
    }

    static Tape load(ModuleReader in) throws RdbFormatException {
        Tape tape = new Tape();
        for (int left = in.readCount(); left > 0; left--) {
            tape.numbers.add(ReplayBugs.loaded(in.readLong()));
        }
        return tape;
    }
}
