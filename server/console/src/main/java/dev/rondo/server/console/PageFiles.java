package dev.rondo.server.console;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The files of the page, by path. They come from the resources beside this class. Immutable. */
final class PageFiles {
    /** Where the WebJar of uPlot has its files. The version is that of server/pom.xml. */
    private static final String UPLOT = "/META-INF/resources/webjars/uplot/1.6.30/dist/";

    private static final List<String> SCRIPTS = List.of(
            "console",
            "resp",
            "dom",
            "cluster",
            "overview",
            "replication",
            "storage",
            "actions",
            "replicas",
            "hot",
            "charts",
            "keys",
            "terminal");

    private static final String SCRIPT = "text/javascript; charset=utf-8";
    private static final String STYLE = "text/css; charset=utf-8";

    /** A file and its media type. */
    record File(String type, byte[] bytes) {}

    private final Map<String, File> byPath = new LinkedHashMap<>();

    /** Reads the files into memory. They have about 100 KB. */
    PageFiles() {
        add("/", "index.html", "text/html; charset=utf-8");
        add("/console.css", "console.css", STYLE);
        add("/icon.svg", "icon.svg", "image/svg+xml");
        for (String script : SCRIPTS) {
            add("/" + script + ".js", script + ".js", SCRIPT);
        }
        add("/uPlot.css", UPLOT + "uPlot.min.css", STYLE);
        add("/uPlot.js", UPLOT + "uPlot.iife.min.js", SCRIPT);
    }

    private void add(String path, String resource, String type) {
        try (InputStream input = PageFiles.class.getResourceAsStream(resource)) {
            if (input == null) {
                throw new IllegalStateException(resource + " is missing");
            }
            byPath.put(path, new File(type, input.readAllBytes()));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Nullable File find(String path) {
        return byPath.get(path);
    }
}
