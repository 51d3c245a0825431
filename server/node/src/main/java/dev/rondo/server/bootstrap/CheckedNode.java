package dev.rondo.server.bootstrap;

import dev.rondo.server.cluster.safety.LocalNode;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** This node as the safety check sees it. The check exists before the parts that this record asks. */
record CheckedNode(ClusterNode node, Supplier<Health> health, Supplier<StopSequence> stop) implements LocalNode {

    @Override
    public @Nullable String outage() {
        return health.get().outage();
    }

    @Override
    public boolean isStopping() {
        return stop.get().isStopping();
    }

    @Override
    public @Nullable String restartRefusal() {
        return stop.get().restartRefusal();
    }

    @Override
    public void restart(boolean isForced) {
        stop.get().restart(node, isForced);
    }

    @Override
    public void leave(boolean isForced) {
        stop.get().leave(node, isForced);
    }
}
