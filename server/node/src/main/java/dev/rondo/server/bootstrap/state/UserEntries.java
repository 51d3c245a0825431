package dev.rondo.server.bootstrap.state;

import com.google.protobuf.ByteString;
import dev.rondo.server.acl.User;
import dev.rondo.server.resp.Ascii;
import dev.rondo.server.state.StateEntry;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Makes the entries of users. Their stamps decide between two changes that did not know of each other. The later one of
 * the most serious kind wins:
 *
 * <ol>
 *   <li>the user was created or deleted;
 *   <li>it was switched off;
 *   <li>it has lost a password, or {@code nopass};
 *   <li>it has lost a permission;
 *   <li>any other change.
 * </ol>
 */
final class UserEntries {
    private static final int DISABLED = 1;
    private static final int LOST_PASSWORD = 2;
    private static final int RESTRICTED = 3;

    /** When ACL LOAD has last taken a login away. This is always one of the revocations above too. */
    private static final int EXPELLED = 4;

    private static final int CHANGED = 5;

    /** "default" is never created or deleted, and no horizon may pass it. */
    private static final long ALWAYS = Long.MAX_VALUE;

    /** The stamps of a "default" that nobody has configured. It loses against a configured one. */
    private static final List<Long> OPEN_DEFAULT = List.of(ALWAYS, 0L, -1L, 0L, 0L, 0L);

    private UserEntries() {}

    /** The first entry of a user from a configuration. */
    static StateEntry initial(User user, long version) {
        return new StateEntry(List.of(user.isDefault() ? ALWAYS : 0L, 0L, 0L, 0L, 0L, version), 0, value(user));
    }

    /**
     * The entry after a change.
     *
     * @param before null if the user is created
     * @param after null if it is deleted
     * @param isReload whether the change comes from ACL LOAD
     */
    static StateEntry next(
            @Nullable StateEntry last, @Nullable User before, @Nullable User after, long version, boolean isReload) {
        long parent = last == null ? 0 : last.version();
        if (after == null) {
            return new StateEntry(List.of(version), parent, null);
        }
        if (before == null) {
            return new StateEntry(List.of(version, 0L, 0L, 0L, 0L, version), parent, value(after));
        }
        List<Long> stamps = new ArrayList<>(last == null ? OPEN_DEFAULT : last.stamps());
        if (before.isEnabled() && !after.isEnabled()) {
            stamps.set(DISABLED, version);
        }
        if (!after.keepsPasswordsOf(before)) {
            stamps.set(LOST_PASSWORD, version);
        }
        if (!after.keepsPermissionsOf(before)) {
            stamps.set(RESTRICTED, version);
        }
        if (isReload
                && !after.isDefault()
                && stamps.subList(DISABLED, RESTRICTED).contains(version)) {
            stamps.set(EXPELLED, version);
        }
        stamps.set(CHANGED, version);
        return new StateEntry(List.copyOf(stamps), parent, value(after));
    }

    private static ByteString value(User user) {
        return ByteString.copyFrom(Ascii.bytes(user.toString()));
    }

    /** Whether a node with the entry {@code known} has all revocations that have led to {@code entry}. */
    static boolean hasRevocations(@Nullable StateEntry known, StateEntry entry) {
        if (entry.isDeletion()) {
            return known != null && known.compareTo(entry) >= 0;
        }
        return entry.stamps().subList(DISABLED, CHANGED).stream().allMatch(stamp -> stamp <= 0)
                || agreeBefore(CHANGED, known, entry);
    }

    /** Whether a client that could log in by the earlier entry still could. */
    static boolean keepsLogins(@Nullable StateEntry earlier, StateEntry entry) {
        return agreeBefore(RESTRICTED, earlier, entry);
    }

    /** Whether ACL LOAD has taken a login away between two entries. As in Redis, ACL SETUSER disconnects nobody. */
    static boolean endsSessions(@Nullable StateEntry earlier, StateEntry entry) {
        return earlier != null
                && !earlier.isDeletion()
                && entry.stamps().get(EXPELLED) > earlier.stamps().get(EXPELLED);
    }

    /** Whether the user was not deleted and created again between two entries. */
    static boolean isSameUser(StateEntry earlier, StateEntry entry) {
        return agreeBefore(DISABLED, earlier, entry) || entry.parent() == 0; // two nodes have created it at once
    }

    private static boolean agreeBefore(int end, @Nullable StateEntry one, StateEntry other) {
        return one != null
                && !one.isDeletion()
                && one.stamps().subList(0, end).equals(other.stamps().subList(0, end));
    }
}
