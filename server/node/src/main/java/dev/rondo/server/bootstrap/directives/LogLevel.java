package dev.rondo.server.bootstrap.directives;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import org.slf4j.LoggerFactory;

/**
 * Applies the directive loglevel. SLF4J can't set a level, so this works only with Logback. A program that embeds a
 * node may lack Logback; its own configuration then decides.
 */
final class LogLevel {
    private LogLevel() {}

    static void set(String redisName) {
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
