package dev.rondo.server.engine;

import com.sun.management.UnixOperatingSystemMXBean;
import dev.rondo.server.client.Client;
import dev.rondo.server.client.Clients;
import dev.rondo.server.command.KeyspaceEvents;
import dev.rondo.server.config.Config;
import dev.rondo.server.config.ConfigException;
import dev.rondo.server.dispatch.OutputPolicy;
import dev.rondo.server.dispatch.observer.Observers;
import dev.rondo.server.encoding.FilterDefaults;
import dev.rondo.server.encoding.Limits;
import dev.rondo.server.jvm.Sizing;
import dev.rondo.server.keyspace.Databases;
import dev.rondo.server.memory.EvictionPolicy;
import dev.rondo.server.memory.EvictionRules;
import dev.rondo.server.metrics.CommandLog;
import dev.rondo.server.net.Listener;
import dev.rondo.server.net.ListenerSettings;
import java.lang.management.ManagementFactory;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Applies the directives, at start and whenever CONFIG SET changes them. Thread-safe. */
final class LiveConfig {
    private static final Logger log = LoggerFactory.getLogger(LiveConfig.class);
    /** File descriptors reserved for the program's own files, the cluster bus and listening sockets. */
    private static final int RESERVED_FILES = 256;
    /** Maximum number of keys to compare for one eviction. */
    private static final int MAX_SAMPLES = 64;

    private final Config config;
    private final Listener listener;
    private final Supplier<ListenerSettings> listenerSettings;
    private final Clients clients;
    private final Databases databases;
    private final KeyspaceEvents events;
    private final Observers observers;
    private final OutputPolicy outputPolicy;

    LiveConfig(
            Config config,
            Listener listener,
            Supplier<ListenerSettings> listenerSettings,
            Clients clients,
            Databases databases,
            KeyspaceEvents events,
            Observers observers) {
        this.config = config;
        this.listener = listener;
        this.listenerSettings = listenerSettings;
        this.clients = clients;
        this.databases = databases;
        this.events = events;
        this.observers = observers;
        this.outputPolicy = new OutputPolicy(config);
    }

    void start() {
        limitToFileDescriptors();
        if (!config.effectless().isEmpty()) {
            log.info("These directives have no effect here: {}", String.join(", ", config.effectless()));
        }
        clients.whenOpened(outputPolicy::apply);
        config.whenChanged(this::apply);
        apply();
    }

    /** Lowers maxclients to the number of connections that the operating system allows, as Redis does. */
    private void limitToFileDescriptors() {
        int wanted = config.get(Config.MAX_CLIENTS);
        int most = affordableClients(wanted, maxFileDescriptors());
        listener.limitSockets(affordableClients(Integer.MAX_VALUE, maxFileDescriptors()));
        config.checkChanges(Config.MAX_CLIENTS, LiveConfig::checkAffordable);
        if (most < wanted) {
            log.warn("maxclients is lowered from {} to {}: the limit of open files allows no more", wanted, most);
            config.correct(Config.MAX_CLIENTS, most);
        }
    }

    private static void checkAffordable(int wanted) throws ConfigException {
        int most = affordableClients(wanted, maxFileDescriptors());
        if (most < wanted) {
            throw new ConfigException(
                    "The operating system is not able to handle the specified number of clients, try with " + most);
        }
    }

    static int affordableClients(int wanted, long fileDescriptors) {
        return (int) Math.max(1, Math.min(wanted, fileDescriptors - RESERVED_FILES));
    }

    private static long maxFileDescriptors() {
        return ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean system
                ? system.getMaxFileDescriptorCount()
                : Long.MAX_VALUE;
    }

    private void apply() {
        listener.follow(listenerSettings.get());
        clients.all().forEach(outputPolicy::apply);
        databases.limits(limits());
        databases.filterDefaults(filterDefaults());
        databases.importing(config.get(Config.IMPORT_MODE));
        databases.memory().rules(evictionRules());
        databases.tracking().maxKeys(config.get(Config.TRACKING_TABLE_MAX_KEYS));
        observe();
        events.choose(config.get(Config.NOTIFY_KEYSPACE_EVENTS));
    }

