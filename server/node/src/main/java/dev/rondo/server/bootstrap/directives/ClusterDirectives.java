package dev.rondo.server.bootstrap.directives;

import dev.rondo.server.config.Config;
import dev.rondo.server.config.ConfigException;
import dev.rondo.server.config.Directive;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the cluster-wide directives equal on all nodes. Sends changes by CONFIG SET on this node to the cluster, and
 * applies the cluster's values to this node. Thread-safe.
 */
public final class ClusterDirectives {
    private static final Logger log = LoggerFactory.getLogger(ClusterDirectives.class);

    private final Config config;
    private final Consumer<Map<String, String>> cluster;
    /** The values that the cluster and this node agree on. */
    private final Map<String, String> shared; // guarded by config

    private boolean joined; // guarded by config

    /** Passes changes on this node to {@code cluster}. */
    public ClusterDirectives(Config config, Consumer<Map<String, String>> cluster) {
        this.config = config;
        this.cluster = cluster;
        this.shared = texts(config);
        config.whenChanged(this::changed);
    }

    /** The values of the cluster-wide directives, by name. */
    public static Map<String, String> texts(Config config) {
        Map<String, String> texts = new HashMap<>();
        for (Directive<?> directive : Config.directives()) {
            if (directive.isOfCluster()) {
                texts.put(directive.name(), config.text(directive));
            }
        }
        return texts;
    }

    private void changed() {
        synchronized (config) {
            Map<String, String> changes = texts(config);
            changes.entrySet().removeAll(shared.entrySet());
            if (!changes.isEmpty()) {
                shared.putAll(changes);
                cluster.accept(changes);
            }
        }
    }

    /** Applies the cluster's values to this node. */
    public void follow(Map<String, String> values) {
        synchronized (config) {
            Map<String, String> news = new HashMap<>(values);
            news.keySet().retainAll(shared.keySet());
            news.entrySet().removeAll(shared.entrySet());
            news.forEach(this::tell);
            joined = true;
            shared.putAll(news);
            if (news.isEmpty()) {
                return;
            }
            try {
                config.follow(news);
            } catch (ConfigException e) {
                log.error("The cluster's settings do not go together; change one of them: {}", e.getMessage());
            }
        }
    }

    private void tell(String name, String text) {
        if (joined) {
            log.info("{} is now {} in the whole cluster", name, text);
        } else {
            log.warn(
                    "{} is {} in this cluster and counts here too, though this node is configured with {};"
                            + " CONFIG SET {} on any node changes it for all",
                    name,
                    text,
                    shared.get(name),
                    name);
        }
    }
}
