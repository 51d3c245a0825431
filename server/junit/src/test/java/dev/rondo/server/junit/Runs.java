package dev.rondo.server.junit;

import static org.junit.platform.engine.discovery.DiscoverySelectors.selectClass;

import java.util.Arrays;
import java.util.List;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;
import org.junit.platform.launcher.listeners.SummaryGeneratingListener;
import org.junit.platform.launcher.listeners.TestExecutionSummary;

/** Runs test classes from a test. They are static nested classes, which the build does not run by itself. */
final class Runs {
    private Runs() {}

    /** Runs classes one after the other. Returns the messages of their failures. */
    static List<String> inOrder(Class<?>... classes) {
        return Arrays.stream(classes).flatMap(each -> run(false, each).stream()).toList();
    }

    /** Runs classes at the same time. Returns the messages of their failures. */
    static List<String> inParallel(Class<?>... classes) {
        return run(true, classes);
    }

    private static List<String> run(boolean isParallel, Class<?>... classes) {
        String parallel = "junit.jupiter.execution.parallel.";
        LauncherDiscoveryRequestBuilder request = LauncherDiscoveryRequestBuilder.request()
                .configurationParameter(parallel + "enabled", Boolean.toString(isParallel))
                .configurationParameter(parallel + "mode.classes.default", "concurrent")
                .configurationParameter(parallel + "config.strategy", "fixed")
                .configurationParameter(parallel + "config.fixed.parallelism", Integer.toString(classes.length));
        Arrays.stream(classes).forEach(each -> request.selectors(selectClass(each)));
        SummaryGeneratingListener listener = new SummaryGeneratingListener();
        LauncherFactory.create().execute(request.build(), listener);
        TestExecutionSummary summary = listener.getSummary();
        if (summary.getTestsFoundCount() == 0) {
            throw new IllegalArgumentException("the classes have no tests");
        }
        return summary.getFailures().stream()
                .map(failure -> String.valueOf(failure.getException().getMessage()))
                .toList();
    }
}
