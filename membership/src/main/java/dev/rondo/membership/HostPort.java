package dev.rondo.membership;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A host name or IP address, with a port. As in Redis, an IPv6 address has brackets in the addresses of clients, and
 * none in those of nodes, such as in MOVED. Users may write both forms.
 *
 * @param host without brackets
 */
public record HostPort(String host, int port) {
    private static final int MAX_PORT = 65_535;

    /** No host ends with a single colon. So {@code ::1} is an address without a port. */
    private static final Pattern FORM =
            Pattern.compile("(?:\\[([^\\[\\]]+)]|([^\\[\\]]*(?:[^\\[\\]:]|::))):([0-9]{1,5})");

    /**
     * Reads {@code host:port} or {@code [host]:port}.
     *
     * @throws IllegalArgumentException if the text has another form
     */
    public static HostPort parse(String text) {
        Matcher parts = FORM.matcher(text);
        int port = parts.matches() ? Integer.parseInt(parts.group(3)) : 0;
        if (port < 1 || port > MAX_PORT) {
            throw new IllegalArgumentException("not an address host:port: " + text);
        }
        return new HostPort(parts.group(1) == null ? parts.group(2) : parts.group(1), port);
    }

    /** For a text that may be an address: the form in which nodes are named. */
    public static String withoutBrackets(String text) {
        return text.replace("[", "").replace("]", "");
    }

    /** The form with brackets around an IPv6 address. */
    public String withBrackets() {
        return (host.contains(":") ? "[" + host + "]" : host) + ":" + port;
    }

    /** The form without brackets. */
    @Override
    public String toString() {
        return host + ":" + port;
    }
}
