package dev.rondo.lua.library;

import static dev.rondo.lua.Arguments.nothing;
import static dev.rondo.lua.Arguments.results;

import dev.rondo.lua.Arguments;
import dev.rondo.lua.BaseLibrary;
import dev.rondo.lua.HostFunction;
import dev.rondo.lua.LuaError;
import dev.rondo.lua.LuaString;
import dev.rondo.lua.LuaStringBuilder;
import dev.rondo.lua.LuaTable;
import dev.rondo.lua.VirtualMachine;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** Lua's module string. */
public final class StringLibrary {
    private static final String SPECIALS = "^$*+?.([%-";
    private static final int CASE_BIT = 0x20;

    private StringLibrary() {}

    /** A new instance of the module. */
    public static LuaTable module() {
        LuaTable module = new LuaTable(0, 16);
        BaseLibrary.add(module, "byte", StringLibrary::bytes);
        BaseLibrary.add(module, "char", StringLibrary::ofBytes);
        BaseLibrary.add(module, "dump", StringLibrary::dump);
        BaseLibrary.add(module, "find", call -> find(call, true));
        BaseLibrary.add(module, "format", StringFormat::format);
        HostFunction matches = StringLibrary::matches;
        BaseLibrary.add(module, "gfind", matches);
        BaseLibrary.add(module, "gmatch", matches);
        BaseLibrary.add(module, "gsub", StringLibrary::replace);
        BaseLibrary.add(module, "len", call -> results((double) call.string(1).length()));
        BaseLibrary.add(module, "lower", call -> results(changeCase(call, 'A', 'Z')));
        BaseLibrary.add(module, "match", call -> find(call, false));
        BaseLibrary.add(module, "rep", StringLibrary::repeat);
        BaseLibrary.add(module, "reverse", StringLibrary::reverse);
        BaseLibrary.add(module, "sub", StringLibrary::piece);
        BaseLibrary.add(module, "upper", call -> results(changeCase(call, 'a', 'z')));
        return module;
    }

    /** Converts a position that may count from the end, which is -1. Returns 0 for a position before the string. */
    private static long position(long given, int length) {
        long position = given < 0 ? given + length + 1 : given;
        return Math.max(position, 0);
    }

    // ---- bytes ----

    private static @Nullable Object[] bytes(Arguments call) {
        byte[] text = call.bytes(1);
        long first = position(call.integer(2, 1), text.length);
        long last = Math.min(position(call.integer(3, first), text.length), text.length);
        first = Math.max(first, 1);
        if (first > last) {
            return nothing();
        }
        if (last - first + 1 > Arguments.MAX_VALUES - call.count()) {
            throw LuaError.placed("stack overflow (string slice too long)");
        }
        @Nullable Object[] codes = new Object[(int) (last - first + 1)];
        for (int i = 0; i < codes.length; i++) {
            codes[i] = (double) (text[(int) first - 1 + i] & 0xff);
        }
        return codes;
    }

    private static @Nullable Object[] ofBytes(Arguments call) {
        byte[] text = new byte[call.count()];
        for (int i = 1; i <= text.length; i++) {
            int code = call.int32(i);
            if (code != (code & 0xff)) {
                throw call.bad(i, "invalid value");
            }
            text[i - 1] = (byte) code;
        }
        return results(LuaString.of(text));
    }

    /** Always fails, because there is no bytecode to write. None is ever loaded, either. */
    private static @Nullable Object[] dump(Arguments call) {
        if (!VirtualMachine.isFunction(call.get(1))) {
            throw call.wrongType(1, "function");
        }
        throw LuaError.placed("unable to dump given function");
    }

    private static LuaString changeCase(Arguments call, char first, char last) {
        byte[] text = call.bytes(1).clone();
        call.machine().spendBytes(text.length);
        for (int i = 0; i < text.length; i++) {
            if (text[i] >= first && text[i] <= last) {
                text[i] ^= CASE_BIT;
            }
        }
        return LuaString.of(text);
    }

    private static @Nullable Object[] reverse(Arguments call) {
        byte[] text = call.bytes(1);
        call.machine().spendBytes(text.length);
        byte[] reversed = new byte[text.length];
        for (int i = 0; i < text.length; i++) {
            reversed[i] = text[text.length - 1 - i];
        }
        return results(LuaString.of(reversed));
    }

    private static @Nullable Object[] piece(Arguments call) {
        LuaString text = call.string(1);
        long first = Math.max(position(call.integer(2), text.length()), 1);
        long last = Math.min(position(call.integer(3, -1), text.length()), text.length());
        if (first > last) {
            return results(LuaString.of(new byte[0]));
        }
        if (first == 1 && last == text.length()) {
            return results(text);
        }
        call.machine().spendBytes(last - first);
        return results(LuaString.of(Arrays.copyOfRange(text.bytes(), (int) first - 1, (int) last)));
    }

    private static @Nullable Object[] repeat(Arguments call) {
        byte[] text = call.bytes(1);
        int count = call.int32(2);
        if (count <= 0 || text.length == 0) {
            return results(LuaString.of(new byte[0]));
        }
        call.machine().beforeLongWork((long) text.length * count / 64);
        call.machine().spendBytes((long) text.length * count);
        byte[] repeated = Arrays.copyOf(text, text.length * count);
        for (int filled = text.length; filled < repeated.length; ) { // doubles what is there
            int part = Math.min(filled, repeated.length - filled);
            System.arraycopy(repeated, 0, repeated, filled, part);
            filled += part;
        }
        return results(LuaString.of(repeated));
    }

