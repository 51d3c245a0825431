package dev.rondo.server.junit;

import dev.rondo.server.LocalCluster;
import dev.rondo.server.config.StartException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ExtensionContext.Namespace;
import org.junit.jupiter.api.extension.ExtensionContext.Store;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolver;
import org.junit.platform.commons.support.AnnotationSupport;

/**
 * Keeps one cluster for each class with {@link RondoTest}, in JUnit's store of that class. Nested classes share it.
 */
final class RondoExtension implements BeforeAllCallback, AfterAllCallback, ParameterResolver {
    private static final Namespace NAMESPACE = Namespace.create(RondoExtension.class);

    /** Called by JUnit. */
    RondoExtension() {}

    @Override
    public void beforeAll(ExtensionContext context) {
        clusterOf(context);
    }

    @Override
    public boolean supportsParameter(ParameterContext parameter, ExtensionContext context) {
        return parameter.getParameter().getType() == LocalCluster.class;
    }

    @Override
    public Object resolveParameter(ParameterContext parameter, ExtensionContext context) {
        return clusterOf(context);
    }

    /**
     * The cluster of the innermost class with the annotation. Starts it if necessary: JUnit may create the instance of
     * a test class before it calls {@link #beforeAll}.
     */
    private static LocalCluster clusterOf(ExtensionContext context) {
        ExtensionContext owner = context;
        while (!isOfAnnotatedClass(owner)) { // not getEnclosingClass: a nested class can come from a superclass
            owner = owner.getParent().orElseThrow();
        }
        Store store = owner.getStore(NAMESPACE);
        return store.getOrComputeIfAbsent(owner.getRequiredTestClass(), RondoExtension::start, LocalCluster.class);
    }

    private static boolean isOfAnnotatedClass(ExtensionContext context) {
        return context.getTestMethod().isEmpty()
                && AnnotationSupport.isAnnotated(context.getTestClass(), RondoTest.class);
    }

    private static LocalCluster start(Class<?> owner) {
        RondoTest wanted =
                AnnotationSupport.findAnnotation(owner, RondoTest.class).orElseThrow();
        List<String> directives = new ArrayList<>(List.of(wanted.directives()));
        if (!wanted.sharded()) {
            directives.add("cluster-enabled no");
        }
        try {
            return LocalCluster.start(wanted.nodes(), directives.toArray(String[]::new));
        } catch (StartException e) {
            throw new IllegalStateException("The cluster of " + owner.getName() + " can't start: " + e.getMessage(), e);
        }
    }

    /** Stops the cluster of this class, if it has one of its own. */
    @Override
    public void afterAll(ExtensionContext context) {
        LocalCluster own = context.getStore(NAMESPACE).remove(context.getRequiredTestClass(), LocalCluster.class);
        if (own != null) {
            own.close();
        }
    }
}
