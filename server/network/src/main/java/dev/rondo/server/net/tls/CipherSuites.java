package dev.rondo.server.net.tls;

import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Chooses cipher suites in the way of OpenSSL's lists, such as {@code ECDHE+AESGCM:!SHA1}. A list chooses only among
 * the suites that the JVM regards as secure. Pure functions.
 *
 * @see <a href="https://docs.openssl.org/3.0/man1/openssl-ciphers/">openssl ciphers</a>
 */
final class CipherSuites {
    /** Suites of TLS 1.3 do not name how keys are exchanged, which others do with this word. */
    private static final String EXCHANGE = "_WITH_";
    /** Groups of insecure suites, which a list may exclude although they are not there. Java 24 has dropped kRSA. */
    private static final Set<String> ABSENT = Set.of(
            "KRSA",
            "ANULL",
            "ENULL",
            "NULL",
            "ADH",
            "AECDH",
            "EXP",
            "EXPORT",
            "LOW",
            "MEDIUM",
            "MD5",
            "RC2",
            "RC4",
            "DES",
            "3DES",
            "IDEA",
            "SEED",
            "CAMELLIA",
            "ARIA",
            "PSK",
            "SRP",
            "DSS",
            "ADSS");

    private CipherSuites() {}

    /** Whether the suite is one of TLS 1.3. */
    static boolean isOfTls13(String suite) {
        return !suite.contains(EXCHANGE) && suite.startsWith("TLS_") && !suite.contains("_SCSV");
    }

    /**
     * Chooses suites of TLS 1.3 by their names, which are the same everywhere.
     *
     * @param names separated by colons
     */
    static List<String> named(String names, List<String> secure) throws TlsException {
        List<String> chosen = new ArrayList<>();
        for (String name : names.split("[:, ]+", -1)) {
            if (!isOfTls13(name) || !secure.contains(name)) {
                throw new TlsException("tls-ciphersuites: there is no secure suite " + name);
            }
            chosen.add(name);
        }
        return chosen;
    }

    /** Chooses suites up to TLS 1.2 by a list in the form of OpenSSL. */
    static List<String> listed(String list, List<String> secure) throws TlsException {
        Set<String> chosen = new LinkedHashSet<>();
        for (String word : list.split("[:, ]+", -1)) {
            boolean isExcluded = word.startsWith("!") || word.startsWith("-");
            String group = isExcluded ? word.substring(1) : word;
            List<String> meant = secure.stream()
                    .filter(suite -> suite.contains(EXCHANGE))
                    .filter(isIn(group))
                    .toList();
            if (meant.isEmpty() && !(isExcluded && ABSENT.contains(group.toUpperCase(Locale.ROOT)))) {
                throw new TlsException("tls-ciphers: there is no secure suite " + group);
            }
            if (isExcluded) {
                chosen.removeAll(meant);
            } else {
                chosen.addAll(meant);
            }
        }
        if (chosen.isEmpty()) {
            throw new TlsException("tls-ciphers: " + list + " leaves no suite");
        }
        return List.copyOf(chosen);
    }

    /** A group is one name, or words that a name must have, joined with a plus. */
    private static Predicate<String> isIn(String group) {
        return suite -> {
            String name = openSslName(suite);
            if (suite.equals(group) || name.equals(group)) {
                return true;
            }
            for (String word : group.split("\\+", -1)) {
                if (!hasWord(name, word)) {
                    return false;
                }
            }
            return true;
        };
    }

    private static boolean hasWord(String name, String word) {
        return switch (word) {
            case "DEFAULT", "ALL", "HIGH" -> true;
            case "AES" -> name.contains("AES");
            case "AESGCM" -> name.contains("-GCM-");
            case "SHA1", "SHA" -> name.endsWith("-SHA");
            case "EECDH", "kECDHE", "kEECDH" -> name.startsWith("ECDHE-");
            case "kRSA" -> name.startsWith("AES");
            default -> !word.contains("-") && List.of(name.split("-", -1)).contains(word);
        };
    }

    /** For instance ECDHE-RSA-AES128-GCM-SHA256 for TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256. */
    static String openSslName(String suite) {
        return suite.replaceFirst("^TLS_(RSA_WITH_)?", "")
                .replace(EXCHANGE, "_")
                .replace("AES_", "AES")
                .replace("_CBC", "")
                .replace("POLY1305_SHA256", "POLY1305")
                .replace('_', '-');
    }
}
