package dev.rondo.server.bootstrap.process;

import com.sun.management.HotSpotDiagnosticMXBean;
import com.sun.management.VMOption;
import java.lang.management.ManagementFactory;
import java.util.EnumSet;
import java.util.Set;

/**
 * Keeps the JVM's memory use in proportion to the data. Without this limit, some collectors use the whole heap before
 * they collect anything. A node with little data would then take as much memory as a full one, and would be slow while
 * it uses memory for the first time. Other collectors limit their memory use themselves, and do not have this option.
 */
final class SoftHeapLimit {
    private static final String OPTION = "SoftMaxHeapSize";
    private static final Set<VMOption.Origin> CHOSEN_BY_JVM =
            EnumSet.of(VMOption.Origin.DEFAULT, VMOption.Origin.ERGONOMIC);

    private static final long MIN_BYTES = 640L << 20;
    /**
     * Heap size in relation to the data. A collection takes time for all data, so collections must become rarer as the
     * data grows.
     */
    private static final int TIMES_DATA = 3;
    /**
     * Shenandoah keeps 5 % of the whole heap for moving objects, and counts this reserve against the limit. It also
     * wants up to 15 % of the limit to be free. So this part of the heap comes on top. Otherwise a large heap would be
     * collected all the time.
     */
    private static final int PARTS_OF_HEAP = 16;

    private final HotSpotDiagnosticMXBean options;
    private final long heapBytes = Runtime.getRuntime().maxMemory();
    private final boolean isOurs;
    private long bytes; // the last wanted size that was set; 0 before the first

    SoftHeapLimit() {
        options = ManagementFactory.getPlatformMXBean(HotSpotDiagnosticMXBean.class);
        isOurs = isOurs();
    }

    /** Whether this JVM has the option, and the user has not set it. */
    private boolean isOurs() {
        try {
            VMOption option = options.getVMOption(OPTION);
            return option.isWriteable() && CHOSEN_BY_JVM.contains(option.getOrigin());
        } catch (IllegalArgumentException e) {
            return false; // not in this JVM
        }
    }

    /** The room that the node needs, without the collector's reserve. See {@link #follow}. */
    static long wantedBytes(long dataBytes, long otherBytes) {
        return TIMES_DATA * dataBytes + Math.max(MIN_BYTES, TIMES_DATA * otherBytes);
    }

    /**
     * Adjusts the limit to the size of the data. Must be called regularly.
     *
     * @param otherBytes what collections leave besides the data, such as the Raft logs
     */
    void follow(long dataBytes, long otherBytes) {
        long wanted = Math.min(heapBytes, wantedBytes(dataBytes, otherBytes));
        if (isOurs && Math.abs(wanted - bytes) > bytes / 8) {
            options.setVMOption(OPTION, Long.toString(Math.min(heapBytes, wanted + heapBytes / PARTS_OF_HEAP)));
            bytes = wanted;
        }
    }
}
