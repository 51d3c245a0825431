package dev.rondo.server.consensus.data;

import dev.rondo.server.dispatch.Scripts;
import dev.rondo.server.keyspace.Databases;
import dev.rondo.server.keyspace.GroupRole;

/** The access to a replicated server. Slots have no roles there, and one script runs at a time. */
public record NodeAccess(Databases databases, Scripts scripts) implements ClientAccess {

    @Override
    public void stateChanged(KeysState state) {
        if (state == KeysState.REPLAYING) {
            databases.replaying(true); // first, so that no client gets in between
        }
        databases.groupRole(
                switch (state) {
                    case ABSENT, LOADING -> GroupRole.LOADING;
                    case REPLAYING, REPLICA -> GroupRole.REPLICA;
                    case PRIMARY -> GroupRole.PRIMARY;
                });
        databases.replaying(state == KeysState.REPLAYING);
    }

    @Override
    public void betweenScripts(Runnable task) throws InterruptedException {
        scripts.betweenScripts(task);
    }

    @Override
    public void aheadOfScripts(Runnable task) throws InterruptedException {
        scripts.aheadOfScripts(task);
    }
}
