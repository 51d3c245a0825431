package dev.rondo.server.scripting;

import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** The flags that a script can declare, in the order of FUNCTION LIST. */
public enum ScriptFlag {
    NO_WRITES,
    ALLOW_OOM,
    ALLOW_STALE,
    NO_CLUSTER,
    ALLOW_CROSS_SLOT_KEYS;

    private final String redisName = name().toLowerCase(Locale.ROOT).replace('_', '-');

    public String redisName() {
        return redisName;
    }

    /** Returns the flag with a name; null if there is none. */
    static @Nullable ScriptFlag of(String name) {
        for (ScriptFlag flag : values()) {
            if (flag.redisName.equals(name)) {
                return flag;
            }
        }
        return null;
    }
}
