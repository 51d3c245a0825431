package dev.rondo.membership;

/**
 * Says which formats the nodes of a cluster may send and write. A new cluster has the newest version that its founders
 * support. After that, only the operator raises it, and it never falls. So older releases can return until then.
 *
 * <p>Nodes learn of a new version at slightly different times. So a node always reads all formats that it knows.
 */
public record ClusterVersion(int number) implements Comparable<ClusterVersion> {
    /** The only version that this release speaks. It refuses older nodes, and migrates their data folders. */
    public static final ClusterVersion CURRENT = new ClusterVersion(4);

    /** Whether this version includes the formats that came with the other one. */
    public boolean allows(ClusterVersion other) {
        return number >= other.number;
    }

    @Override
    public int compareTo(ClusterVersion other) {
        return Integer.compare(number, other.number);
    }

    @Override
    public String toString() {
        return Integer.toString(number);
    }
}
