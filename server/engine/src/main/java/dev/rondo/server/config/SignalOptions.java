package dev.rondo.server.config;

import java.util.List;
import java.util.Locale;

/** The value of shutdown-on-sigint and shutdown-on-sigterm: options of SHUTDOWN. Immutable. */
public record SignalOptions(List<String> words) {
    /** The node stops as after a plain SHUTDOWN. */
    static final SignalOptions DEFAULT = new SignalOptions(List.of());

    private static final List<String> OPTIONS = List.of("save", "nosave", "now", "force");
    private static final ValueParser<String> WORDS = ValueParsers.choices("default", "save", "nosave", "now", "force");

    static final ValueParser<SignalOptions> PARSER = new ValueParser<>() {
        // Valkey's "failover" asks for a handover of the slots, which a node makes anyway.
        @Override
        public SignalOptions parse(String text, SignalOptions present) throws ConfigException {
            String ofRedis = text.replaceAll("(?i)\\b(failover|safe)\\b", "default");
            List<String> given = List.of(WORDS.parse(ofRedis, "").split(" "));
            if (!given.contains("force")
                    && List.of(text.toLowerCase(Locale.ROOT).split(" ", -1)).contains("safe")) {
                throw new ConfigException("a signal ends the node even if no other takes its slots; leave out safe,"
                        + " and ask rondo admin check before a stop");
            }
            SignalOptions options =
                    new SignalOptions(OPTIONS.stream().filter(given::contains).toList());
            if (options.saves() && options.skipsSaving()) {
                throw new ConfigException("shutdown options SAVE and NOSAVE can't be used simultaneously");
            }
            return options;
        }

        @Override
        public String format(SignalOptions value) {
            return value.words.isEmpty() ? "default" : String.join(" ", value.words);
        }

        @Override
        public boolean takesSeveralWords() {
            return true;
        }
    };

    /** Whether a single server saves a snapshot even without save points. */
    public boolean saves() {
        return words.contains("save");
    }

    public boolean skipsSaving() {
        return words.contains("nosave");
    }

    /** Whether a single server stops even if its last snapshot fails. */
    public boolean isForced() {
        return words.contains("force");
    }

    public boolean skipsHandover() {
        return words.contains("now");
    }
}
