package dev.rondo.membership;

import dev.rondo.membership.proto.PlacementProtos;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The directives of a cluster that the slot tables carry, so that every coordinator plans alike. Immutable; any thread.
 *
 * <ul>
 *   <li>A new cluster takes the values that most of its first nodes are configured with.
 *   <li>A node that joins later adopts the cluster's values, or is refused; see {@link #refusal}.
 *   <li>A change on any node reaches all nodes. Of two changes the later one wins, also when two clusters merge.
 * </ul>
 *
 * @param values the values by directive name
 */
public record ClusterSettings(SortedMap<String, Value> values) {

    /** No values. */
    public static final ClusterSettings NONE = new ClusterSettings(new TreeMap<>());

    /** The directive for the number of replicas of each slot besides the primary. */
    public static final String REPLICAS = "replicas";
    /**
     * The directive that says what to do with a slot when no reachable member has its data; see {@code LostSlotPolicy}.
     */
    public static final String LOST_SLOTS = "lost-slots";
    /** The directive for the maximum number of slots that move for balance at the same time. */
    public static final String MOVING_SLOTS = "rebalance-slots";
    /** The directive for the seconds during which a node that is away keeps its places. */
    public static final String AWAY_TIMEOUT = "away-timeout";

    /** The entry for the {@link ClusterVersion}. It is no directive. */
    public static final String VERSION = "cluster-version";

    /** The directive that is {@code no} in a replicated server. The settings of a sharded cluster lack it. */
    public static final String SHARDED = "cluster-enabled";

    /** The directive for the number of databases. Only the settings of a replicated server have it. */
    public static final String DATABASES = "databases";

    private static final String COMMIT_MODE = "commit-mode";
    private static final String WITHOUT_REPLICAS = "commit-without-replicas";
    private static final String EFFECTIVE_MODE = "effective-commit-mode";
    private static final String ASYNC = "async";
    private static final String RAFT = "raft";

    /**
     * The value of one directive.
     *
     * @param version 0 for a value from a node's configuration, 1 when a cluster has adopted it, otherwise the time of
     *     the last change in milliseconds
     */
    public record Value(long version, String text) {}

    /** Copies the map. */
    public ClusterSettings {
        values = Collections.unmodifiableSortedMap(new TreeMap<>(values));
    }

    /** The values from a node's configuration. */
    public static ClusterSettings configured(Map<String, String> texts) {
        SortedMap<String, Value> values = new TreeMap<>();
        texts.forEach((name, text) -> values.put(name, new Value(0, text)));
        return new ClusterSettings(values);
    }

    /** The values of the directives, without their versions. */
    public Map<String, String> texts() {
        Map<String, String> texts = new TreeMap<>();
        values.forEach((name, value) -> texts.put(name, value.text));
        texts.remove(VERSION);
        return texts;
    }

    /** The version of the cluster. The settings of a node name none until it has joined one. */
    public ClusterVersion version() {
        return new ClusterVersion(number(VERSION, ClusterVersion.CURRENT.number()));
    }

    /** A copy with another version of the cluster. */
    public ClusterSettings withVersion(ClusterVersion version) {
        SortedMap<String, Value> next = new TreeMap<>(values);
        next.put(VERSION, new Value(version.number(), version.toString()));
        return new ClusterSettings(next);
    }

    /** The value of a directive, or {@code otherwise} when there is none. */
    public String text(String name, String otherwise) {
        Value value = values.get(name);
        return value == null ? otherwise : value.text;
    }

    /** The value of a directive as a number, or {@code otherwise} when there is none. */
    public int number(String name, int otherwise) {
        try {
            return Integer.parseInt(text(name, Integer.toString(otherwise)));
        } catch (NumberFormatException e) {
            return otherwise;
        }
    }

    /** How long a node that is away keeps its places; 0 if the cluster has no such directive. */
    public long awayTimeoutMs() {
        return number(AWAY_TIMEOUT, 0) * 1000L;
    }

    /**
     * Whether the coordinator gives the slots their owners. Otherwise Raft groups do, and its tables only name the
     * members. The cluster's settings decide this, because a node with a wrong configuration can be the coordinator.
     */
    public boolean placesSlots() {
        return !isUnsharded() && !text(COMMIT_MODE, "").equals(RAFT);
    }

    /** Whether the nodes are a replicated server. */
    private boolean isUnsharded() {
        return text(SHARDED, "").equals("no");
    }

    /** Whether the slots of the tables have the commit mode {@code replica}. */
    public boolean waitsForReplicas() {
        return !isUnsharded() && text(COMMIT_MODE, "").equals("replica");
    }

    /** Whether a write is refused unless a replica confirms it. */
    public boolean requiresConfirmation() {
        return waitsForReplicas() && text(WITHOUT_REPLICAS, "refuse").equals("refuse");
    }

    /** A copy with changes made at {@code nowMs}. Values that stay the same keep their versions. */
    public ClusterSettings changed(Map<String, String> texts, long nowMs) {
        SortedMap<String, Value> next = new TreeMap<>(values);
        texts.forEach((name, text) -> {
            Value known = values.get(name);
            if (known == null || !known.text.equals(text)) {
                next.put(name, new Value(Math.max(nowMs, known == null ? 2 : known.version + 1), text));
            }
        });
        return new ClusterSettings(next);
    }

