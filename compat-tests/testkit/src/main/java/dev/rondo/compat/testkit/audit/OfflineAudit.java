package dev.rondo.compat.testkit.audit;

import com.google.gson.Gson;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.io.Reader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;

/** {@code rondo audit FILE}: looks libraries up in a copy of the database of osv.dev, a zip file of advisories. */
public final class OfflineAudit {
    private static final Pattern PACKAGE_URL = Pattern.compile("pkg:maven/([^/]+)/([^@]+)@(.+)");

    private OfflineAudit() {}

    /** Takes the file, and then the libraries as {@code pkg:maven/GROUP/ARTIFACT@VERSION}. */
    public static void main(String[] args) {
        System.exit(run(Path.of(args[0]), List.of(args).subList(1, args.length), System.out));
    }

    /** Returns 0 if no library has a known vulnerability, 1 if one has, and 2 if that can't be found out. */
    static int run(Path database, List<String> libraries, PrintStream out) {
        try {
            return report(read(database), libraries, out);
        } catch (IOException | RuntimeException e) { // bad JSON, or an advisory without a required field
            out.println(database + " is no readable zip file of advisories: " + e);
            return 2;
        }
    }

    private static int report(List<Advisory> advisories, List<String> libraries, PrintStream out) {
        int found = 0;
        for (String library : libraries) {
            Matcher parts = PACKAGE_URL.matcher(library);
            if (!parts.matches()) {
                out.println(library + " is no Maven artifact");
                return 2;
            }
            for (Advisory advisory : advisories) {
                if (advisory.affects(parts.group(1) + ":" + parts.group(2), parts.group(3))) {
                    out.println(library + ": https://osv.dev/vulnerability/" + advisory.id());
                    found++;
                }
            }
        }
        out.printf(
                "%d libraries, %d advisories, %d known vulnerabilities%n", libraries.size(), advisories.size(), found);
        return found > 0 ? 1 : libraries.isEmpty() ? 2 : 0;
    }

    private static List<Advisory> read(Path database) throws IOException {
        Gson gson = new Gson();
        List<Advisory> advisories = new ArrayList<>();
        try (ZipFile zip = new ZipFile(database.toFile())) {
            for (ZipEntry entry : Collections.list(zip.entries())) {
                if (entry.getName().endsWith(".json")) {
                    try (Reader text = new InputStreamReader(zip.getInputStream(entry), StandardCharsets.UTF_8)) {
                        Advisory advisory = gson.fromJson(text, Advisory.class);
                        if (advisory != null && advisory.isAboutMaven()) {
                            advisories.add(advisory);
                        }
                    }
                }
            }
        }
        if (advisories.isEmpty()) { // a clean result would be worthless
            throw new IOException("it has none for Maven");
        }
        return advisories;
    }
}
