package dev.rondo.server.transport;

import dev.rondo.membership.Identity;
import dev.rondo.server.net.Connection;
import dev.rondo.server.net.Origin;
import dev.rondo.server.transport.proto.TransportProtos.RelayHeader;
import java.util.List;

/**
 * A client that reaches this node through another one.
 *
 * @param via the other node; the transport has authenticated it
 */
public record RelayedClient(Identity via, RelayHeader header) implements Origin {

    /** Begins the header that describes a client of this node to another one. */
    public static RelayHeader.Builder headerOf(Connection client) {
        return RelayHeader.newBuilder()
                .setRemoteAddress(client.remoteAddress())
                .setLocalAddress(client.localAddress())
                .setIsLoopback(client.isFromThisHost())
                .setUsesTls(client.usesTls())
                .addAllCertificateNames(client.certificateNames());
    }

    @Override
    public String remoteAddress() {
        return header.getRemoteAddress();
    }

    @Override
    public String localAddress() {
        return header.getLocalAddress();
    }

    @Override
    public boolean isLoopback() {
        return header.getIsLoopback();
    }

    @Override
    public boolean usesTls() {
        return header.getUsesTls();
    }

    @Override
    public List<String> certificateNames() {
        return header.getCertificateNamesList();
    }
}
