package dev.rondo.server.config;

import java.util.EnumSet;
import java.util.List;
import java.util.Set;

/**
 * One directive: its names, default, format and effect. Immutable.
 *
 * @param <T> the Java type of its value
 */
public final class Directive<T> {
    /** The effect of a directive. */
    public enum Kind {
        /** A new value takes effect at once. */
        LIVE,
        /** The node reads the value only when it starts. */
        AT_START,
        /** The node always behaves as the default says. It refuses other values with a reason. */
        FIXED,
        /** The node accepts any value, but the value has no effect. */
        WITHOUT_EFFECT
    }

    /** Special treatment of a directive by CONFIG. */
    enum Trait {
        /** CONFIG SET refuses it, as in Redis. */
        IMMUTABLE,
        /** CONFIG SET refuses it unless enable-protected-configs allows the change. */
        PROTECTED,
        /** Each node has its own value, although CONFIG SET can change it. */
        OF_NODE,
        /** The slot table has a copy of the value, for the coordinator. */
        IN_TABLE,
        /** Belongs to TLS for clients. A change makes the node read files. */
        OF_TLS,
        /** Clients that observe commands do not see its value. CONFIG GET shows it only to those who can set it. */
        SECRET,
        /** CONFIG GET shows it only by its name, not for a pattern. */
        HIDDEN,
        /** At start, a further line adds to the value of the lines before. */
        ADDS_UP
    }

    private final Kind kind;
    private final List<String> names;
    private final T defaultValue;
    private final ValueParser<T> parser;
    private final Set<Trait> traits;

    private Directive(Kind kind, List<String> names, T defaultValue, ValueParser<T> parser, Set<Trait> traits) {
        this.kind = kind;
        this.names = names;
        this.defaultValue = defaultValue;
        this.parser = parser;
        this.traits = traits;
    }

    static <T> Directive<T> live(String name, T defaultValue, ValueParser<T> parser) {
        return new Directive<>(Kind.LIVE, List.of(name), defaultValue, parser, Set.of());
    }

    static <T> Directive<T> atStart(String name, T defaultValue, ValueParser<T> parser) {
        return new Directive<>(Kind.AT_START, List.of(name), defaultValue, parser, Set.of(Trait.IMMUTABLE));
    }

    static <T> Directive<T> withoutEffect(String name, T defaultValue, ValueParser<T> parser) {
        return new Directive<>(Kind.WITHOUT_EFFECT, List.of(name), defaultValue, parser, Set.of());
    }

    /** A directive with only one valid value. {@code reason} explains to the user why, and what to do instead. */
    static <T> Directive<T> fixed(String name, T value, ValueParser<T> parser, String reason) {
        return new Directive<>(Kind.FIXED, List.of(name), value, new OnlyValue<>(parser, value, reason), Set.of());
    }

    /** The same directive with a second name: an older one, or that of Valkey. */
    Directive<T> alias(String otherName) {
        return new Directive<>(kind, List.of(names.get(0), otherName), defaultValue, parser, traits);
    }

    /** The same directive with one more trait. */
    Directive<T> with(Trait trait) {
        Set<Trait> all = EnumSet.of(trait);
        all.addAll(traits);
        return new Directive<>(kind, names, defaultValue, parser, all);
    }

    public String name() {
        return names.get(0);
    }

    /** The name, followed by the second one if there is one. */
    public List<String> names() {
        return names;
    }

    public T defaultValue() {
        return defaultValue;
    }

    public Kind kind() {
        return kind;
    }

    /** Whether the value has an effect. */
    public boolean doesSomething() {
        return kind == Kind.LIVE || kind == Kind.AT_START;
    }

    /** Whether its value may be several words. */
    public boolean takesSeveralWords() {
        return parser.takesSeveralWords();
    }

    /** Whether CONFIG SET may change it. */
    public boolean isMutable() {
        return !traits.contains(Trait.IMMUTABLE);
    }

    /** Whether all nodes of a cluster have the same value. */
    public boolean isOfCluster() {
        return kind == Kind.LIVE && !traits.contains(Trait.OF_NODE) && !isOfTls() && !isSecret() && !isProtected();
    }

    /** Whether the slot table has a copy of the value. */
    public boolean isInTable() {
        return traits.contains(Trait.IN_TABLE);
    }

    /** Whether it belongs to TLS for clients. Then a change makes the node read files. */
    public boolean isOfTls() {
        return traits.contains(Trait.OF_TLS);
    }

    /** Whether CONFIG SET may change it only if enable-protected-configs allows that. */
    public boolean isProtected() {
        return traits.contains(Trait.PROTECTED);
    }

    /** Whether, at start, a further line adds to the value of the lines before. */
    boolean addsUp() {
        return traits.contains(Trait.ADDS_UP);
    }

    /** Whether clients that observe commands must not see its value. */
    public boolean isSecret() {
        return traits.contains(Trait.SECRET);
    }

    /** Whether CONFIG GET shows it only by its name. */
    public boolean isHidden() {
        return traits.contains(Trait.HIDDEN);
    }

    ValueParser<T> parser() {
        return parser;
    }

    /** The lines of a configuration file that set this value. */
    List<String> lines(T value) {
        return parser.inFile(value).stream().map(text -> name() + " " + text).toList();
    }

    List<String> defaultLines() {
        return lines(defaultValue);
    }

    /** Accepts only one value. For invalid text, the error message is that of the wrapped form. */
    private record OnlyValue<T>(ValueParser<T> parser, T value, String reason) implements ValueParser<T> {
        @Override
        public T parse(String text, T present) throws ConfigException {
            if (!parser.parse(text, present).equals(value)) {
                throw new ConfigException(reason);
            }
            return value;
        }

        @Override
        public String format(T shown) {
            return parser.format(shown);
        }

        @Override
        public List<String> inFile(T written) {
            return parser.inFile(written);
        }

        @Override
        public boolean takesSeveralWords() {
            return parser.takesSeveralWords();
        }
    }

    /** Does not depend on an address, so that maps of directives behave alike in every run. */
    @Override
    @SuppressWarnings("EqualsHashCode") // each object equals only itself
    public int hashCode() {
        return name().hashCode();
    }
}
