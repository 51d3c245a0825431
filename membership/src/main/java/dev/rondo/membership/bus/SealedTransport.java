package dev.rondo.membership.bus;

import dev.rondo.membership.bus.data.DataConnection;
import dev.rondo.membership.bus.data.DataLinks;
import dev.rondo.membership.bus.data.MessageArrays;
import java.io.DataInput;
import java.io.IOException;
import java.util.Collection;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.jgroups.Address;
import org.jgroups.Message;
import org.jgroups.PhysicalAddress;
import org.jgroups.protocols.BasicTCP;
import org.jgroups.stack.IpAddress;
import org.jgroups.util.MessageBatch;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The transport of the bus. Its connections are sealed (see {@link SealedServer}), and links to single nodes can be
 * broken on purpose (see {@link BrokenLinks}). JGroups gets no byte from a node that has not proven that it knows the
 * cluster's secret. Public because JGroups creates it by reflection; not for other use.
 */
public final class SealedTransport extends BasicTCP {

    private static final Logger LOG = LoggerFactory.getLogger(SealedTransport.class);

    private final BrokenLinks broken = new BrokenLinks();
    private final MessageArrays arrays = new MessageArrays();
    private final RareWarning unreadable = new RareWarning(LOG, "bus messages dropped that no protocol here sends");
    private @Nullable BusKey key;
    private int silenceMs;
    private @Nullable DataLinks dataLinks;
    private volatile @Nullable Future<?> dataWatch;
    private volatile DataSocket.@Nullable Home home;
    private volatile @Nullable SealedServer server;

    /** Called by JGroups. */
    public SealedTransport() {
        setThreadFactory(new RestartingThreads());
    }

    /** Sets the key that the nodes of the cluster share. */
    void key(BusKey shared) {
        key = shared;
    }

    /** Sets how long a connection may be silent before it is replaced. Heartbeats must come more often. */
    void replaceConnectionsAfter(int ms) {
        silenceMs = ms;
    }

    /** Sets who takes the data connections that other nodes make. Must be called before the start. */
    void passDataConnectionsTo(DataLinks links) {
        dataLinks = links;
    }

    /** Creates a data connection to a node, which is not connected yet. */
    DataConnection dataConnectionTo(@Nullable Address node) throws IOException {
        DataSocket.Home from = home;
        if (from != null && node != null && getPhysicalAddressFromCache(node) instanceof IpAddress address) {
            return DataSocket.to(address, from);
        }
        throw new IOException("the address is unknown");
    }

    BrokenLinks brokenLinks() {
        return broken;
    }

    /** Whether there is a connection to this bus address, which requires a process that listens there. */
    boolean isConnectedTo(PhysicalAddress address) {
        SealedServer running = server;
        return running != null && running.connectionEstablishedTo(address);
    }

    /** Number of connections and messages that were refused because they did not follow the protocol of the bus. */
    long refused() {
        SealedServer running = server;
        return unreadable.count() + (running == null ? 0 : running.distrusted());
    }

    // ---- lifecycle -------------------------------------------------------------------------------------------------

    @Override
    public void start() throws Exception {
        if (key == null) {
            throw new IllegalStateException("the bus has no key");
        }
        SeedDiscovery discovery = getProtocolStack().findProtocol(SeedDiscovery.class);
        SealedServer made =
                new SealedServer(key, discovery, getThreadFactory(), getSocketFactory(), timer, bind_addr, bind_port);
        made.receiver(this)
                .socketConnectionTimeout(sock_conn_timeout)
                .tcpNodelay(tcp_nodelay)
                .addConnectionListener(this);
        made.closeStalledAfter(silenceMs);
        DataSocket.Home here = new DataSocket.Home(key, made.address(), broken, unreadable);
        DataLinks links = dataLinks;
        if (links != null) {
            made.passDataConnectionsTo((opening, caller, socket, seals) ->
                    links.accept(DataSocket.from(caller, here, socket, seals), opening));
        }
        home = here;
        server = made;
        super.start();
    }

    @Override
    public void stop() {
        stopServer();
        super.stop();
    }

    @Override
    protected void handleConnect() throws Exception {
        SealedServer made = server;
        if (made != null) {
            made.start();
        }
        DataLinks links = dataLinks;
        if (links != null) { // at each connect, because JGroups drops all tasks at a disconnect
            dataWatch = timer.scheduleWithFixedDelay(
                    links::look, DataLinks.LOOK_MS, DataLinks.LOOK_MS, TimeUnit.MILLISECONDS, false);
        }
        connected = true;
        super.handleConnect();
    }

    @Override
    protected void handleDisconnect() {
        super.handleDisconnect();
        connected = false;
        stopServer();
    }

    private void stopServer() {
        Future<?> watch = dataWatch;
        if (watch != null) {
            watch.cancel(false);
        }
        SealedServer running = server;
        if (running != null) {
            running.stop();
        }
    }

    @Override
    protected @Nullable PhysicalAddress getPhysicalAddress() {
        SealedServer running = server;
        return running == null ? null : running.address();
    }

    @Override
    public String printConnections() {
        SealedServer running = server;
        return running == null ? "" : running.printConnections();
    }

    /** Whether the thread that reads all sockets is running. */
    boolean isReading() {
        SealedServer running = server;
        return running != null && running.acceptorRunning();
    }

    @Override
    public BasicTCP clearConnections(boolean graceful) {
        SealedServer running = server;
        if (running != null) {
            running.clearConnections(graceful);
        }
        return this;
    }

    @Override
    public void retainAll(Collection<Address> members) {
        SealedServer running = server;
        if (running != null) {
            running.retainAll(members, is_member);
        }
    }

    // ---- bytes -----------------------------------------------------------------------------------------------------

    /** Drops what cannot be sent, as any network does. The protocols above send it again. */
    @Override
    public void send(Address receiver, byte[] data, int offset, int length) {
        SealedServer running = server;
        if (running == null || broken.dropsTo(receiver)) {
            return;
        }
        try {
            running.send(receiver, data, offset, length);
        } catch (Exception e) {
            LOG.trace("could not send to {}", receiver, e);
        }
    }

    @Override
    public void receive(Address sender, byte[] data, int offset, int length) {
        if (!broken.dropsFrom(sender)) {
            super.receive(sender, data, offset, length);
        }
    }

    @Override
    protected void handleSingleMessage(DataInput in, boolean multicast) {
        try {
            Message message = MessageForms.message(in, () -> new BorrowingMessage(arrays));
            if (multicast || !unicastDestMismatch(message.getDest())) {
                if (Delivery.isExpress(message)) {
                    passMessageUp(message, true, multicast, true);
                } else {
                    msg_processing_policy.process(message, message.isFlagSet(Message.Flag.OOB));
                }
                msg_stats.received(message);
            }
        } catch (Exception e) {
            unreadable.happened(String.valueOf(e));
        }
    }

    @Override
    protected void handleMessageBatch(DataInput in, boolean multicast) {
        MessageBatch[] batches;
        try {
            batches = MessageForms.batches(in, multicast);
        } catch (Exception e) {
            unreadable.happened(String.valueOf(e));
            return;
        }
        MessageBatch ordered = batches[0];
        MessageBatch outOfBand = batches[1];
        if (outOfBand != null) {
            msg_stats.received(outOfBand); // first, because protocols remove messages from batches
        }
        if (ordered != null) {
            msg_stats.received(ordered);
        }
        processBatch(outOfBand, true);
        processBatch(ordered, false);
    }
}
