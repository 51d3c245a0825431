package dev.rondo.raft.wal;

import java.io.IOException;

/**
 * A WAL has damage that no crash explains, so it may lack votes and entries that the member has promised to keep. The
 * member must not take part any more. The message names the place, and says what to do.
 */
public final class CorruptWalException extends IOException {
    private static final long serialVersionUID = 1L;

    private final String reason;

    CorruptWalException(WalFolder folder, String reason) {
        super(reason + ". So this node may lack Raft data that it has promised to keep. Delete the content of " + folder
                + ", and it can join the groups again as a new member");
        this.reason = reason;
    }

    String reason() {
        return reason;
    }
}
