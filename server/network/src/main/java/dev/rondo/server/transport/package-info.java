/**
 * Carries all data between nodes: replication, Raft, checkpoints and the links of gateways. Start with {@link
 * dev.rondo.server.transport.Transport}.
 *
 * <pre>
 * caller                                                  called node
 * Hello: protocol versions, cluster, key    -&gt;    &lt;-     Hello                  (HelloExchange)
 * TLS 1.3, unless there is no secret        -&gt;    &lt;-
 * ConnectRequest: both nodes, the purpose   -&gt;    &lt;-     ConnectResponse        (Connector, Acceptor)
 * messages                                  -&gt;    &lt;-     Receipts               (MessageSender, MessageReceiver)
 * </pre>
 */
@org.jspecify.annotations.NullMarked
package dev.rondo.server.transport;
