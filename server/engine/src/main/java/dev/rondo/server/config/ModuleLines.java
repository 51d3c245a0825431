package dev.rondo.server.config;

import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The lines about modules in files of Redis and Valkey. Their packages load search and time series for everybody, so
 * these modules must not stop the start. Pure functions.
 */
final class ModuleLines {
    private static final String LOAD = "loadmodule";
    private static final Pattern NAME = Pattern.compile("(?i)loadmodule|(search-|ts-|(search|json|bf|lua)\\.).+");
    private static final Pattern BUNDLED = Pattern.compile("(.*/)?(?<file>(lib)?(redis|redi|re|valkey[-_]?)?"
            + "((?<builtIn>json|bloom|lua)|search|timeseries)\\.(so|dylib))(?<arguments> .*)?");

    private ModuleLines() {}

    /** Whether a line with this name loads or configures a module. */
    static boolean includes(String name) {
        return NAME.matcher(name).matches();
    }

    /** What has no effect in such a line, for the log. */
    static List<String> ignoredParts(String name, String value) throws ConfigException {
        if (!name.equalsIgnoreCase(LOAD)) {
            return List.of(name);
        }
        Matcher module = BUNDLED.matcher(value);
        if (!module.matches()) {
            throw new ConfigException("Rondo has JSON and the filters built in, and loads no modules; leave it out");
        }
        String line = LOAD + " " + module.group("file");
        if (module.group("builtIn") == null) {
            return List.of(line);
        }
        return module.group("arguments") == null ? List.of() : List.of("the arguments of " + line);
    }
}
