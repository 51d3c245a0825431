package dev.rondo.compat.differential;

import dev.rondo.compat.testkit.RedisServers;
import dev.rondo.compat.testkit.Reference;
import dev.rondo.compat.testkit.resp.RespConnection;

/** The kinds of servers that Rondo is compared with. The kind decides on the commands and the known differences. */
public enum Model {
    /** Redis 7, for a machine without the references. */
    OLDER_REDIS,
    REDIS,
    VALKEY;

    /** The kind that {@link RedisServers#plain} starts. */
    public static Model installed() {
        return Reference.REDIS.isInstalled() ? REDIS : OLDER_REDIS;
    }

    /** The kind of the server on this port of loopback. */
    public static Model at(int port) {
        try (RespConnection connection = RespConnection.to(port)) {
            return of(connection);
        }
    }

    static Model of(RespConnection connection) {
        String info = connection.command("INFO", "server").asText();
        if (info.contains("\nvalkey_version:")) {
            return VALKEY;
        }
        return info.contains("\nredis_version:8.8.") ? REDIS : OLDER_REDIS;
    }
}
