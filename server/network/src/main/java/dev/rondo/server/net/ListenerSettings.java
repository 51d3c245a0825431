package dev.rondo.server.net;

import java.util.List;

/**
 * The settings of a {@link Listener}.
 *
 * @param bindAddresses the local addresses to listen on
 * @param port the TCP port; 0 = any free one, or none if there is a port with TLS or a Unix socket
 * @param backlog the length of the kernel's accept queue
 * @param maxClients the maximum number of connections of each port; further ones are refused with an error
 * @param eventLoops the number of threads that serve connections
 * @param maxBulkBytes the maximum size of an argument (proto-max-bulk-len)
 * @param maxQueryBytes the maximum size of a request (client-query-buffer-limit)
 * @param keepAliveSeconds the TCP keep-alive interval; 0 switches it off
 */
public record ListenerSettings(
        List<String> bindAddresses,
        int port,
        int backlog,
        int maxClients,
        int eventLoops,
        int maxBulkBytes,
        long maxQueryBytes,
        int keepAliveSeconds) {}
