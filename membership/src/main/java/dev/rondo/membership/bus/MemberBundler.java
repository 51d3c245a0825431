package dev.rondo.membership.bus;

import java.util.List;
import java.util.Set;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.jgroups.Address;
import org.jgroups.Message;
import org.jgroups.PhysicalAddress;
import org.jgroups.View;
import org.jgroups.protocols.PerDestinationBundler;
import org.jgroups.util.ByteArrayDataOutputStream;
import org.jgroups.util.TimeScheduler;
import org.jspecify.annotations.Nullable;

/**
 * Gives each node its own queue and thread, so that a node that accepts no messages holds up no other. Removes both
 * when the node has not been a member for a while.
 *
 * <p>The bundler of JGroups checks only members that have just left, and only when the view changes. This has two
 * faults:
 *
 * <ul>
 *   <li>A later message to a former member creates a queue and a thread that stay forever, for every incarnation of
 *       every node.
 *   <li>It stops the queue of a member that has returned in the meantime.
 * </ul>
 *
 * <p>Public because JGroups creates it by reflection; not for other use.
 */
public final class MemberBundler extends PerDestinationBundler {
    private static final ThreadLocal<ByteArrayDataOutputStream> DIRECT_BUFFER =
            ThreadLocal.withInitial(() -> new ByteArrayDataOutputStream(1024, true));

    private Set<Address> strangers = Set.of(); // used only by the timer task
    private @Nullable Future<?> timer;
    private volatile boolean isStopped;

    /** Called by JGroups. */
    public MemberBundler() {
        members = List.of(); // until the first view
    }

    @Override
    public void start() {
        isStopped = false;
        super.start();
        TimeScheduler scheduler = transport.getTimer();
        timer = scheduler.scheduleWithFixedDelay(
                this::forgetStrangers, remove_delay, remove_delay, TimeUnit.MILLISECONDS);
    }

    /** JGroups still passes messages afterwards. {@link #send} drops them: they would start threads that never end. */
    @Override
    public void stop() {
        Future<?> task = timer;
        if (task != null) {
            task.cancel(false);
        }
        isStopped = true;
        forgetAll();
        super.stop();
    }

    private void forgetAll() {
        removeLeftMembers(List.copyOf(dests.keySet()));
    }

    /**
     * Two kinds of messages skip the queue, which is safe because sockets never block:
     *
     * <ul>
     *   <li>Express messages, if there is a connection.
     *   <li>Messages to a host and port instead of a node. The search for other views sends them to every address that
     *       a node has ever had, so their queues and threads would never end.
     * </ul>
     */
    @Override
    public void send(Message message) throws Exception {
        if (isStopped) {
            return;
        }
        Address destination = message.getDest();
        if (destination instanceof PhysicalAddress || Delivery.isExpress(message) && isConnectedTo(destination)) {
            ByteArrayDataOutputStream buffer = DIRECT_BUFFER.get();
            buffer.position(0);
            sendSingle(destination, message, buffer);
        } else {
            super.send(message);
            if (isStopped) { // since the check above
                forgetAll();
            }
        }
    }

    private boolean isConnectedTo(Address destination) {
        PhysicalAddress address = transport.getPhysicalAddressFromCache(destination);
        return address != null && transport instanceof SealedTransport sealed && sealed.isConnectedTo(address);
    }

    @Override
    public void viewChange(View view) {
        members = view.getMembers();
    }

    /**
     * Removes destinations that were not members at the previous run either. This delay lets the last messages to a
     * leaving member be sent.
     */
    private void forgetStrangers() {
        List<Address> now = dests.keySet().stream().filter(this::isStranger).toList();
        removeLeftMembers(now.stream().filter(strangers::contains).toList());
        strangers = Set.copyOf(now);
    }

    /** Whether the destination is a former member. {@code NULL} is the destination of messages to all members. */
    private boolean isStranger(Address destination) {
        List<Address> present = members;
        return !NULL.equals(destination) && !present.contains(destination);
    }

    /** Number of destinations that have a queue. */
    int destinations() {
        return dests.size();
    }
}