    /** A copy with the later changes from {@code others}. If versions are equal, the value of this object wins. */
    ClusterSettings updatedBy(Collection<ClusterSettings> others) {
        SortedMap<String, Value> next = new TreeMap<>(values);
        for (ClusterSettings other : others) {
            other.values.forEach((name, value) -> next.merge(name, value, (a, b) -> b.version > a.version ? b : a));
        }
        return new ClusterSettings(next);
    }

    /**
     * A copy with the later changes of directives from the cluster's table. If versions are equal, the value of the
     * table wins.
     */
    public ClusterSettings follow(ClusterSettings table) {
        SortedMap<String, Value> next = new TreeMap<>(values);
        table.values.forEach((name, value) -> next.merge(name, value, (a, b) -> b.version >= a.version ? b : a));
        next.compute(VERSION, (name, merged) -> values.get(name)); // the table may be that of another cluster
        return new ClusterSettings(next);
    }

    /**
     * The settings of a cluster: its own values with the later changes of its members. A directive without a value in
     * the cluster gets the value that most members are configured with, or the first of several such values.
     */
    public static ClusterSettings agreed(ClusterSettings cluster, List<ClusterSettings> members) {
        SortedMap<String, Value> next = new TreeMap<>(cluster.updatedBy(members).values);
        next.replaceAll((name, value) -> value.version > 0 ? value : new Value(1, mostFrequent(name, members)));
        return new ClusterSettings(next);
    }

    private static String mostFrequent(String name, List<ClusterSettings> members) {
        List<String> texts = new ArrayList<>();
        Map<String, Integer> counts = new HashMap<>();
        for (ClusterSettings member : members) {
            Value value = member.values.get(name);
            if (value != null) {
                texts.add(value.text);
                counts.merge(value.text, 1, Integer::sum);
            }
        }
        int most = Collections.max(counts.values());
        return texts.stream()
                .filter(text -> counts.getOrDefault(text, 0) == most)
                .findFirst()
                .orElseThrow();
    }

    /**
     * Why a node with this configuration must not join a cluster with the given settings; null if it may join. A node
     * adopts the cluster's values, unless its configuration promises more to its clients.
     */
    public @Nullable String refusal(ClusterSettings cluster) {
        if (isUnsharded()) {
            return refusalOfGroup(cluster);
        }
        Value own = values.get(COMMIT_MODE);
        Value theirs = cluster.values.get(COMMIT_MODE);
        if (own != null && theirs != null && own.text.equals(RAFT) != theirs.text.equals(RAFT)) {
            return "this node is configured with commit-mode " + own.text + ", its cluster has " + theirs.text
                    + ", and commit-mode raft can't be mixed with others; start this node with commit-mode "
                    + theirs.text;
        }
        if (own == null
                || theirs == null
                || own.version > 0
                || !own.text.equals("replica")
                || own.text.equals(theirs.text)) {
            return null;
        }
        return "this node is configured with commit-mode " + own.text + ", its cluster has " + theirs.text
                + "; change the cluster first (CONFIG SET commit-mode " + own.text
                + " on any of its nodes) or start this node with commit-mode " + theirs.text;
    }

    /** These directives are fixed when a node of a replicated server starts, so it can't adopt them. */
    private @Nullable String refusalOfGroup(ClusterSettings group) {
        boolean isEffective = values.containsKey(EFFECTIVE_MODE);
        String mode = difference(COMMIT_MODE, groupMode(isEffective), group.groupMode(isEffective));
        return mode != null ? mode : difference(DATABASES, text(DATABASES, ""), group.text(DATABASES, ""));
    }

    private static @Nullable String difference(String name, String own, String theirs) {
        return theirs.isEmpty() || own.equals(theirs)
                ? null
                : "this node is configured with " + name + " " + own + ", its group has " + theirs
                        + "; to change that, stop all nodes, and start them with the new value";
    }

    /**
     * The entries for the commit mode of a replicated server's node. In cluster version 4, a node without the directive
     * says {@code async}, and a coordinator may compare only that entry. A second entry has the mode in effect. So a
     * group with the default can be restarted node by node, whichever default its release has. Raft allows the mix.
     */
    public static Map<String, String> ofGroupMode(String mode, boolean isConfigured) {
        return Map.of(COMMIT_MODE, isConfigured ? mode : ASYNC, EFFECTIVE_MODE, mode);
    }

    /** The mode that {@link #ofGroupMode} has got. */
    private String groupMode(boolean isEffective) {
        String configured = text(COMMIT_MODE, "");
        return isEffective && configured.equals(ASYNC) ? text(EFFECTIVE_MODE, ASYNC) : configured;
    }

    public List<PlacementProtos.Setting> toProto() {
        List<PlacementProtos.Setting> settings = new ArrayList<>();
        values.forEach((name, value) -> settings.add(PlacementProtos.Setting.newBuilder()
                .setName(name)
                .setVersion(value.version)
                .setText(value.text)
                .build()));
        return settings;
    }

    public static ClusterSettings fromProto(List<PlacementProtos.Setting> settings) {
        SortedMap<String, Value> values = new TreeMap<>();
        settings.forEach(each -> values.put(each.getName(), new Value(each.getVersion(), each.getText())));
        return new ClusterSettings(values);
    }
}