    private void observe() {
        observers.configure(
                CommandLog.Kind.SLOW, config.get(Config.SLOWLOG_SLOWER_THAN), config.get(Config.SLOWLOG_MAX_LEN));
        observers.configure(
                CommandLog.Kind.LARGE_REQUEST,
                config.get(Config.LARGE_REQUEST_BYTES),
                config.get(Config.LARGE_REQUEST_MAX_LEN));
        observers.configure(
                CommandLog.Kind.LARGE_REPLY,
                config.get(Config.LARGE_REPLY_BYTES),
                config.get(Config.LARGE_REPLY_MAX_LEN));
        for (CommandLog.Kind kind : CommandLog.Kind.values()) {
            observers.log(kind).cutAt(config.get(Config.SLOWLOG_MAX_ARGUMENTS), config.get(Config.SLOWLOG_MAX_BYTES));
        }
        observers.recordLatency(config.get(Config.LATENCY_THRESHOLD_MS));
        observers.timeCommands(config.get(Config.LATENCY_TRACKING));
        observers.load().measureSlots(config.get(Config.SLOT_STATS) && databases.isSharded());
    }

    private EvictionRules evictionRules() {
        long maxBytes = config.get(Config.MAX_MEMORY);
        if (maxBytes > Sizing.dataIn(Runtime.getRuntime().maxMemory())
                && maxBytes != databases.memory().rules().maxBytes()) {
            log.warn(
                    "The maxmemory of the group does not fit into this node; start it with {} MB of memory",
                    Sizing.memoryFor(maxBytes) >> 20);
        }
        return new EvictionRules(
                maxBytes,
                config.get(Config.IMPORT_MODE)
                        ? EvictionPolicy.NOEVICTION
                        : EvictionPolicy.of(config.get(Config.MAX_MEMORY_POLICY)),
                Math.min(MAX_SAMPLES, config.get(Config.MAX_MEMORY_SAMPLES)),
                config.get(Config.EVICTION_TENACITY),
                config.get(Config.LFU_LOG_FACTOR),
                config.get(Config.LFU_DECAY_TIME));
    }

    private FilterDefaults filterDefaults() {
        return new FilterDefaults(
                config.get(Config.BF_ERROR_RATE),
                config.get(Config.BF_INITIAL_SIZE),
                config.get(Config.BF_EXPANSION_FACTOR),
                config.get(Config.CF_INITIAL_SIZE),
                config.get(Config.CF_BUCKET_SIZE),
                config.get(Config.CF_MAX_ITERATIONS),
                config.get(Config.CF_EXPANSION_FACTOR),
                config.get(Config.CF_MAX_EXPANSIONS));
    }

    private Limits limits() {
        return new Limits(
                config.get(Config.HASH_MAX_LISTPACK_ENTRIES),
                config.get(Config.HASH_MAX_LISTPACK_VALUE),
                config.get(Config.SET_MAX_INTSET_ENTRIES),
                config.get(Config.SET_MAX_LISTPACK_ENTRIES),
                config.get(Config.SET_MAX_LISTPACK_VALUE),
                config.get(Config.ZSET_MAX_LISTPACK_ENTRIES),
                config.get(Config.ZSET_MAX_LISTPACK_VALUE),
                config.get(Config.LIST_MAX_LISTPACK_SIZE),
                config.get(Config.STREAM_NODE_MAX_BYTES),
                config.get(Config.STREAM_NODE_MAX_ENTRIES),
                config.get(Config.HLL_SPARSE_MAX_BYTES),
                config.get(Config.STREAM_IDMP_DURATION),
                config.get(Config.STREAM_IDMP_MAXSIZE));
    }

    /** Closes clients that are idle, or leave their output unread, for too long. Must be called about every second. */
    void checkClients(long nowMs) {
        long timeoutMs = config.get(Config.TIMEOUT) * 1000L;
        for (Client client : timeoutMs > 0 ? clients.all() : clients.memory().active()) {
            client.connection().enforceInputLimit();
            boolean idle = timeoutMs > 0
                    && nowMs - client.request().lastRequestMs() > timeoutMs
                    && client.connection().stillMs() > timeoutMs;
            if (idle
                    && !client.subscriptions().isSubscribed()
                    && !client.blocking().isBlocked()
                    && !client.gateway().isLink()
                    && !client.isReplica()) {
                client.connection().close();
            } else if (client.connection().pendingOutputBytes() > 0) {
                client.connection().execute(client.connection()::enforceOutputLimit);
            }
        }
    }
}
