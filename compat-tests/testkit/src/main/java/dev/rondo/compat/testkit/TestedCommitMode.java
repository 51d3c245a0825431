package dev.rondo.compat.testkit;

import java.util.ArrayList;
import java.util.List;

/**
 * The commit mode of the clusters that tests and benchmarks start. A mode among the directives of a cluster counts
 * first, then the system property {@code rondo.commit-mode}, then the default of the server. Stateless.
 */
final class TestedCommitMode {
    private static final String PROPERTY = "rondo.commit-mode";
    private static final String DIRECTIVE = "--commit-mode";

    private TestedCommitMode() {}

    /** Whether the property names a mode. If so, tests of a single server use a cluster of one, which has a mode. */
    static boolean isNamed() {
        return !System.getProperty(PROPERTY, "").isEmpty();
    }

    /** Returns these directives of a cluster's node, with the mode that the property names, unless they name one. */
    static String[] addTo(List<String> directives) {
        List<String> all = new ArrayList<>(directives);
        if (isNamed() && !directives.contains(DIRECTIVE)) {
            all.addAll(List.of(DIRECTIVE, System.getProperty(PROPERTY)));
        }
        return all.toArray(String[]::new);
    }
}
