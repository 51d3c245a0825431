package dev.rondo.membership.bus;

import dev.rondo.membership.ClusterVersion;
import dev.rondo.membership.Identity;
import dev.rondo.membership.Member;
import dev.rondo.membership.NodeId;
import dev.rondo.membership.proto.ControlProtos.ControlMessage;
import dev.rondo.runtime.NodeRuntime;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jgroups.Address;
import org.jgroups.JChannel;
import org.jgroups.Message;
import org.jgroups.View;
import org.jgroups.protocols.MERGE3;
import org.jgroups.stack.IpAddress;
import org.jgroups.stack.ProtocolStack;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A {@link GroupChannel} on the protocols of {@link BusStack}. */
final class JGroupsChannel implements GroupChannel {

    private static final Logger LOG = LoggerFactory.getLogger(JGroupsChannel.class);

    record JGroupsPeer(Address address, Identity identity) implements Peer {
        @Override
        public ClusterVersion supportedVersion() {
            return BusAddress.supportedVersion(address);
        }
    }

    private final String clusterName; // the channel forgets it when it cannot connect
    private final JChannel channel;
    private final BusTcp transport;
    private final SeedDiscovery discovery;
    private final BusSocketFactory sockets;
    private final ControlSender controlSender;
    private final RateLimitedWarning damaged;
    private final Receiver receiver;

    /** The members of the view. Looking a sender up is cheaper than decoding its address. */
    private volatile Map<Address, Peer> members = Map.of();

    JGroupsChannel(NodeRuntime runtime, BusConfig config, Identity self, Receiver receiver) throws IOException {
        this.clusterName = config.security().clusterName();
        this.receiver = receiver;
        this.damaged = new RateLimitedWarning(runtime, LOG, "ignored damaged bus messages");
        try {
            channel = BusStack.open(config);
        } catch (IOException e) {
            throw e;
        } catch (Exception e) {
            throw new IOException("the cluster bus cannot be set up: " + e.getMessage(), e);
        }
        transport = (BusTcp) channel.getProtocolStack().getTransport();
        controlSender = new ControlSender(channel::send, "rondo-bus-" + config.busPort());
        channel.setName(self.id().hex());
        discovery = channel.getProtocolStack().findProtocol(SeedDiscovery.class);
        boolean isSeed = discovery.getInitialHosts().contains(new IpAddress(transport.getBindAddr(), config.busPort()));
        channel.addAddressGenerator(
                () -> BusAddress.create(self, config.security().versions().newest(), isSeed));
        channel.setReceiver(new Inlet());
        sockets = new BusSocketFactory(config, discovery, transport::suspect);
        transport.setSocketFactory(sockets);
        transport.listener(this::socketClosed);
    }

    @Override
    public void connect() throws IOException {
        try {
            channel.connect(clusterName);
        } catch (SeedDiscovery.StrangersException e) {
            close();
            throw new IOException(e.getMessage(), e);
        } catch (Exception e) {
            close();
            throw new IOException("the cluster bus cannot start: " + rootMessage(e), e);
        }
    }

    @Override
    public void rejoin() throws IOException {
        try {
            channel.disconnect();
            channel.connect(clusterName);
        } catch (Exception e) {
            throw new IOException("the cluster bus cannot be joined anew: " + rootMessage(e), e);
        }
    }

    private static String rootMessage(Throwable e) {
        Throwable root = e;
        while (root.getCause() != null) {
            root = root.getCause();
        }
        return String.valueOf(root.getMessage());
    }

    private final class Inlet implements org.jgroups.Receiver {
        @Override
        public void viewAccepted(View view) {
            Map<Address, Peer> inView = new LinkedHashMap<>();
            for (Address address : view.getMembers()) {
                Peer peer = decode(address);
                if (peer != null) {
                    inView.put(address, peer);
                }
            }
            members = inView;
            receiver.viewChanged(view.getViewId().getId(), List.copyOf(inView.values()), discovery.awaited(view));
        }

        @Override
        public void receive(Message message) {
            Peer member = message.getSrc() == null ? null : members.get(message.getSrc());
            Peer from = member == null ? decode(message.getSrc()) : member;
            if (from == null || !message.hasArray() || message.getLength() == 0) {
                damaged.happened("one of an unknown form from " + message.getSrc());
                return;
            }
            try {
                receiver.received(
                        from,
                        ControlMessage.parser()
                                .parseFrom(message.getArray(), message.getOffset(), message.getLength()));
            } catch (IOException e) {
                damaged.happened("one from node " + from.identity().id() + ", " + e.getMessage());
            }
        }
    }

    private static @Nullable Peer decode(@Nullable Address address) {
        Identity identity = BusAddress.identity(address);
        return address == null || identity == null ? null : new JGroupsPeer(address, identity);
    }

    private void socketClosed(Address member, boolean answered) {
        Identity identity = BusAddress.identity(member);
        if (identity != null) {
            receiver.socketsClosed(identity, answered);
        }
    }

    @Override
    public void post(Peer to, ControlMessage message, boolean isReliable) {
        controlSender.post(((JGroupsPeer) to).address, message, isReliable);
    }

    @Override
    public @Nullable InetSocketAddress socketAddress(Peer peer) {
        return transport.getPhysicalAddressFromCache(((JGroupsPeer) peer).address) instanceof IpAddress ip
                ? new InetSocketAddress(ip.getIpAddress(), ip.getPort())
                : null;
    }

    @Override
    public void breakLink(Member other, LinkCut cut) throws UnknownHostException {
        transport.brokenLinks().cut(other, new IpAddress(other.host(), other.busPort()), cut);
    }

    @Override
    public boolean healLink(NodeId other) {
        return transport.brokenLinks().heal(other);
    }

    @Override
    public Map<Member, LinkCut> brokenLinks() {
        return transport.brokenLinks().cuts();
    }

    @Override
    public long refusedCalls() {
        return discovery.refusedCalls() + sockets.violations();
    }

    @Override
    public String state() {
        return BusDiagnostics.of(channel);
    }

    /** Stops the merging of separate views, for tests. */
    void stopMerging() {
        channel.getProtocolStack().removeProtocol(MERGE3.class);
    }

    /** Number of open connections. Each has a queue and two threads. */
    int connections() {
        return sockets.openSockets();
    }

    @Override
    public void crash() {
        controlSender.close();
        sockets.crash();
        channel.setReceiver(null);
        ProtocolStack stack = channel.getProtocolStack();
        stack.getTransport().stop();
        stack.stopStack(clusterName); // frees threads; no message gets out any more
        stack.destroy();
    }

    @Override
    public void close() {
        controlSender.close();
        channel.close();
    }
}
