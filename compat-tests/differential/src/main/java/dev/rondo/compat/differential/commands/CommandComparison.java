package dev.rondo.compat.differential.commands;

import static java.util.Objects.requireNonNull;

import dev.rondo.compat.differential.Model;
import dev.rondo.compat.testkit.resp.Reply;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Compares the command tables of two servers. Finds the commands that the candidate lacks, and differences in the
 * descriptions of the others (arity, flags, key positions, ACL categories, tips).
 */
public final class CommandComparison {
    private static final List<String> FIELDS =
            List.of("name", "arity", "flags", "first key", "last key", "step", "categories", "tips", "key specs");

    /**
     * A full node accepts subscriptions, because the gateway must be able to renew those of its clients. Users belong
     * to the whole cluster, so clients need not change them at every node.
     */
    private static final Map<String, String> OF_REDIS =
            Map.of("flags", "psubscribe ssubscribe subscribe", "tips", "acl|deluser acl|setuser");
    /** The commands that an older Redis describes in another way than Redis 8.8, by field. */
    private static final Map<String, String> OF_OLDER_REDIS = Map.of(
            "arity",
            "command|getkeys command|getkeysandflags zrank zrevrank",
            "flags",
            """
            blmove blpop brpop brpoplpush bzpopmax bzpopmin wait waitaof
            cluster|count-failure-reports cluster|info cluster|keyslot cluster|links cluster|myid
            cluster|myshardid cluster|nodes cluster|replicas cluster|shards cluster|slaves cluster|slots
            """,
            "categories",
            "wait waitaof",
            "tips",
            """
            acl|deluser acl|save acl|setuser client|setname config|resetstat config|rewrite latency|reset
            msetnx randomkey scan
            """,
            "key specs",
            "sinterstore");

    /** The same for Valkey 9.1. */
    private static final Map<String, String> OF_VALKEY = Map.of(
            "arity",
            "cluster|replicate script|debug",
            "flags",
            """
            exec multi select watch
            client|caching client|getname client|getredir client|id client|no-evict client|no-touch
            client|reply client|setinfo client|setname
            cluster|count-failure-reports cluster|keyslot cluster|links cluster|replicas cluster|slaves
            memory|malloc-stats memory|purge script|exists script|flush
            """,
            "tips",
            "acl|deluser acl|setuser hpttl httl",
            "key specs",
            "hgetex hsetex");

    private final Map<String, Reply> model;
    private final Map<String, Reply> candidate;
    private final MissingCommands expected;
    private final Map<String, String> known;

    /** Compares two tables from {@link CommandTables}. */
    public CommandComparison(
            Model kind, Map<String, Reply> model, Map<String, Reply> candidate, MissingCommands expected) {
        this.model = model;
        this.candidate = candidate;
        this.expected = expected;
        this.known = switch (kind) {
            case OLDER_REDIS -> OF_OLDER_REDIS;
            case REDIS -> OF_REDIS;
            case VALKEY -> OF_VALKEY;
        };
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
                expected.reason(name)
                        .ifPresent(reason -> missing.computeIfAbsent(reason, r -> new ArrayList<>())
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
            if (!expected.equals(actual) && !isKnown(name, FIELDS.get(i))) {
                differences.add(subject + ": " + actual + " instead of " + expected);
            }
        }
        return differences;
    }

    private boolean isKnown(String name, String field) {
        return List.of(known.getOrDefault(field, "").split("\\s+")).contains(name);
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
