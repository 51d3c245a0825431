package dev.rondo.compat.differential.commands;

import static java.util.Objects.requireNonNull;

import dev.rondo.compat.testkit.resp.Reply;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Compares the command tables of two servers. Finds the commands that the candidate lacks, and differences in the
 * descriptions of the others (arity, flags, key positions, ACL categories, tips).
 */
public final class CommandComparison {
    private static final List<String> FIELDS =
            List.of("name", "arity", "flags", "first key", "last key", "step", "categories", "tips", "key specs");

    /** Fields that changed in Redis 7.2, which Rondo follows. The installed redis-server may be 7.0. */
    private static final Set<String> CHANGED_IN_7_2 = Set.of(
            "acl|deluser tips",
            "acl|save tips",
            "acl|setuser tips",
            "blmove flags",
            "blpop flags",
            "brpop flags",
            "brpoplpush flags",
            "bzpopmax flags",
            "bzpopmin flags",
            "client|setname tips",
            "cluster|shards flags",
            "cluster|slots flags",
            "command|getkeys arity",
            "command|getkeysandflags arity",
            "config|resetstat tips",
            "config|rewrite tips",
            "latency|reset tips",
            "msetnx tips",
            "randomkey tips",
            "scan tips",
            "wait flags",
            "zrank arity",
            "zrevrank arity");

    private final Map<String, Reply> model;
    private final Map<String, Reply> candidate;
    private final MissingCommands expected;
    private final boolean isModelOlder;

    /** Compares two tables from {@link CommandTables}. */
    public CommandComparison(Map<String, Reply> model, Map<String, Reply> candidate, MissingCommands expected) {
        this.model = model;
        this.candidate = candidate;
        this.expected = expected;
        this.isModelOlder = !model.containsKey("waitaof"); // new in 7.2
    }

    /** The names of the commands that both servers have. */
    public List<String> common() {
        return model.keySet().stream().filter(candidate::containsKey).toList();
    }

    /** The names of the commands that only the candidate has. */
    public List<String> additional() {
        return candidate.keySet().stream()
                .filter(name -> !model.containsKey(name))
                .toList();
    }

    /** The commands that are missing for a known reason, by reason. */
    public Map<String, List<String>> missing() {
        Map<String, List<String>> missing = new TreeMap<>();
        for (String name : model.keySet()) {
            if (!candidate.containsKey(name)) {
                expected.reason(name).ifPresent(reason -> missing.computeIfAbsent(reason, r -> new ArrayList<>())
                        .add(name));
            }
        }
        return missing;
    }

    /** The commands that are missing without a known reason. */
    public List<String> unaccounted() {
        return model.keySet().stream()
                .filter(name ->
                        !candidate.containsKey(name) && expected.reason(name).isEmpty())
                .toList();
    }

    /** The commands that are listed as missing but exist. */
    public List<String> outdated() {
        return expected.names().stream().filter(candidate::containsKey).toList();
    }

    /** The differences between the descriptions of commands that both servers have. */
    public List<String> differences() {
        List<String> differences = new ArrayList<>();
        for (String name : common()) {
            differences.addAll(differences(name, requireNonNull(model.get(name)), requireNonNull(candidate.get(name))));
        }
        return differences;
    }

    private List<String> differences(String name, Reply model, Reply candidate) {
        List<String> differences = new ArrayList<>();
        for (int i = 0; i < FIELDS.size(); i++) {
            Object expected = field(i, model);
            Object actual = field(i, candidate);
            String subject = name + " " + FIELDS.get(i);
            if (!expected.equals(actual) && !(isModelOlder && CHANGED_IN_7_2.contains(subject))) {
                differences.add(subject + ": " + actual + " instead of " + expected);
            }
        }
        return differences;
    }

    private static Object field(int index, Reply entry) {
        Reply field = entry.asList().get(index);
        return FIELDS.get(index).equals("tips") ? new TreeSet<>(field.asTexts()) : comparable(field);
    }

    /**
     * Converts a field so that the order of words does not matter. Key specs become maps, without their notes for
     * people.
     */
    private static Object comparable(Reply reply) {
        if (reply.items() == null) {
            return reply.asText();
        }
        List<Reply> items = reply.asList();
        if (items.isEmpty() || items.get(0).type() != Reply.Type.BULK) {
            TreeSet<String> sorted = new TreeSet<>();
            items.forEach(item -> sorted.add(comparable(item).toString()));
            return sorted;
        }
        Map<String, Object> map = new HashMap<>();
        for (int i = 0; i + 1 < items.size(); i += 2) {
            map.put(items.get(i).asText(), comparable(items.get(i + 1)));
        }
        map.remove("notes");
        return new TreeMap<>(map).toString();
    }
}
