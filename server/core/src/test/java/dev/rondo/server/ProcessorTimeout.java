package dev.rondo.server;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.management.ManagementFactory;
import java.lang.reflect.Method;
import java.time.Duration;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.InvocationInterceptor;
import org.junit.jupiter.api.extension.ReflectiveInvocationContext;

/**
 * Fails a test whose own thread computes for longer. It is for tests of an algorithm's cost, with an input for which
 * the wrong algorithm takes minutes. Unlike JUnit's timeout, it does not count the time that other programs take.
 */
@Retention(RetentionPolicy.RUNTIME)
@ExtendWith(ProcessorTimeout.Meter.class)
public @interface ProcessorTimeout {
    int seconds();

    /** Measures each test, and each case of a test with parameters. */
    final class Meter implements InvocationInterceptor {
        @Override
        public void interceptTestMethod(
                Invocation<Void> test, ReflectiveInvocationContext<Method> call, ExtensionContext context)
                throws Throwable {
            ProcessorTimeout limit = call.getExecutable().getAnnotation(ProcessorTimeout.class);
            if (limit == null) {
                limit = call.getTargetClass().getAnnotation(ProcessorTimeout.class);
            }
            long startNs = ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime();
            test.proceed();
            Duration used = Duration.ofNanos(ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime() - startNs);
            assertTrue(
                    used.toSeconds() < limit.seconds(), () -> "the test has computed for " + used.toMillis() + " ms");
        }

        @Override
        public void interceptTestTemplateMethod(
                Invocation<Void> test, ReflectiveInvocationContext<Method> call, ExtensionContext context)
                throws Throwable {
            interceptTestMethod(test, call, context);
        }
    }
}
