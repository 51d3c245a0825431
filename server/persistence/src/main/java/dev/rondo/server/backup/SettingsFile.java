package dev.rondo.server.backup;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.rondo.server.config.Config;
import dev.rondo.server.config.ConfigException;
import dev.rondo.server.config.ConfigLine;
import dev.rondo.server.config.Directive;
import dev.rondo.server.resp.Ascii;
import dev.rondo.server.resp.InlineParser;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * The settings in a backup: a line with a name and a value for each {@linkplain Directive#isOfCluster directive of the
 * cluster}. No secret is among those, and no directive of a single node, such as a path or the schedule of backups.
 */
public final class SettingsFile {
    private SettingsFile() {}

    /** The present settings. Defaults are included, because the target of a restore may have other values. */
    public static byte[] encode(Config config) {
        StringBuilder text = new StringBuilder();
        for (Directive<?> directive : Config.directives()) {
            if (directive.isOfCluster()) {
                String value = Ascii.string(config.text(directive).getBytes(UTF_8));
                text.append(directive.name() + " " + ConfigLine.quotedWord(value) + "\n");
            }
        }
        return Ascii.bytes(text.toString());
    }

    /**
     * Returns the values as CONFIG GET shows them. Backups are not signed, so this refuses all other directives.
     *
     * @throws IOException if a line is not a valid setting of a cluster in this release
     */
    public static Map<Directive<?>, String> decode(byte[] file) throws IOException {
        Config parsed = new Config();
        Map<Directive<?>, String> settings = new LinkedHashMap<>();
        for (byte[] line : Ascii.string(file).lines().map(Ascii::bytes).toList()) {
            byte[][] words = InlineParser.split(line, 0, line.length);
            if (words == null || words.length != 2) {
                throw new IOException("a line of the backup's settings is not a name and a value");
            }
            Directive<?> directive = Config.find(Ascii.string(words[0]));
            if (directive == null || !directive.isOfCluster()) {
                throw new IOException(
                        "the backup sets " + Ascii.quoted(words[0]) + ", which is no cluster setting in this release");
            }
            try {
                parsed.set(directive.name(), new String(words[1], UTF_8));
            } catch (ConfigException e) {
                throw new IOException("the backup's " + directive.name() + " is invalid: " + e.getMessage(), e);
            }
            settings.put(directive, parsed.text(directive));
        }
        return settings;
    }
}
