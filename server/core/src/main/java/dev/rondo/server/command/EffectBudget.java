package dev.rondo.server.command;

import dev.rondo.server.commit.Effects;
import dev.rondo.server.resp.MemoryBudget;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Bounds the effects that a {@link Call} commits together. It is asked before each change, so a log never has to refuse
 * a change that was already made. Confined to the thread of its call.
 *
 * <ul>
 *   <li>A write may have one effect of about the size of its request. It must announce anything more. An assertion
 *       checks this after each command.
 *   <li>A command can announce as much as the largest request has. A script can write that much in all.
 *   <li>A transaction gets twice as much. Its requests were admitted together, and should not fail one by one.
 *   <li>{@link Maintenance} that can wait has a small share of its own.
 * </ul>
 */
final class EffectBudget {
    /** Enough for the name of an effect, its options, and numbers such as a deadline. */
    static final int WORDS_BYTES = 160;

    private static final long MAX_MAINTENANCE_BYTES = 4L << 20;
    private static final long LOG_INTERVAL_MS = 60_000;
    private static final Logger log = LoggerFactory.getLogger(EffectBudget.class);

    private final Invocation call;
    private long loggedAtMs;

    // Since the last commit:
    private long usedBytes;
    private long maintenanceBytes;

    // Of the present command:
    private long requestBytes; // 0 until first used
    private long announcedEffects;
    private long announcedBytes;
    private long ownEffects;
    private long ownBytes;

    EffectBudget(Invocation call) {
        this.call = call;
    }

    /** Called when the effects are committed or dropped. */
    void clear() {
        usedBytes = 0;
        maintenanceBytes = 0;
        ownEffects = 0;
        ownBytes = 0;
    }

    void beginCommand() {
        requestBytes = 0;
        announcedEffects = 0;
        announcedBytes = 0;
        ownEffects = 0;
        ownBytes = 0;
    }

    /** Rejects the command unless its request fits, and so much more. */
    void require(long effects, long bytes) {
        announcedEffects += effects;
        announcedBytes += bytes;
        requestBytes = requestBytes == 0 ? Effects.sizeBytes(call.arguments()) : requestBytes;
        long mostBytes = call.databases().maxRequestBytes();
        long totalBytes = usedBytes + announcedBytes + requestBytes;
        if (announcedBytes > mostBytes) {
            throw refusal("a command can write up to " + mostBytes + " bytes to the log. Nothing was changed.");
        } else if (call.isInScript() && totalBytes > mostBytes) {
            throw refusal("a script can write up to " + mostBytes + " bytes to the log. Its earlier writes stay.");
        } else if (totalBytes / 2 > mostBytes) {
            throw refusal("a transaction can write up to " + 2 * mostBytes
                    + " bytes to the log. This command has changed nothing.");
        }
        // The gates have admitted the requests, alone or as a transaction. Those of a script have passed none.
        long uncheckedBytes = call.isInScript() ? totalBytes : announcedBytes == 0 ? 0 : usedBytes + announcedBytes;
        if (uncheckedBytes > MemoryBudget.UNRESERVED_BYTES
                && !call.mustObey()
                && !call.databases().memory().policy().mayCommit(totalBytes)) {
            call.stats().oversizedWrites++;
            throw new CommandException(Errors.OUT_OF_MEMORY);
        }
    }

    private CommandException refusal(String reason) {
        call.stats().oversizedWrites++;
        if (Math.abs(call.nowMs() - loggedAtMs) >= LOG_INTERVAL_MS) {
            loggedAtMs = call.nowMs();
            log.warn("The command {} was refused: {}", call.spec().fullName(), reason);
        }
        return new CommandException("ERR In this commit mode, " + reason);
    }

    /** Takes room for maintenance that can wait. The first change of a commit always gets it, however large it is. */
    boolean tryMaintain(long bytes) {
        long mostBytes = Math.min(MAX_MAINTENANCE_BYTES, call.databases().maxRequestBytes() / 4);
        boolean fits = maintenanceBytes + bytes <= mostBytes || maintenanceBytes == 0 && usedBytes == 0;
        maintenanceBytes += fits ? bytes : 0;
        return fits;
    }

    /** Counts an effect that needs no announcement: the request itself, or maintenance. */
    void count(byte[][] effect) {
        usedBytes += Effects.sizeBytes(effect) + effect.length; // a log stores the length of each argument too
    }

    /** Counts an effect that the command has made up. */
    void countOwn(byte[][] effect) {
        long bytes = call.borrowed().sizeOf(effect);
        usedBytes += bytes + effect.length;
        ownBytes += bytes;
        ownEffects++;
    }

    /** Whether the command has kept to what it has announced. */
    boolean isKept() {
        return ownEffects <= 1 + announcedEffects
                && ownBytes <= call.borrowed().sizeOf(call.argumentsWithGap()) + WORDS_BYTES + announcedBytes;
    }
}
