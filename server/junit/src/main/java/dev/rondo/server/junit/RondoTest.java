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
 * Starts Rondo inside the JVM of a test class. The class and its {@code @Nested} classes get it as a parameter of the
 * type {@link LocalCluster}, in constructors, tests and lifecycle methods:
 *
 * <pre>{@code
 * @RondoTest
 * class VisitsTest {
 *     @Test
 *     void countsVisits(LocalCluster rondo) { ... }
 * }
 * }</pre>
 *
 * <p>Rondo starts before the first test of the class, and stops after the last one.
 *
 * <p>In a test of Spring, such as a {@code @SpringBootTest}, Rondo belongs to the application context instead. It is a
 * bean there, and Spring Boot connects the application to it. Classes with equal annotations share both, unless one of
 * them stops or adds a node.
 */
@Documented
@Inherited
@Target(ElementType.TYPE)
@Retention(RetentionPolicy.RUNTIME)
@ExtendWith(RondoExtension.class)
public @interface RondoTest {
    /** A single server, a replicated one, or a sharded cluster. */
    Form form() default Form.SINGLE;

    /** The number of nodes. 0 means one for a single server, and three for the other forms. */
    int nodes() default 0;

    /** Directives for every node, in the form of redis.conf, for instance {@code "maxmemory 100mb"}. */
    String[] directives() default {};
}
