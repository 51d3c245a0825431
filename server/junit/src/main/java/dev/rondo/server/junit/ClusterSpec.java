package dev.rondo.server.junit;

import dev.rondo.server.LocalCluster;
import dev.rondo.server.config.StartException;
import java.util.ArrayList;
import java.util.List;

/** What a {@link RondoTest} asks for. Annotations that mean the same give equal specs. */
record ClusterSpec(Form form, int nodes, List<String> directives) {
    private static final int USUAL_NODES = 3;

    static ClusterSpec of(RondoTest wanted) {
        boolean isSingle = wanted.form() == Form.SINGLE;
        if (isSingle && wanted.nodes() > 1) {
            throw new IllegalArgumentException("@RondoTest: a single server has one node. For " + wanted.nodes()
                    + " nodes, add form = Form.REPLICATED or form = Form.SHARDED.");
        }
        int usualNodes = isSingle ? 1 : USUAL_NODES;
        return new ClusterSpec(
                wanted.form(), wanted.nodes() == 0 ? usualNodes : wanted.nodes(), List.of(wanted.directives()));
    }

    LocalCluster start() {
        List<String> all = new ArrayList<>(
                switch (form) {
                    case SINGLE -> List.of("cluster-enabled no");
                    case REPLICATED -> List.of("cluster-enabled no", "commit-mode async");
                    case SHARDED -> List.of();
                });
        all.addAll(directives);
        try {
            return LocalCluster.start(nodes, all.toArray(String[]::new));
        } catch (StartException e) {
            throw new IllegalStateException("Rondo can't start: " + e.getMessage(), e);
        }
    }
}
