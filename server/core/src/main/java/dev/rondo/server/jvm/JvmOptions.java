package dev.rondo.server.jvm;

import com.sun.management.HotSpotDiagnosticMXBean;
import java.lang.management.ManagementFactory;
import java.util.Optional;

/** Reads the {@code -XX} options of this JVM, including those that it has chosen itself. Thread-safe. */
public final class JvmOptions {
    private JvmOptions() {}

    /** Returns whether the option is on; false if this JVM has no such option. */
    public static boolean isOn(String name) {
        return value(name).map(Boolean::parseBoolean).orElse(false);
    }

    /** Returns nothing if this JVM has no such option. */
    public static Optional<String> value(String name) {
        try {
            return Optional.ofNullable(ManagementFactory.getPlatformMXBean(HotSpotDiagnosticMXBean.class))
                    .map(options -> options.getVMOption(name).getValue());
        } catch (IllegalArgumentException e) {
            return Optional.empty();
        }
    }
}
