package dev.rondo.server.replication;

import dev.rondo.server.commit.Effects;
import dev.rondo.server.replication.stream.RecordReader;
import dev.rondo.server.resp.SpareRequests;

/**
 * The effects of the record that a thread applies. Commands that only borrow their arguments, such as SET, pass their
 * arrays on to later ones. Otherwise a replica would make several times as much garbage as it stores, and each garbage
 * collection visits all keys. Confined to one thread.
 */
final class ArrivingEffects {
    private static final byte[] NO_NAME = {};

    /** The commands of the record that were applied so far. */
    final Effects applied = new Effects();

    private final SpareRequests spares = new SpareRequests();
    private byte[] lastName = NO_NAME;

    /** As {@link EffectsRecord#command}. Commands with the same name in a row share the array of that name. */
    byte[][] next(RecordReader record) {
        byte[][] command = spares.take((int) record.number());
        lastName = record.bytesLike(lastName);
        command[0] = lastName;
        for (int i = 1; i < command.length; i++) {
            command[i] = record.bytesInto(command[i]);
        }
        return command;
    }

    /** Called when the journal has seen the record, and no command of it has failed. */
    void reclaim(EffectApplier applier) {
        for (int i = 0; i < applied.size(); i++) {
            if (applier.borrowsArguments(applied.command(i))) {
                spares.add(applied.command(i));
            }
        }
    }
}
