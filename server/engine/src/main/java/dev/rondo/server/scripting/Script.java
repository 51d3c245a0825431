package dev.rondo.server.scripting;

import dev.rondo.lua.Prototype;
import dev.rondo.lua.SyntaxError;
import java.util.EnumSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A script for EVAL. Immutable, apart from its profile.
 *
 * @param sha1 the digest in hexadecimal digits, which identifies the script
 * @param body the whole text; callers must not change it
 * @param flags the flags in the first line; null if there is no such line. Then the rules from before Redis 7 apply.
 * @param code the compiled script
 * @param profile how the last run behaved
 */
public record Script(String sha1, byte[] body, @Nullable Set<ScriptFlag> flags, Prototype code, Profile profile) {
    public static final int SHA1_CHARS = 40;
    /** The beginning of the message for a syntax error. */
    public static final String COMPILE_ERROR = "Error compiling script (new function): ";

    private static final String NAME = "@user_script";

    /** Compiles a script. */
    static Script of(String sha1, byte[] body) throws ScriptException {
        Shebang shebang = shebang(body);
        Set<ScriptFlag> flags = shebang == null ? null : flags(shebang);
        try {
            return new Script(
                    sha1,
                    body,
                    flags,
                    Prototype.compile(body, shebang == null ? 0 : shebang.end(), NAME),
                    new Profile());
        } catch (SyntaxError e) {
            throw new ScriptException(COMPILE_ERROR + e.getMessage());
        }
    }

    private static @Nullable Shebang shebang(byte[] body) throws ScriptException {
        if (!Shebang.startsWith(body)) {
            return null;
        }
        Shebang shebang = Shebang.of(body);
        if (shebang == null) {
            throw new ScriptException("Invalid script shebang");
        }
        return shebang;
    }

    /** Returns the flags in the first line of a script; null if there is no such line. */
    public static @Nullable Set<ScriptFlag> flags(byte[] body) throws ScriptException {
        Shebang shebang = shebang(body);
        return shebang == null ? null : flags(shebang);
    }

    private static Set<ScriptFlag> flags(Shebang shebang) throws ScriptException {
        if (shebang.words().isEmpty()) {
            throw new ScriptException("Invalid engine in script shebang");
        }
        String engine = shebang.words().get(0);
        if (!engine.equals("#!lua")) {
            throw new ScriptException("Unexpected engine in script shebang: " + engine);
        }
        Set<ScriptFlag> flags = EnumSet.noneOf(ScriptFlag.class);
        for (String word : shebang.words().subList(1, shebang.words().size())) {
            if (!word.startsWith("flags=")) {
                throw new ScriptException("Unknown lua shebang option: " + word);
            }
            String list = word.substring("flags=".length());
            if (list.isEmpty()) {
                continue;
            }
            for (String name : list.split(",", -1)) {
                ScriptFlag flag = ScriptFlag.of(name);
                if (flag == null) {
                    throw new ScriptException("Unexpected flag in script shebang: " + name);
                }
                flags.add(flag);
            }
        }
        return flags;
    }

    /** Whether the script may write. */
    public boolean mayWrite() {
        return flags == null || !flags.contains(ScriptFlag.NO_WRITES);
    }

    /**
     * How the last run of a script behaved. This decides which thread starts the next run. Nobody knows in advance
     * which keys a script will use, but most scripts use the same kind of keys each time. Thread-safe.
     */
    public static final class Profile {
        private volatile boolean isLocal;
        private volatile boolean isShort;
        private volatile boolean keepsAll;

        /**
         * Records a run of the script.
         *
         * @param keptToOneSlot whether the run touched at most one slot
         * @param wasShort whether the run took little time and, in a cluster, touched only the slots of the keys that
         *     its command names
         * @param keptAll whether the run occupied all slots
         */
        public void record(boolean keptToOneSlot, boolean wasShort, boolean keptAll) {
            if (keptAll && !keepsAll) {
                keepsAll = true;
            }
            if (isLocal != keptToOneSlot) {
                isLocal = keptToOneSlot;
            }
            if (isShort != wasShort) {
                isShort = wasShort;
            }
        }

        /** Whether the script has run, and touched at most one slot. */
        public boolean isLocal() {
            return isLocal;
        }

        /** Whether the script has run, and will probably end before anybody has to wait for it. */
        public boolean isShort() {
            return isShort && !keepsAll;
        }

        /** Whether any run has occupied all slots. Two such runs at once would wait for each other. */
        public boolean keepsAll() {
            return keepsAll;
        }
    }
}
