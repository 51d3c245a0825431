package dev.rondo.server.dispatch;

import dev.rondo.server.command.Call;
import dev.rondo.server.keyspace.Databases;
import dev.rondo.server.keyspace.Entry;
import dev.rondo.server.keyspace.Expirer;
import dev.rondo.server.keyspace.Slot;
import dev.rondo.server.resp.ReplyWriter;
import java.util.List;

/**
 * Removes the keys and hash fields that the {@link Expirer} found. The removal works as in a command that finds them
 * expired: it notifies clients that watch the key, and it is committed. Confined to the expirer's thread.
 */
public final class ExpiredKeys implements Expirer.Removal {
    private final Node node;
    private final Databases databases;
    private final Call call;
    private final ReplyWriter noReply = new ReplyWriter(0);

    public ExpiredKeys(Node node) {
        this.node = node;
        databases = node.databases();
        call = node.newCall();
    }

    @Override
    public boolean isAllowed() {
        return node.mayRemoveKeys();
    }

    @Override
    public void remove(Slot slot, List<Entry> expired, long nowMs) {
        call.begin(null, databases.get(slot.database()), noReply, nowMs);
        call.locked(slot, slot);
        call.commitAfter(() -> {
            expired.forEach(entry -> call.maintenance().removeAny(slot, entry));
            return slot;
        });
    }
}
