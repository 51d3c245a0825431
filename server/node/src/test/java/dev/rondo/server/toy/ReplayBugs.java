package dev.rondo.server.toy;

import static dev.rondo.server.command.CommandSpec.command;

import dev.rondo.server.command.Call;
import dev.rondo.server.command.CommandSpec;
import dev.rondo.server.command.Flag;
import dev.rondo.server.rdb.RdbFormatException;
import dev.rondo.server.resp.Ascii;
import java.util.function.Consumer;

/** Commands with a bug on purpose. Two are TAPE.ADD for their client, but their replay appends a further 1000. */
public final class ReplayBugs {
    /** A tape with this number can be saved, but not loaded. */
    public static final long UNLOADABLE = -13;

    private ReplayBugs() {}

    static long loaded(long number) throws RdbFormatException {
        if (number == UNLOADABLE) {
            throw new RdbFormatException("a bug on purpose");
        }
        return number;
    }

    /** The replay of TAPE.THROW throws in the middle of its change. */
    static CommandSpec throwing() {
        return buggy("tape.throw", call -> {
            throw new IllegalStateException("a bug on purpose");
        });
    }

    /** The replay of TAPE.DIFFER reports no failure. */
    static CommandSpec differing() {
        return buggy("tape.differ", call -> call.changed(call.write(call.argument(1))));
    }

    /** The effect of TAPE.MISNAME is an INCR. So it fails for most keys, also in a tool that does not know tapes. */
    static CommandSpec misnaming() {
        return command("tape.misname", 2)
                .flags(Flag.WRITE)
                .keys(1, 1, 1, "RW", "update")
                .runs(call -> {
                    call.propagate(Ascii.bytes("INCR"), call.argument(1));
                    call.reply().ok();
                });
    }

    /** TAPE.ABORT throws at the primary, after its change. */
    static CommandSpec aborting() {
        return command("tape.abort", -2)
                .flags(Flag.WRITE)
                .keys(1, 1, 1, "RW", "insert")
                .runs(call -> {
                    TapeType.add(call);
                    throw new IllegalStateException("a bug on purpose");
                });
    }

    private static CommandSpec buggy(String name, Consumer<Call> endOfReplay) {
        return command(name, -2)
                .flags(Flag.WRITE, Flag.DENYOOM)
                .keys(1, 1, 1, "RW", "insert")
                .runs(call -> {
                    TapeType.add(call);
                    if (call.isApplying()) {
                        Tape tape = Call.valueOf(call.write(call.argument(1)), Tape.class);
                        tape.numbers.add(1000L);
                        endOfReplay.accept(call);
                    }
                });
    }
}
