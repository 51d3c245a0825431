package dev.rondo.server.junit;

import dev.rondo.server.LocalCluster;
import java.util.Arrays;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ExtensionContext.Namespace;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolver;
import org.junit.platform.commons.support.AnnotationSupport;

/**
 * Keeps one cluster for each class with {@link RondoTest}, in JUnit's store of that class. Nested classes share it. For
 * tests of Spring, it asks {@link SpringTests}. Other tests never load that class, so they need no Spring.
 */
final class RondoExtension implements BeforeAllCallback, AfterAllCallback, ParameterResolver {
    private static final Namespace NAMESPACE = Namespace.create(RondoExtension.class);
    private static final String SPRING_EXTENSION = "org.springframework.test.context.junit.jupiter.SpringExtension";

    /** An annotated class and its nested classes, as far as they have ended. */
    private static final class EndedClasses {
        final Queue<Class<?>> withSpring = new ConcurrentLinkedQueue<>();
    }

    /** Called by JUnit. */
    RondoExtension() {}

    @Override
    public void beforeAll(ExtensionContext context) {
        if (!usesSpring(context)) {
            ownCluster(context);
        }
    }

    @Override
    public boolean supportsParameter(ParameterContext parameter, ExtensionContext context) {
        return parameter.getParameter().getType() == LocalCluster.class
                && !(usesSpring(context) && SpringTests.resolves(parameter, context));
    }

    @Override
    public Object resolveParameter(ParameterContext parameter, ExtensionContext context) {
        return usesSpring(context) ? SpringTests.cluster(context) : ownCluster(context);
    }

    /**
     * Stops the cluster of this class, if it has one of its own. Spring's contexts are checked when the annotated class
     * ends. Each of its nested classes may share its context, or have another one.
     */
    @Override
    public void afterAll(ExtensionContext context) {
        ExtensionContext owner = owner(context);
        Queue<Class<?>> endedWithSpring = owner.getStore(NAMESPACE)
                .getOrComputeIfAbsent(owner.getUniqueId(), id -> new EndedClasses(), EndedClasses.class)
                .withSpring;
        if (usesSpring(context)) {
            endedWithSpring.add(context.getRequiredTestClass());
        }
        if (isOfAnnotatedClass(context)) {
            LocalCluster own = context.getStore(NAMESPACE).remove(context.getRequiredTestClass(), LocalCluster.class);
            if (own != null) {
                own.close();
            }
            for (Class<?> each : endedWithSpring) {
                SpringTests.discardIfChanged(each);
            }
        }
    }

    private static boolean usesSpring(ExtensionContext context) {
        return AnnotationSupport.findRepeatableAnnotations(context.getTestClass(), ExtendWith.class).stream()
                        .flatMap(annotation -> Arrays.stream(annotation.value()))
                        .anyMatch(extension -> extension.getName().equals(SPRING_EXTENSION))
                || context.getParent().filter(RondoExtension::usesSpring).isPresent();
    }

    /**
     * The cluster of the innermost class with the annotation. Starts it if necessary: JUnit may create the instance of
     * a test class before it calls {@link #beforeAll}.
     */
    private static LocalCluster ownCluster(ExtensionContext context) {
        ExtensionContext owner = owner(context);
        return owner.getStore(NAMESPACE)
                .getOrComputeIfAbsent(owner.getRequiredTestClass(), RondoExtension::start, LocalCluster.class);
    }

    private static ExtensionContext owner(ExtensionContext context) {
        ExtensionContext owner = context;
        while (!isOfAnnotatedClass(owner)) { // not getEnclosingClass: a nested class can come from a superclass
            owner = owner.getParent().orElseThrow();
        }
        return owner;
    }

    private static boolean isOfAnnotatedClass(ExtensionContext context) {
        return context.getTestMethod().isEmpty()
                && AnnotationSupport.isAnnotated(context.getTestClass(), RondoTest.class);
    }

    private static LocalCluster start(Class<?> owner) {
        return ClusterSpec.of(
                        AnnotationSupport.findAnnotation(owner, RondoTest.class).orElseThrow())
                .start();
    }
}
