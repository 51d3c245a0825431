package dev.rondo.compat.bench;

import picocli.CommandLine;

/** What the command lines of the benchmarks have in common. Stateless. */
final class Options {
    private Options() {}

    /** All whole numbers of these programs count something, so they must be 1 or more. */
    static CommandLine of(Object command) {
        return new CommandLine(command)
                .setCaseInsensitiveEnumValuesAllowed(true)
                .registerConverter(int.class, Options::positive)
                .registerConverter(Integer.class, Options::positive)
                .registerConverter(Trial.class, Options::trial);
    }

    private static Trial trial(String text) {
        try {
            return Trial.parse(text);
        } catch (IllegalArgumentException e) {
            throw new CommandLine.TypeConversionException(
                    "'" + text + "' is no load with its clients. A library sends only set and get");
        }
    }

    private static int positive(String text) {
        if (!text.matches("[1-9][0-9]{0,8}")) {
            throw new CommandLine.TypeConversionException("'" + text + "' is not a number of 1 or more");
        }
        return Integer.parseInt(text);
    }
}
