package dev.rondo.membership.bus;

import org.jgroups.JChannel;
import org.jgroups.protocols.MERGE3;
import org.jgroups.protocols.UNICAST4;
import org.jgroups.protocols.pbcast.GMS;
import org.jgroups.stack.Protocol;
import org.jgroups.stack.ProtocolStack;
import org.jspecify.annotations.Nullable;

/** Describes the state of the bus protocols, to diagnose a bus that does not work. */
final class BusDiagnostics {

    private BusDiagnostics() {}

    /** Returns one line for the log; any thread. */
    static String of(JChannel channel) {
        StringBuilder text = new StringBuilder();
        ProtocolStack stack = channel.getProtocolStack();
        add(text, "view", channel.getView());
        GMS gms = find(stack, GMS.class);
        if (gms != null) {
            add(text, "merge in progress", gms.getMergeId());
            add(text, "merge task, killer", gms.isMergeTaskRunning() + ", " + gms.isMergeKillerRunning());
            add(text, "view handler suspended", gms.isViewHandlerSuspended());
            add(text, "view handler", gms.dumpViewHandlerQueue());
            add(text, "previous views", gms.printPreviousViews());
        }
        MERGE3 merging = find(stack, MERGE3.class);
        if (merging != null) {
            add(text, "views heard of", merging.dumpViews());
            add(
                    text,
                    "sending views, comparing them",
                    merging.isInfoSenderRunning() + ", " + merging.isViewConsistencyCheckerRunning());
        }
        UNICAST4 unicast = find(stack, UNICAST4.class);
        if (unicast != null) {
            add(text, "windows", unicast.printConnections());
        }
        if (stack.getTransport() instanceof BusTcp transport) {
            add(text, "sockets", transport.printConnections());
            add(
                    text,
                    "threads",
                    transport.getThreadPool().getThreadPoolSizeActive() + " of "
                            + transport.getThreadPool().getMaxThreads() + ", "
                            + transport.getThreadPool().numberOfRejectedMessages() + " tasks refused");
        }
        return text.toString();
    }

    private static <P extends Protocol> @Nullable P find(ProtocolStack stack, Class<P> type) {
        return stack.findProtocol(type);
    }

    private static void add(StringBuilder text, String name, @Nullable Object value) {
        text.append(text.isEmpty() ? "" : "; ")
                .append(name)
                .append(": ")
                .append(String.valueOf(value).strip().replaceAll("\\s*\n\\s*", " | "));
    }
}
