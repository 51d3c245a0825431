package jdk.internal.vm.annotation;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Gives the fields of a class cache lines of their own, if the JVM runs with {@code -XX:-RestrictContended} (JEP 142).
 * It marks what an event loop writes for each request. Each such object takes 256 more bytes. It covers neither
 * the fields of a superclass nor arrays: see {@code Padding} and {@code FalseSharingTest}.
 *
 * <p>Shenandoah and ZGC let the thread that uses an object move it. So the objects of a loop land between those that
 * all loops read, and each write would take these away from the other cores.
 *
 * <p>The JDK has this annotation, but hides it from a compiler that runs with {@code --release}. This declaration is
 * only for the compiler, and is not in the jar.
 */
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.TYPE)
public @interface Contended {}
