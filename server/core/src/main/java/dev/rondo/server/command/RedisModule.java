package dev.rondo.server.command;

import dev.rondo.server.resp.ReplyWriter;
import java.util.List;

/**
 * A module of Redis that Rondo has built in. Clients look for it in MODULE LIST, HELLO or INFO.
 *
 * @param version as one number: 80800 is 8.8.0
 */
public record RedisModule(String name, int version) {
    /** The modules that come with Redis have its version. */
    public static final int BUNDLED_VERSION = 80800;

    /** Writes the reply of MODULE LIST. */
    public static void reply(ReplyWriter reply, List<RedisModule> modules) {
        reply.array(modules.size());
        for (RedisModule module : modules) {
            reply.map(4);
            reply.bulk("name");
            reply.bulk(module.name);
            reply.bulk("ver");
            reply.integer(module.version);
            reply.bulk("path");
            reply.bulk("");
            reply.bulk("args");
            reply.array(0);
        }
    }
}
