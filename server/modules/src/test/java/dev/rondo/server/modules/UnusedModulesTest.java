package dev.rondo.server.modules;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.server.command.TypeDefinition;
import dev.rondo.server.datatype.DataTypes;
import java.io.File;
import java.net.URL;
import java.net.URLClassLoader;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class UnusedModulesTest {
    private static final List<String> LIBRARIES = List.of("com.fasterxml.", "com.google.re2j.");

    @Test
    void theStartOfANodeLoadsNoLibraryOfAModule() throws Exception {
        List<URL> path = new ArrayList<>();
        for (String entry : System.getProperty("java.class.path").split(File.pathSeparator)) {
            path.add(new File(entry).toURI().toURL());
        }
        List<String> loaded = new ArrayList<>();
        try (URLClassLoader loader =
                new URLClassLoader(path.toArray(URL[]::new), ClassLoader.getPlatformClassLoader()) {
                    @Override
                    protected Class<?> findClass(String name) throws ClassNotFoundException {
                        loaded.add(name);
                        return super.findClass(name);
                    }
                }) {
            loader.loadClass(Start.class.getName()).getMethod("run").invoke(null);
        }
        assertTrue(loaded.contains(Modules.class.getName()));
        assertEquals(
                List.of(),
                loaded.stream()
                        .filter(name -> LIBRARIES.stream().anyMatch(name::startsWith))
                        .toList());
    }

    public static final class Start {
        private Start() {}

        public static DataTypes run() {
            Modules.DEFINITIONS.forEach(TypeDefinition::commands);
            return new DataTypes(Modules.DEFINITIONS);
        }
    }
}
