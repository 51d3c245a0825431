package dev.rondo.server;

import java.util.LinkedHashMap;
import java.util.Map;

/** The reply to INFO, by section and field. */
public final class InfoSections {
    private InfoSections() {}

    public static Map<String, Map<String, String>> of(WireClient client, String... sections) {
        String[] words = new String[sections.length + 1];
        words[0] = "INFO";
        System.arraycopy(sections, 0, words, 1, sections.length);
        Map<String, Map<String, String>> result = new LinkedHashMap<>();
        Map<String, String> current = new LinkedHashMap<>();
        for (String line : ((String) client.call(words)).split("\r\n")) {
            if (line.startsWith("# ")) {
                current = new LinkedHashMap<>();
                result.put(line.substring(2), current);
            } else if (!line.isEmpty()) {
                String[] pair = line.split(":", 2);
                current.put(pair[0], pair[1]);
            }
        }
        return result;
    }
}
