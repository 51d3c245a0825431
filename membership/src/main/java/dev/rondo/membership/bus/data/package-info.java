/**
 * Data connections: they carry the messages of replication from one node to another, reliably and in order, without the
 * protocols and threads of JGroups. {@link dev.rondo.membership.bus.data.DataLinks} is the entry point. The package
 * opens no sockets; the bus passes them in as {@link dev.rondo.membership.bus.data.DataConnection}s.
 *
 * <p>A <i>session</i> lasts as long as the sender has the receiver in its view. Its messages are numbered from 0. If a
 * connection breaks, the session continues on a new one:
 *
 * <pre>
 * sender                                        receiver
 * Opening: both nodes, the session         -&gt;
 *                                          &lt;-   the number of messages received; -1 for an unknown session
 * the number of the message that follows   -&gt;
 * an empty frame                           -&gt;
 *                                          &lt;-   the number of messages received
 * messages, now and then an empty frame    -&gt;
 *                                          &lt;-   the same, for each empty frame
 *                                          &lt;-   the same and an answer, if the listener gives one
 * </pre>
 *
 * <p>No message arrives twice. Messages are lost only if one node has dropped the other from its view.
 *
 * <p>The frames that go back are <i>receipts</i>. An <i>answer</i> is a short message of the receiver's listener inside
 * a receipt. Answers can be lost. The first receipt of a new connection repeats the last answer of the session.
 */
@org.jspecify.annotations.NullMarked
package dev.rondo.membership.bus.data;
