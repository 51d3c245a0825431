package dev.rondo.server.dispatch;

import dev.rondo.server.client.Client;
import dev.rondo.server.command.CommandSpec;
import dev.rondo.server.resp.ReplyWriter;

/** Lets another node answer a request. The {@link Dispatcher} asks after it has checked login and permission. */
@FunctionalInterface
public interface RequestInterceptor {
    RequestInterceptor NONE = (client, spec, arguments, reply) -> false;

    /** Returns true if it has answered or suspended the request. */
    boolean intercepts(Client client, CommandSpec spec, byte[][] arguments, ReplyWriter reply);
}
