package dev.rondo.compat.bench;

import dev.rondo.compat.testkit.ServerProcess;
import dev.rondo.compat.testkit.resp.Reply;
import java.util.List;

/** A primary with two replicas and an automatic failover, for {@link FailoverBench}. For one thread at a time. */
interface FailoverSetup extends AutoCloseable {
    String name();

    ServerProcess primary();

    /** The port that a client tries now, after it has lost this node. */
    int portWithout(ServerProcess lost);

    /** Cuts a node off from all others. Clients still reach it. */
    void isolate(ServerProcess node);

    /** Takes back a node that was restarted or isolated, and waits until the next failover is possible. */
    void rejoin(ServerProcess node);

    @Override
    void close();

    /** Sends a command that must succeed. */
    static void require(ServerProcess node, String... command) {
        Reply reply = node.ask(command);
        if (reply.isError()) {
            throw new IllegalStateException(node + " refuses " + List.of(command) + ": " + reply);
        }
    }
}
