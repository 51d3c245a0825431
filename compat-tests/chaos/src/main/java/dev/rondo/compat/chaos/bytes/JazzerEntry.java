package dev.rondo.compat.chaos.bytes;

import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Entry point for Jazzer, which finds these methods by name. The argument is the name of a target. */
public final class JazzerEntry {
    private static @Nullable ByteTarget target;

    private JazzerEntry() {}

    public static void fuzzerInitialize(String[] arguments) {
        target = new ByteTargets()
                .all().stream()
                        .filter(each -> each.name().equals(arguments[0]))
                        .findFirst()
                        .orElseThrow();
    }

    public static void fuzzerTestOneInput(byte[] input) {
        Objects.requireNonNull(target).take(input);
    }
}
