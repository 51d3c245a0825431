package dev.rondo.server.settings;

import dev.rondo.membership.bus.BusConfig;
import dev.rondo.server.config.Config;
import dev.rondo.server.config.StartException;
import dev.rondo.server.security.Users;
import java.net.InetAddress;
import java.net.UnknownHostException;
import org.jspecify.annotations.Nullable;

/**
 * Reads the cluster's secret from the configuration. If clients need a password or a certificate, but the bus would be
 * open to everybody, the node does not start.
 */
final class BusSecret {

    private BusSecret() {}

    /**
     * Returns the same bus configuration with the configured secret.
     *
     * @throws StartException if the bus would be less protected than the clients' ports, or if directives contradict
     * one
     *     another
     */
    static BusConfig of(Config config, Users users, BusConfig bus) throws StartException {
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
        boolean isOpen = secret.isEmpty() || isOptional;
        String need = users.isLoginNeeded() ? "password" : needsCertificate(config) ? "certificate" : null;
        boolean isExposed = isOpen && !config.get(Config.ALLOW_OPEN_BUS) && !isOfThisMachine(bus.bindHost());
        if (isExposed && need != null) {
            throw new StartException("clients need a " + need + ", but whoever reaches the cluster bus on "
                    + bus.bindHost() + " would get all data without one; give all nodes the same --cluster-secret, or"
                    + " say --cluster-allow-open-bus yes if you trust everybody in that network");
        }
        if (isExposed && config.get(Config.TLS_CLUSTER)) { // in Redis, this directive encrypts the bus too
            throw new StartException("tls-cluster does not encrypt the cluster bus; give all nodes the same"
                    + " --cluster-secret, or say --cluster-allow-open-bus yes");
        }
        return bus.withSecret(secret.isEmpty() ? null : secret, isOptional ? "" : nullIfEmpty(old));
    }

    /** Whether no client gets in without a certificate. */
    private static boolean needsCertificate(Config config) {
        return config.get(Config.PORT) == 0
                && config.get(Config.TLS_AUTH_CLIENTS).equals("yes");
    }

    private static @Nullable String nullIfEmpty(String text) {
        return text.isEmpty() ? null : text;
    }

    /**
     * Whether only this machine can reach the host. Also true for an unknown name: the bus can't listen on it, and
     * reports the error itself.
     */
    private static boolean isOfThisMachine(String host) {
        try {
            return InetAddress.getByName(host).isLoopbackAddress();
        } catch (UnknownHostException e) {
            return true;
        }
    }
}
