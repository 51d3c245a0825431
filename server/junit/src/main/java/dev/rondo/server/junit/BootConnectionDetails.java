package dev.rondo.server.junit;

import dev.rondo.server.LocalCluster;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.util.ClassUtils;

/**
 * Makes the bean that tells Spring Boot where Redis is, as {@code @ServiceConnection} does. With it, Boot ignores the
 * application's own URL, sentinels and password. Properties could not achieve that, and a test might reach a real
 * server.
 *
 * <p>Boot 3 and 4 have the same interface under different names, in artifacts that exclude each other. So the bean is a
 * proxy.
 */
final class BootConnectionDetails {
    private static final String HOST = "127.0.0.1";
    private static final String OF_BOOT_3 = "org.springframework.boot.autoconfigure.data.redis.RedisConnectionDetails";
    private static final String OF_BOOT_4 =
            "org.springframework.boot.data.redis.autoconfigure.DataRedisConnectionDetails";

    private BootConnectionDetails() {}

    /** Returns nothing if the application does not use Spring Boot's support for Redis. */
    static Optional<Object> of(LocalCluster cluster, Form form, @Nullable ClassLoader loader) {
        return Stream.of(OF_BOOT_4, OF_BOOT_3)
                .filter(name -> ClassUtils.isPresent(name, loader))
                .findFirst()
                .map(name -> details(ClassUtils.resolveClassName(name, loader), cluster, form));
    }

    private static Object details(Class<?> type, LocalCluster cluster, Form form) {
        Map<String, @Nullable Object> answers = new HashMap<>();
        answers.put("getPassword", cluster.password());
        answers.put(
                "getStandalone",
                implement(nested(type, "Standalone"), Map.of("getHost", HOST, "getPort", cluster.port())));
        if (form == Form.SHARDED) {
            List<Object> nodes = new ArrayList<>();
            cluster.nodes().forEach(each -> nodes.add(node(nested(type, "Node"), each.port())));
            answers.put("getCluster", implement(nested(type, "Cluster"), Map.of("getNodes", nodes)));
        }
        return implement(type, answers);
    }

    private static Class<?> nested(Class<?> outer, String name) {
        return ClassUtils.resolveClassName(outer.getName() + "$" + name, outer.getClassLoader());
    }

    private static Object node(Class<?> type, int port) {
        try {
            return type.getConstructor(String.class, int.class).newInstance(HOST, port);
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("@RondoTest does not know this version of Spring Boot", e);
        }
    }

    /** An object whose methods return the answers with their names. Its other methods keep their defaults. */
    @SuppressWarnings("ReferenceEquality")
    private static Object implement(Class<?> type, Map<String, ? extends @Nullable Object> answers) {
        InvocationHandler handler = (proxy, method, arguments) -> switch (method.getName()) {
            case "equals" -> proxy == arguments[0];
            case "hashCode" -> System.identityHashCode(proxy);
            case "toString" -> "Rondo's " + type.getSimpleName();
            default ->
                answers.containsKey(method.getName())
                        ? answers.get(method.getName())
                        : InvocationHandler.invokeDefault(proxy, method, arguments);
        };
        return Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler);
    }
}
