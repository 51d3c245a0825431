package dev.rondo.compat.simulation.network;

/**
 * What is wrong with one direction of a link.
 *
 * @param maxPacketBytes larger packets are lost; -1 if all are
 * @param delayNs the most that a packet needs longer
 */
public record Impairment(int maxPacketBytes, long delayNs) {

    public static final Impairment CUT = new Impairment(-1, 0);

    /** As with a wrong MTU behind a firewall that drops ICMP. */
    public static final Impairment LOSES_LARGE_PACKETS = new Impairment(1200, 0);

    public static Impairment slow(long delayNs) {
        return new Impairment(Integer.MAX_VALUE, delayNs);
    }
}
