package dev.rondo.compat.testkit.audit;

import com.google.gson.annotations.SerializedName;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.apache.maven.artifact.versioning.ComparableVersion;
import org.jspecify.annotations.Nullable;

/**
 * A known vulnerability in the format of OSV, as far as it says which versions are affected. The names of the fields
 * are those of the JSON.
 *
 * @param withdrawn when it turned out to be wrong; otherwise null
 * @see <a href="https://ossf.github.io/osv-schema/#evaluation">OSV schema, "Evaluation"</a>
 */
record Advisory(
        String id, @Nullable String withdrawn, @Nullable List<Affected> affected) {
    private static final String MAVEN = "Maven";

    /** @param name GROUP:ARTIFACT for the ecosystem "Maven" */
    record Library(String ecosystem, String name) {}

    /** Some versions of one library: those that are listed, and those in the ranges. */
    record Affected(
            @SerializedName("package") @Nullable Library library,
            @Nullable List<Range> ranges,
            @Nullable List<String> versions) {
        boolean has(String version) {
            return orEmpty(versions).contains(version)
                    || orEmpty(ranges).stream().anyMatch(range -> range.has(new ComparableVersion(version)));
        }
    }

    /** @param events each has one entry, such as "introduced" or "fixed", with a version */
    record Range(String type, List<Map<String, String>> events) {
        private record Event(String kind, String version) {
            /** The version "0" comes before all others, even before "0-alpha". */
            boolean isOrigin() {
                return version.equals("0");
            }

            ComparableVersion at() {
                return new ComparableVersion(version);
            }
        }

        /** The last event that the version has passed decides. */
        boolean has(ComparableVersion version) {
            return !type.equals("GIT")
                    && events.stream()
                            .flatMap(event -> event.entrySet().stream())
                            .map(entry -> new Event(entry.getKey(), entry.getValue()))
                            .filter(event -> hasPassed(version, event))
                            .max(Comparator.comparing((Event event) -> !event.isOrigin())
                                    .thenComparing(Event::at)
                                    .thenComparingInt(Range::rank))
                            .filter(event -> event.kind.equals("introduced"))
                            .isPresent();
        }

        /** Of events with one version, a fix ends the range before, and "last_affected" the range that begins there. */
        private static int rank(Event event) {
            return List.of("fixed", "introduced", "last_affected").indexOf(event.kind);
        }

        private static boolean hasPassed(ComparableVersion version, Event event) {
            return switch (event.kind) {
                case "introduced" -> event.isOrigin() || version.compareTo(event.at()) >= 0;
                case "fixed" -> version.compareTo(event.at()) >= 0;
                case "last_affected" -> version.compareTo(event.at()) > 0;
                default -> false;
            };
        }
    }

    /** Whether a version of a Maven artifact has this vulnerability. The name is GROUP:ARTIFACT. */
    boolean affects(String name, String version) {
        Library wanted = new Library(MAVEN, name);
        return withdrawn == null
                && orEmpty(affected).stream().anyMatch(each -> wanted.equals(each.library) && each.has(version));
    }

    boolean isAboutMaven() {
        return orEmpty(affected).stream()
                .anyMatch(each -> each.library != null && MAVEN.equals(each.library.ecosystem));
    }

    private static <T> List<T> orEmpty(@Nullable List<T> list) {
        return Objects.requireNonNullElse(list, List.of());
    }
}
