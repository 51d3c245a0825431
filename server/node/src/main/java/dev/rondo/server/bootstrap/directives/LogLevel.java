package dev.rondo.server.bootstrap.directives;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import dev.rondo.server.config.Config;
import org.slf4j.LoggerFactory;

/**
 * Applies the directive loglevel. SLF4J can't set a level, so this works only with Logback. A program that embeds a
 * node may lack Logback; its own configuration then decides.
 */
public final class LogLevel {
    private LogLevel() {}

    /** Sets the level now, and after each change of the configuration. */
    public static void follow(Config config) {
        Runnable apply = () -> set(config.get(Config.LOG_LEVEL));
        config.whenChanged(apply);
        apply.run();
    }

    private static void set(String redisName) {
        org.slf4j.Logger logger = LoggerFactory.getLogger("dev.rondo");
        // "instanceof" would load the class.
        if (logger.getClass().getName().equals("ch.qos.logback.classic.Logger")) {
            ((Logger) logger).setLevel(level(redisName));
        }
    }

    private static Level level(String redisName) {
        return switch (redisName) {
            case "debug" -> Level.TRACE;
            case "verbose" -> Level.DEBUG;
            case "warning" -> Level.WARN;
            case "nothing" -> Level.OFF;
            default -> Level.INFO;
        };
    }
}
