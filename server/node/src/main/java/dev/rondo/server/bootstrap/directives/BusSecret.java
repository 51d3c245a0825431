package dev.rondo.server.bootstrap.directives;

import dev.rondo.membership.bus.BusConfig;
import dev.rondo.membership.security.ClusterSecurity;
import dev.rondo.membership.security.UserBarrier;
import dev.rondo.server.config.Config;
import dev.rondo.server.config.StartException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.stream.Stream;

/**
 * Reads the cluster's secret from the configuration. Without a secret, the bus must be on loopback, and accepts only
 * nodes of the same system user, unless the operator trusts everybody who reaches it.
 *
 * <p>The rule does not look at users, passwords or protected-mode. These can change while the node runs, and the secret
 * can't.
 */
final class BusSecret {
    private BusSecret() {}

    /**
     * Returns the same bus configuration with the configured name and secret.
     *
     * @throws StartException if the bus would be open to other machines, or if directives contradict one another
     */
    static BusConfig of(Config config, BusConfig bus, UserBarrier users) throws StartException {
        check(config, bus);
        String name = config.get(Config.CLUSTER_NAME);
        ClusterSecurity security = config.get(Config.SECRET_OPTIONAL)
                ? ClusterSecurity.withOptionalSecret(name, config.get(Config.CLUSTER_SECRET))
                : ClusterSecurity.of(name, secrets(config));
        try {
            return bus.withSecurity(isForOneUser(config) ? users.protect(security) : security);
        } catch (IOException e) {
            throw new StartException(String.valueOf(e.getMessage()), e);
        }
    }

    /** Makes the checks of {@link #of}, without the slow derivation of keys. */
    static void check(Config config, BusConfig bus) throws StartException {
        String secret = config.get(Config.CLUSTER_SECRET);
        boolean isOptional = config.get(Config.SECRET_OPTIONAL);
        String old = config.get(Config.CLUSTER_OLD_SECRET);
        if (secret.isEmpty() && (isOptional || !old.isEmpty())) {
            throw new StartException("cluster-old-secret and cluster-secret-optional are for the time in which a"
                    + " cluster gets another secret; set that one as cluster-secret");
        }
        if (isOptional && !old.isEmpty()) {
            throw new StartException("with cluster-secret-optional yes the cluster has had no secret, so there is no"
                    + " cluster-old-secret; leave one of them out");
        }
        if (isForOneUser(config) && !isLoopback(bus.bindHost())) {
            throw new StartException("whoever reaches the cluster bus on " + bus.bindHost()
                    + " could read and change all data without a password; give all nodes the same --cluster-secret,"
                    + " or say --cluster-allow-open-bus yes if you trust everybody in that network");
        }
        if (secret.isEmpty() && config.get(Config.TLS_CLUSTER)) {
            throw new StartException("tls-cluster needs cluster-secret, because the TLS between nodes comes from the"
                    + " secret; a certificate alone does not make a node");
        }
        try {
            ClusterSecurity.validate(config.get(Config.CLUSTER_NAME), secrets(config));
        } catch (IllegalArgumentException e) {
            throw new StartException(String.valueOf(e.getMessage()), e);
        }
    }

    private static String[] secrets(Config config) {
        return Stream.of(config.get(Config.CLUSTER_SECRET), config.get(Config.CLUSTER_OLD_SECRET))
                .filter(each -> !each.isEmpty())
                .toArray(String[]::new);
    }

    private static boolean isForOneUser(Config config) {
        boolean needsNoSecret = config.get(Config.CLUSTER_SECRET).isEmpty() || config.get(Config.SECRET_OPTIONAL);
        return needsNoSecret && !config.get(Config.ALLOW_OPEN_BUS);
    }

    private static boolean isLoopback(String host) throws StartException {
        try {
            return InetAddress.getByName(host).isLoopbackAddress();
        } catch (UnknownHostException e) {
            throw new StartException("the bus address " + host + " cannot be resolved", e);
        }
    }
}
