package dev.rondo.server.gateway;

import dev.rondo.server.metrics.InfoText;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Makes the INFO of a plain server from that of all nodes. Sections with counters have sums. Any other section
 * describes the gateway's own node, and says so in a field such as {@code server_scope:node}. Pure functions.
 */
final class InfoAggregator {
    private static final Set<String> SUMMED =
            Set.of("Clients", "Memory", "Stats", "CPU", "Commandstats", "Errorstats", "Keysizes", "Gateway");
    /** Fields that get the largest value: maxima, ratios, durations, and numbers of things that all nodes share. */
    private static final Pattern LARGEST =
            Pattern.compile("client_recent_max_.*|.*_(perc|ratio|usec)|current_.*_time|number_of_.*");
    /** Averages, each with the field that is its weight. */
    private static final Map<String, String> WEIGHTS = Map.of("avg_ttl", "expires", "usec_per_call", "calls");

    private static final Pattern NUMBER = Pattern.compile("-?\\d+(\\.\\d+)?%?");
    private static final Pattern REPLICA = Pattern.compile("slave\\d+");
    private static final String HUMAN = "_human";

    private InfoAggregator() {}

    /** Merges the texts of all nodes. The first is that of the gateway's own node. */
    static String merge(List<String> texts) {
        List<Map<String, Map<String, String>>> nodes =
                texts.stream().map(InfoAggregator::sections).toList();
        List<String> merged = new ArrayList<>();
        for (String title : nodes.get(0).keySet()) {
            StringBuilder text = new StringBuilder("# " + title + "\r\n");
            if (title.equals("Modules")) { // all its fields have the same name
                texts.get(0)
                        .lines()
                        .filter(line -> line.startsWith("module:"))
                        .forEach(line -> text.append(line + "\r\n"));
                merged.add(text.toString());
                continue;
            }
            section(
                            title,
                            nodes.stream()
                                    .map(node -> node.getOrDefault(title, Map.of()))
                                    .toList())
                    .forEach((name, value) -> text.append(name + ":" + value + "\r\n"));
            merged.add(text.toString());
        }
        return String.join("\r\n", merged);
    }

    private static Map<String, Map<String, String>> sections(String text) {
        Map<String, Map<String, String>> sections = new LinkedHashMap<>();
        for (String section : text.split("(?md)^# ", -1)) {
            section.lines().findFirst().ifPresent(title -> sections.put(title, fields(section, "\r\n", ':')));
        }
        return sections;
    }

    private static Map<String, String> fields(String text, String separator, char assignment) {
        Map<String, String> fields = new LinkedHashMap<>();
        for (String field : text.split(separator, -1)) {
            int at = field.indexOf(assignment);
            if (at > 0) {
                fields.put(field.substring(0, at), field.substring(at + 1));
            }
        }
        return fields;
    }

    private static Map<String, String> section(String title, List<Map<String, String>> nodes) {
        if (title.equals("Cluster")) {
            return Map.of("cluster_enabled", "0");
        }
        if (title.equals("Keyspace")) { // db2 comes before db10
            Map<String, String> databases =
                    new TreeMap<>(Comparator.comparingInt(String::length).thenComparing(Comparator.naturalOrder()));
            databases.putAll(combine(nodes));
            return databases;
        }
        if (SUMMED.contains(title)) {
            Map<String, String> sums = combine(nodes);
            if (title.equals("Gateway")) {
                sums.put("gateway_nodes_summed", Integer.toString(nodes.size()));
            }
            return sums;
        }
        Map<String, String> own = new LinkedHashMap<>(nodes.get(0));
        own.replace("redis_mode", "standalone");
        own.replace("connected_slaves", "0");
        own.keySet().removeIf(REPLICA.asMatchPredicate());
        own.put(title.toLowerCase(Locale.ROOT) + "_scope", "node");
        return own;
    }

    private static Map<String, String> combine(List<Map<String, String>> nodes) {
        Map<String, String> combined = new LinkedHashMap<>();
        nodes.forEach(combined::putAll);
        combined.replaceAll((name, ofLastNode) -> combine(name, nodes));
        return combined;
    }

    private static String combine(String name, List<Map<String, String>> nodes) {
        List<String> values = nodes.stream()
                .flatMap(node -> Stream.ofNullable(node.get(name)))
                .toList();
        String weight = WEIGHTS.get(name);
        boolean hasParts = values.stream().anyMatch(value -> value.contains("="));
        if (name.endsWith(HUMAN) && !hasParts) { // a script can give an error any name
            return InfoText.human(
                    number(combine(name.replace(HUMAN, ""), nodes)).longValue());
        } else if (hasParts) {
            return combine(values.stream().map(value -> fields(value, ",", '=')).toList()).entrySet().stream()
                    .map(part -> part.getKey() + "=" + part.getValue())
                    .collect(Collectors.joining(","));
        } else if (!values.stream().allMatch(NUMBER.asMatchPredicate())) {
            return String.join(",", new LinkedHashSet<>(values));
        } else if (weight != null) {
            return average(name, weight, nodes);
        } else if (LARGEST.matcher(name).matches()) {
            return Collections.max(values, Comparator.comparing(InfoAggregator::number));
        } else if (name.equals("maxmemory") && values.contains("0")) {
            return "0"; // no limit
        }
        return values.stream()
                .map(InfoAggregator::number)
                .reduce(BigDecimal.ZERO, BigDecimal::add)
                .toPlainString();
    }

    private static String average(String name, String weight, List<Map<String, String>> nodes) {
        return nodes.stream()
                .map(node -> number(node.getOrDefault(name, "0")).multiply(number(node.getOrDefault(weight, "0"))))
                .reduce(BigDecimal.ZERO, BigDecimal::add)
                .divide(number(combine(weight, nodes)).max(BigDecimal.ONE), RoundingMode.DOWN)
                .toPlainString();
    }

    private static BigDecimal number(String value) {
        return new BigDecimal(value.replace("%", ""));
    }
}
