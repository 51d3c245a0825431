/** Small tools for threads and the JVM that know nothing of Redis. */
@NullMarked
package dev.rondo.server.jvm;

import org.jspecify.annotations.NullMarked;
