package dev.rondo.server.toy;

import static dev.rondo.server.command.CommandSpec.command;

import dev.rondo.server.command.Call;
import dev.rondo.server.command.CommandSpec;
import dev.rondo.server.command.Entries;
import dev.rondo.server.command.EventClass;
import dev.rondo.server.command.Flag;
import dev.rondo.server.command.RedisModule;
import dev.rondo.server.command.TypeDefinition;
import dev.rondo.server.datatype.ModuleCodec;
import dev.rondo.server.datatype.ValueCodec;
import dev.rondo.server.datatype.ValueDigest;
import dev.rondo.server.keyspace.Entry;
import dev.rondo.server.rdb.ModuleId;
import java.util.List;
import java.util.stream.IntStream;

/** A toy type that has only what every module must have. It is the example of CONTRIBUTING.md. */
public enum TapeType implements TypeDefinition<Tape> {
    TAPE;

    private static final ValueCodec<Tape> CODEC =
            new ModuleCodec<>(new ModuleId("tape-type", 1), Tape::save, Tape::load);

    @Override
    public String redisName() {
        return "tape";
    }

    @Override
    public RedisModule module() {
        return new RedisModule("tapes", 1);
    }

    @Override
    public ValueCodec<Tape> codec() {
        return CODEC;
    }

    @Override
    public void digest(Tape tape, ValueDigest digest) {
        tape.numbers.forEach(digest::number);
    }

    @Override
    public List<CommandSpec> commands() {
        return List.of(
                command("tape.add", -2)
                        .flags(Flag.WRITE, Flag.DENYOOM)
                        .keys(1, 1, 1, "RW", "insert")
                        .runs(TapeType::add),
                command("tape.sum", 2)
                        .flags(Flag.READONLY)
                        .keys(1, 1, 1, "RO", "access")
                        .runs(TapeType::sum));
    }

    private static void add(Call call) {
        List<Long> numbers =
                IntStream.range(2, call.count()).mapToObj(call::longArgument).toList();
        Entry entry = call.keys().writeOrAdd(call.argument(1), Tape.class, Tape::new);
        Entries.valueOf(entry, Tape.class).numbers.addAll(numbers);
        call.keys().changed(entry, EventClass.MODULE, "tape.add");
        call.reply().ok();
    }

    private static void sum(Call call) {
        Tape tape = call.keys().read(call.argument(1), Tape.class);
        call.reply().integer(tape == null ? 0 : tape.numbers.stream().reduce(0L, Long::sum));
    }
}
