package dev.rondo.server.config;

import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The value of replicaof: "host port", or an empty text for "no one". */
final class SourceAddress implements ValueParser<String> {
    private static final Pattern ADDRESS = Pattern.compile("[!-~&&[^@/]]{1,255} (\\d{1,5})");
    private static final int MAX_PORT = 65_535;

    @Override
    public String parse(String text, String present) throws ConfigException {
        if (text.isEmpty() || text.equalsIgnoreCase("no one")) {
            return "";
        }
        Matcher address = ADDRESS.matcher(text);
        if (!address.matches() || Integer.parseInt(address.group(1)) > MAX_PORT) {
            throw new ConfigException("the arguments must be a host and a port");
        }
        return text;
    }

    @Override
    public List<String> inFile(String value) {
        int blank = value.indexOf(' ');
        return blank < 0 ? List.of() : List.of(ConfigLine.quoted(value.substring(0, blank)) + value.substring(blank));
    }

    @Override
    public boolean takesSeveralWords() {
        return true;
    }
}
