package dev.rondo.server.relay;

import dev.rondo.membership.Identity;
import dev.rondo.server.net.Connection;
import dev.rondo.server.net.Origin;
import dev.rondo.server.relay.proto.RelayProtos.ClientSocket;
import java.util.List;

/**
 * A client that reaches this node through another one.
 *
 * @param via the other node; the transport has authenticated it
 */
record RelayedClient(Identity via, ClientSocket socket) implements Origin {

    /** Describes a client of this node to another one. */
    static ClientSocket socketOf(Connection client) {
        return ClientSocket.newBuilder()
                .setRemoteAddress(client.remoteAddress())
                .setLocalAddress(client.localAddress())
                .setIsLoopback(client.isFromThisHost())
                .setUsesTls(client.usesTls())
                .addAllCertificateNames(client.certificateNames())
                .build();
    }

    @Override
    public String remoteAddress() {
        return socket.getRemoteAddress();
    }

    @Override
    public String localAddress() {
        return socket.getLocalAddress();
    }

    @Override
    public boolean isLoopback() {
        return socket.getIsLoopback();
    }

    @Override
    public boolean usesTls() {
        return socket.getUsesTls();
    }

    @Override
    public List<String> certificateNames() {
        return socket.getCertificateNamesList();
    }
}
