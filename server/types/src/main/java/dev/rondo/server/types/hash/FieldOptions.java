package dev.rondo.server.types.hash;

import dev.rondo.server.command.Arguments;
import dev.rondo.server.command.Call;
import dev.rondo.server.command.CommandException;
import dev.rondo.server.command.ExpiryOption;
import dev.rondo.server.command.KeyExpiry;
import dev.rondo.server.resp.Ascii;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The arguments of HEXPIRE and its variants, HGETEX and HSETEX. Options can precede or follow the fields. */
final class FieldOptions {
    private static final long MS_PER_SECOND = 1000;

    /** The options without an argument. In HSETEX, NX and XX concern the key, as in Valkey. */
    enum Option {
        NX,
        XX,
        GT,
        LT,
        FNX,
        FXX,
        KEEPTTL,
        PERSIST;

        private final String word = name().toLowerCase(Locale.ROOT);
    }

    private enum Command {
        HEXPIRE,
        HGETEX,
        HSETEX
    }

    private static final Map<Command, List<Option>> KNOWN = Map.of(
            Command.HEXPIRE, List.of(Option.NX, Option.XX, Option.GT, Option.LT),
            Command.HGETEX, List.of(Option.PERSIST),
            Command.HSETEX, List.of(Option.NX, Option.XX, Option.FNX, Option.FXX, Option.KEEPTTL));

    private final Call call;
    private final Command command;
    private final Set<Option> given = EnumSet.noneOf(Option.class);
    private @Nullable NamedFields fields;
    private long expireAtMs = HashValue.NO_EXPIRY;

    private FieldOptions(Call call, Command command) {
        this.call = call;
        this.command = command;
    }

    /** Parses HEXPIRE, or its variant with this form of expiry. */
    static FieldOptions ofExpire(Call call, ExpiryOption form) {
        FieldOptions options = new FieldOptions(call, Command.HEXPIRE);
        options.takeExpiry(form, 2);
        if (options.parse(3).given.size() > 1 && !call.mustObey()) { // Valkey accepts and propagates XX with GT or LT
            throw new CommandException("ERR Multiple condition flags specified");
        }
        return options;
    }

    static FieldOptions ofGetEx(Call call) {
        return new FieldOptions(call, Command.HGETEX).parse(2);
    }

    static FieldOptions ofSetEx(Call call) {
        FieldOptions options = new FieldOptions(call, Command.HSETEX).parse(2);
        if (options.has(Option.NX) && options.has(Option.XX)) {
            throw CommandException.syntax();
        }
        return options;
    }

    NamedFields fields() {
        return Objects.requireNonNull(fields);
    }

    boolean has(Option option) {
        return given.contains(option);
    }

    boolean hasExpiry() {
        return expireAtMs != HashValue.NO_EXPIRY;
    }

    long expireAtMs() {
        return expireAtMs;
    }

    /** Whether the expiry deletes fields at once. */
    boolean isPast() {
        return hasExpiry() && !call.mustObey() && call.isPast(expireAtMs);
    }

    private FieldOptions parse(int from) {
        for (int i = from; i < call.count(); i++) {
            byte[] word = call.argument(i);
            ExpiryOption expiry = command == Command.HEXPIRE ? null : ExpiryOption.named(word);
            if (expiry != null) {
                takeExpiry(expiry, ++i);
            } else if (Arguments.is(word, "fields")) {
                fields = parseFields(++i);
                i += fields.arguments().size();
            } else {
                take(option(word));
            }
        }
        if (fields == null) {
            throw new CommandException("ERR missing FIELDS argument");
        }
        return this;
    }

    private NamedFields parseFields(int countAt) {
        int following = call.count() - countAt - 1;
        if (fields != null) {
            throw new CommandException("ERR FIELDS keyword specified multiple times");
        }
        if (command == Command.HEXPIRE && following < 1) {
            throw new CommandException("ERR FIELDS requires at least numfields and one field argument");
        }
        if (following < 0) {
            throw CommandException.wrongArity(call.spec().fullName());
        }
        String badCount = command == Command.HEXPIRE
                ? "ERR Parameter `numFields` should be greater than 0"
                : "ERR invalid number of fields";
        long count = Arguments.toLong(call.argument(countAt), 1, Integer.MAX_VALUE, badCount);
        int step = command == Command.HSETEX ? 2 : 1;
        if (count * step > following) {
            throw new CommandException("ERR wrong number of arguments");
        }
        return new NamedFields(call, countAt + 1, (int) count, step);
    }

    private Option option(byte[] word) {
        for (Option option : Objects.requireNonNull(KNOWN.get(command))) {
            if (Arguments.is(word, option.word)) {
                return option;
            }
        }
        throw new CommandException("ERR unknown argument: " + Ascii.cString(word));
    }

    private void take(Option option) {
        if (option == Option.KEEPTTL || option == Option.PERSIST) {
            requireNoExpiryYet();
        } else if ((option == Option.FNX || option == Option.FXX) && (has(Option.FNX) || has(Option.FXX))) {
            throw new CommandException("ERR Only one of FXX or FNX arguments can be specified");
        }
        given.add(option);
    }

    private void requireNoExpiryYet() {
        if (hasExpiry() || has(Option.KEEPTTL) || has(Option.PERSIST)) {
            Option other = command == Command.HSETEX ? Option.KEEPTTL : Option.PERSIST;
            throw new CommandException(
                    "ERR Only one of EX, PX, EXAT, PXAT or " + other + " arguments can be specified");
        }
    }

    private void takeExpiry(ExpiryOption form, int at) {
        requireNoExpiryYet();
        if (at == call.count()) {
            throw new CommandException("ERR missing expire time");
        }
        long value = call.longArgument(at);
        if (value < 0) {
            throw new CommandException("ERR invalid expire time, must be >= 0");
        }
        long unitMs = form.isInSeconds() ? MS_PER_SECOND : 1;
        long baseMs = form.isAbsolute() ? 0 : call.agreedNowMs();
        boolean isTooLate = value > (HashValue.MAX_EXPIRY_MS - baseMs) / unitMs;
        if (isTooLate && !call.mustObey()) { // Valkey accepts and propagates later times
            throw KeyExpiry.invalidTime(call);
        }
        expireAtMs = isTooLate ? HashValue.MAX_EXPIRY_MS : baseMs + value * unitMs;
    }
}
