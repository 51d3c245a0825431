package dev.rondo.server.backup.store;

import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

/** A file that a backup has beside its keys, if the user who took the backup could read the contents. */
public enum Supplement {
    /** The users with the hashes of their passwords, in the format of {@code aclfile}. */
    USERS("users.acl", "acl|list"),
    /** The settings of the cluster, in the format of redis.conf. */
    SETTINGS("settings.conf", "config|get");

    private final String file;
    private final String command;

    Supplement(String file, String command) {
        this.file = file;
        this.command = command;
    }

    static Optional<Supplement> ofFile(String name) {
        return Stream.of(values()).filter(each -> each.file.equals(name)).findAny();
    }

    public String file() {
        return file;
    }

    /** The command that shows the same contents, as rules of users name it. A backup needs the permission for it. */
    public String command() {
        return command;
    }

    /** The word for the contents in messages. */
    public String noun() {
        return name().toLowerCase(Locale.ROOT);
    }
}
