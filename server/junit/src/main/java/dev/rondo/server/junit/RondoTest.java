package dev.rondo.server.junit;

import dev.rondo.server.LocalCluster;
import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Inherited;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * Starts a cluster before the first test of a class, and stops it after the last one. The class and its
 * {@code @Nested} classes get the cluster as a parameter of the type {@link LocalCluster}, in constructors, tests and
 * lifecycle methods:
 *
 * <pre>{@code
 * @RondoTest(nodes = 3)
 * class VisitsTest {
 *     @Test
 *     void countsVisits(LocalCluster cluster) { ... }
 * }
 * }</pre>
 */
@Documented
@Inherited
@Target(ElementType.TYPE)
@Retention(RetentionPolicy.RUNTIME)
@ExtendWith(RondoExtension.class)
public @interface RondoTest {
    /** The number of nodes. */
    int nodes() default 3;

    /** False makes a replicated server, for clients without cluster mode. */
    boolean sharded() default true;

    /** Directives for every node, in the form of redis.conf, for instance {@code "maxmemory 100mb"}. */
    String[] directives() default {};
}
