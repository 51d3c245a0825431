package dev.rondo.server.consensus.transaction;

import java.util.List;

/** The commands that make the changes of a transaction in one slot. */
record SlotEffects(Reservation reservation, List<byte[][]> commands) {
    long sizeBytes() {
        long bytes = 0;
        for (byte[][] command : commands) {
            for (byte[] argument : command) {
                bytes += argument.length;
            }
        }
        return bytes;
    }
}
