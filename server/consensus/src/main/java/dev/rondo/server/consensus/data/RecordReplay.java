package dev.rondo.server.consensus.data;

import dev.rondo.server.command.CommandStats;
import dev.rondo.server.command.CommandTable;
import dev.rondo.server.commit.CommitPath;
import dev.rondo.server.dispatch.Quarantine;
import dev.rondo.server.keyspace.Databases;
import dev.rondo.server.replay.ShadowKeyspace;
import dev.rondo.server.replication.digest.SlotDigest;
import dev.rondo.server.replication.protocol.EffectsRecord;
import dev.rondo.server.replication.stream.RecordReader;
import dev.rondo.server.scripting.ScriptCache;
import java.util.function.Supplier;

/** Gives a {@link ShadowKeyspace} each change as a record, as the replica of a replicated server gets it. */
public final class RecordReplay implements ShadowKeyspace.Replay {

    @Override
    public CommitPath into(Databases shadow, Supplier<CommandTable> commands) {
        GroupKeys keys = new WholeKeyspace(shadow, commands, new CommandStats(0), new ScriptCache());
        GroupLog log = new GroupLog(keys, commands, state -> {});
        log.loaded(0);
        WriteApplier applier = new WriteApplier(keys, commands, log, new Quarantine(shadow));
        return (effects, nowMs) -> {
            byte[] bytes = new byte[EffectsRecord.sizeOf(effects, nowMs)];
            EffectsRecord.encode(effects, nowMs, bytes, 0);
            RecordReader fields = new RecordReader(bytes, 0, bytes.length);
            WriteApplier.Damage damage = applier.apply(EffectsRecord.read(fields.slot(), fields));
            if (damage != null) {
                throw new AssertionError(damage.failure());
            }
        };
    }

    @Override
    public long hashOf(Object value) {
        return SlotDigest.hashOf(value);
    }
}
