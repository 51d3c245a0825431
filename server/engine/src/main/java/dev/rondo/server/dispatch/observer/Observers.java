package dev.rondo.server.dispatch.observer;

import dev.rondo.runtime.NodeRuntime;
import dev.rondo.server.client.Client;
import dev.rondo.server.command.Call;
import dev.rondo.server.command.Clock;
import dev.rondo.server.command.CommandSpec;
import dev.rondo.server.command.Flag;
import dev.rondo.server.keyspace.Keyspace;
import dev.rondo.server.metrics.CommandLog;
import dev.rondo.server.metrics.LatencyMonitor;
import dev.rondo.server.request.BorrowedValue;
import dev.rondo.server.request.RequestDecoder;
import java.util.EnumMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Observes all commands of a node, for MONITOR, the command logs, the latency monitor and the {@link LoadMeter}.
 * Thread-safe. If there is nothing to record, a command costs a few reads of fields, and comparisons of its duration
 * and of its bytes.
 */
public final class Observers {
    /** Maximum size of what RESP puts around an argument, and before the first one. */
    private static final int MAX_HEADER_BYTES = 16;

    private final Clock clock;
    private final Monitors monitors = new Monitors();
    private final Map<CommandLog.Kind, CommandLog> logs = new EnumMap<>(CommandLog.Kind.class);
    private final LatencyMonitor latency = new LatencyMonitor();
    private final LoadMeter load;
    private volatile long slowNs = Long.MAX_VALUE;
    private volatile long thresholdMs;
    /** Minimum duration that the slow log or the latency monitor records. */
    private volatile long minNs = Long.MAX_VALUE;

    private volatile long largeRequestBytes = Long.MAX_VALUE;
    private volatile long largeReplyBytes = Long.MAX_VALUE;
    private volatile boolean timesCommands = true;

    public Observers(NodeRuntime runtime, Clock clock) {
        this.clock = clock;
        this.load = new LoadMeter(runtime, clock);
        for (CommandLog.Kind kind : CommandLog.Kind.values()) {
            logs.put(kind, new CommandLog());
        }
    }

    public Monitors monitors() {
        return monitors;
    }

    public CommandLog log(CommandLog.Kind kind) {
        return Objects.requireNonNull(logs.get(kind));
    }

    /** The load of slots and keys. */
    public LoadMeter load() {
        return load;
    }

    public LatencyMonitor latency() {
        return latency;
    }

    /** Minimum duration of a latency event in milliseconds; 0 = the latency monitor is off. */
    public long thresholdMs() {
        return thresholdMs;
    }

    /** Whether the durations of commands are recorded (latency-tracking). */
    public boolean isTimingCommands() {
        return timesCommands;
    }

    /** Switches the recording of command durations on or off. */
    public void timeCommands(boolean yes) {
        timesCommands = yes;
    }

    /** Sets the minimum duration of a latency event; 0 = off. */
    public void recordLatency(long newThresholdMs) {
        thresholdMs = newThresholdMs;
        updateMinNs();
    }

    /**
     * Sets the limits of a command log.
     *
     * @param threshold the smallest cost that it records, in microseconds or bytes; negative = the log is off
     * @param maxLength maximum number of entries; 0 = the log is off
     */
    public void configure(CommandLog.Kind kind, long threshold, long maxLength) {
        log(kind).maxLength(maxLength);
        long least = threshold < 0 || maxLength == 0 ? Long.MAX_VALUE : threshold;
        switch (kind) {
            case SLOW -> {
                slowNs = TimeUnit.MICROSECONDS.toNanos(least);
                updateMinNs();
            }
            case LARGE_REQUEST -> largeRequestBytes = least;
            case LARGE_REPLY -> largeReplyBytes = least;
        }
    }

    private void updateMinNs() {
        minNs = Math.min(slowNs, thresholdMs == 0 ? Long.MAX_VALUE : TimeUnit.MILLISECONDS.toNanos(thresholdMs));
    }

    /** Called after each command, including those of scripts. {@code client} is null if the command has no client. */
    public void took(@Nullable Client client, CommandSpec spec, byte[][] arguments, BorrowedValue value, long tookNs) {
        if (tookNs >= minNs) {
            note(client, spec, arguments, value, tookNs);
        }
    }

    /**
     * Called after each command that a client has sent, but not for the commands of a script, which count with their
     * script.
     */
    public void served(
            Client client,
            Keyspace keyspace,
            CommandSpec spec,
            byte[][] arguments,
            BorrowedValue value,
            long tookNs,
            long replyBytes) {
        if (replyBytes < largeReplyBytes && !load.isOn() && !mayBeLarge(arguments, value)) {
            return;
        }
        long requestBytes = RequestDecoder.sizeOf(arguments, value);
        if (requestBytes >= largeRequestBytes) {
            log(CommandLog.Kind.LARGE_REQUEST, client, spec, arguments, value, requestBytes);
        }
        if (replyBytes >= largeReplyBytes) {
            log(CommandLog.Kind.LARGE_REPLY, client, spec, arguments, value, replyBytes);
        }
        load.add(keyspace, spec, arguments, tookNs, requestBytes, replyBytes);
    }

    /** A quick look, without the exact lengths of the headers. */
    private boolean mayBeLarge(byte[][] arguments, BorrowedValue value) {
        return value.sizeOf(arguments) + MAX_HEADER_BYTES * (arguments.length + 1L) >= largeRequestBytes;
    }

    /**
     * Shows a command to monitoring clients, unless it is an administrative command. If that fails, these clients are
     * disconnected. The command must not fail, because its changes are made but not committed yet.
     */
    public void show(Call call, CommandSpec spec, byte[][] arguments, boolean inScript) {
        Client client = Client.orNull(call);
        if (monitors.isPresent() && client != null && !spec.is(Flag.ADMIN)) {
            String origin = inScript ? "lua" : client.origin().address();
            int database =
                    inScript ? call.database().number() : client.options().database();
            try {
                monitors.show(
                        clock.nowMicros(),
                        database,
                        origin,
                        spec.redacted(call.borrowed().fill(arguments)));
            } catch (RuntimeException | Error e) {
                monitors.disconnectAll(e);
            }
        }
    }

    private void note(@Nullable Client client, CommandSpec spec, byte[][] arguments, BorrowedValue value, long tookNs) {
        long second = clock.nowMs() / 1000;
        long threshold = thresholdMs;
        long tookMs = TimeUnit.NANOSECONDS.toMillis(tookNs);
        if (threshold > 0 && tookMs >= threshold) {
            latency.add(spec.is(Flag.FAST) ? "fast-command" : "command", second, tookMs);
        }
        if (tookNs >= slowNs && client != null) {
            log(CommandLog.Kind.SLOW, client, spec, arguments, value, TimeUnit.NANOSECONDS.toMicros(tookNs));
        }
    }

    private void log(
            CommandLog.Kind kind, Client client, CommandSpec spec, byte[][] arguments, BorrowedValue value, long cost) {
        if (!spec.is(Flag.SKIP_SLOWLOG)) {
            log(kind)
                    .add(
                            clock.nowMs() / 1000,
                            cost,
                            spec.redacted(arguments),
                            value,
                            client.origin().address(),
                            client.origin().name());
        }
    }
}
