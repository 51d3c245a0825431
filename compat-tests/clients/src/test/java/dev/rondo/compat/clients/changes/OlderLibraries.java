package dev.rondo.compat.clients.changes;

import dev.rondo.compat.testkit.RepositoryRoot;
import dev.rondo.examples.ClusterPipelines;
import java.net.MalformedURLException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;

/** Loads the uses with other versions of client libraries than those of the class path. Maven copies their jars. */
final class OlderLibraries extends URLClassLoader {
    private static final Path TARGET = RepositoryRoot.find().resolve("compat-tests/clients/target");
    private static final List<String> REPLACED = List.of(
            "redis.clients.jedis.",
            "io.lettuce.",
            "org.springframework.data.",
            "dev.rondo.examples.",
            OlderLibraries.class.getPackageName() + ".uses.");

    /** @param jars the names of files, without ".jar" */
    OlderLibraries(String... jars) {
        super(urls(jars), OlderLibraries.class.getClassLoader());
    }

    private static URL[] urls(String... jars) {
        try {
            List<URL> urls = new ArrayList<>();
            for (String jar : jars) {
                urls.add(TARGET.resolve("older/" + jar + ".jar").toUri().toURL());
            }
            urls.add(Use.class.getProtectionDomain().getCodeSource().getLocation());
            urls.add(
                    ClusterPipelines.class.getProtectionDomain().getCodeSource().getLocation());
            return urls.toArray(URL[]::new);
        } catch (MalformedURLException e) {
            throw new IllegalStateException(e);
        }
    }

    /** Creates an instance of the class that has this name here. */
    Use.Library load(Class<? extends Use.Library> uses, Object... arguments) {
        try {
            Use.Library library =
                    (Use.Library) loadClass(uses.getName()).getConstructors()[0].newInstance(arguments);
            return (action, ports, prefix) -> {
                Use use = inContext(() -> library.open(action, ports, prefix));
                return Use.of(() -> inContext(() -> run(use)), use::close);
            };
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException(e);
        }
    }

    private static Use run(Use use) throws Exception {
        use.run();
        return use;
    }

    /** Lettuce and Spring look for their own classes through the loader of the thread. */
    private Use inContext(Callable<Use> action) throws Exception {
        ClassLoader before = Thread.currentThread().getContextClassLoader();
        Thread.currentThread().setContextClassLoader(this);
        try {
            return action.call();
        } finally {
            Thread.currentThread().setContextClassLoader(before);
        }
    }

    @Override
    protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
        if (REPLACED.stream().noneMatch(name::startsWith)) {
            return super.loadClass(name, resolve);
        }
        synchronized (getClassLoadingLock(name)) {
            Class<?> loaded = findLoadedClass(name);
            return loaded == null ? findClass(name) : loaded;
        }
    }
}