    // ---- searching ----

    private static @Nullable Object[] find(Arguments call, boolean givesPlace) {
        byte[] text = call.bytes(1);
        byte[] wanted = call.bytes(2);
        long from = Math.clamp(position(call.integer(3, 1), text.length) - 1, 0, text.length);
        int start = (int) from;
        if (givesPlace && (VirtualMachine.isTrue(call.get(4)) || isPlain(wanted))) {
            int found = indexOf(call.machine(), text, wanted, start);
            return found < 0 ? results((Object) null) : results(found + 1.0, (double) (found + wanted.length));
        }
        Pattern pattern = new Pattern(call.machine(), text, wanted);
        int patternFrom = pattern.isAnchored() ? 1 : 0;
        int last = pattern.isAnchored() ? start : text.length;
        for (int at = start; at <= last; at++) {
            int end = pattern.match(at, patternFrom);
            if (end >= 0) {
                if (!givesPlace) {
                    return pattern.values(0, at, end);
                }
                @Nullable Object[] found = pattern.values(2, at, end);
                found[0] = at + 1.0;
                found[1] = (double) end;
                return found;
            }
        }
        return results((Object) null);
    }

    /** Whether a pattern has no special characters, up to a zero byte. */
    private static boolean isPlain(byte[] pattern) {
        for (byte b : pattern) {
            if (b == 0) {
                return true;
            }
            if (SPECIALS.indexOf(b) >= 0) {
                return false;
            }
        }
        return true;
    }

    private static int indexOf(VirtualMachine machine, byte[] text, byte[] wanted, int from) {
        for (int at = from; at <= text.length - wanted.length; at++) {
            int same = 0;
            while (same < wanted.length && text[at + same] == wanted[same]) {
                same++;
            }
            if (same == wanted.length) {
                return at;
            }
            if ((at & 0xff) == 0 || same > 0xff) {
                machine.spend(4 + same / 16);
            }
        }
        return -1;
    }

    /** Returns an iterator over all matches. */
    private static @Nullable Object[] matches(Arguments call) {
        return results(new MatchIterator(call.string(1), call.string(2)));
    }

    // ---- replacing ----

    private static @Nullable Object[] replace(Arguments call) {
        byte[] text = call.bytes(1);
        byte[] wanted = call.bytes(2);
        Object replacement = call.get(3);
        boolean isAllowed = VirtualMachine.toLuaString(replacement) != null
                || replacement instanceof LuaTable
                || VirtualMachine.isFunction(replacement);
        long most = call.integer(4, text.length + 1L);
        if (!isAllowed) {
            throw call.bad(3, "string/function/table expected");
        }
        Pattern pattern = new Pattern(call.machine(), text, wanted);
        LuaStringBuilder out = new LuaStringBuilder(call.machine());
        int patternFrom = pattern.isAnchored() ? 1 : 0;
        int at = 0;
        int count = 0;
        while (count < most) {
            int end = pattern.match(at, patternFrom);
            if (end >= 0) {
                count++;
                write(call.machine(), out, pattern, at, end, replacement);
            }
            if (end > at) {
                at = end;
            } else if (at < text.length) {
                out.write(text[at]);
                at++;
            } else {
                break;
            }
            if (pattern.isAnchored()) {
                break;
            }
        }
        out.write(text, at, text.length - at);
        return results(out.build(), (double) count);
    }

    /** Writes the replacement for one match. If the replacement is nil or false, the match stays as it is. */
    private static void write(
            VirtualMachine machine, LuaStringBuilder out, Pattern pattern, int from, int to, @Nullable Object by) {
        LuaString template = VirtualMachine.toLuaString(by);
        if (template != null) {
            machine.spend(template.length() / 16);
            expand(out, pattern, from, to, template.bytes());
            return;
        }
        Object value;
        if (by instanceof LuaTable) {
            value = machine.index(by, pattern.value(0, from, to));
        } else {
            @Nullable Object[] results = machine.call(by, pattern.values(0, from, to));
            value = results.length == 0 ? null : results[0];
        }
        if (!VirtualMachine.isTrue(value)) {
            out.write(pattern.whole(from, to).bytes());
            return;
        }
        LuaString text = VirtualMachine.toLuaString(value);
        if (text == null) {
            throw LuaError.placed("invalid replacement value (a " + VirtualMachine.typeName(value) + ")");
        }
        out.write(text.bytes());
    }

    private static void expand(LuaStringBuilder out, Pattern pattern, int from, int to, byte[] template) {
        int at = 0;
        while (at < template.length) {
            byte c = template[at++];
            if (c != '%') {
                out.write(c);
                continue;
            }
            int escaped = at < template.length ? template[at] : 0;
            at++;
            if (escaped < '0' || escaped > '9') {
                out.write(escaped);
            } else if (escaped == '0') {
                out.write(pattern.whole(from, to).bytes());
            } else {
                LuaString value = VirtualMachine.toLuaString(pattern.value(escaped - '1', from, to));
                out.write(value == null ? new byte[0] : value.bytes());
            }
        }
    }
}
