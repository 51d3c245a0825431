package dev.rondo.server.config;

import static dev.rondo.server.config.Directive.fixed;
import static dev.rondo.server.config.Directive.withoutEffect;
import static dev.rondo.server.config.ValueParsers.bytes;
import static dev.rondo.server.config.ValueParsers.choice;
import static dev.rondo.server.config.ValueParsers.count;
import static dev.rondo.server.config.ValueParsers.integer;
import static dev.rondo.server.config.ValueParsers.string;
import static dev.rondo.server.config.ValueParsers.withSynonym;
import static dev.rondo.server.config.ValueParsers.words;
import static dev.rondo.server.config.ValueParsers.yesNo;

import dev.rondo.server.config.Directive.Trait;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * The directives of redis.conf that no part of Rondo reads. So a stock file starts a node, and tools find the
 * directives that they ask for.
 *
 * <ul>
 *   <li>A directive has no effect if ignoring it can't harm data or security.
 *   <li>The others are fixed. Any other value is refused with a reason that says what to do instead.
 *   <li>If the harm depends on the node's form, {@link SafetyDirectives} refuses the value.
 * </ul>
 */
final class StockDirectives {
    /** Directives of earlier versions of Redis and Valkey. Only a start accepts them, and ignores them. */
    static final List<String> FORMER = List.of(
            "list-max-ziplist-entries",
            "list-max-ziplist-value",
            "lua-replicate-commands",
            "gopher-enabled",
            "events-per-io-thread");

    private static final int MOST = Integer.MAX_VALUE;

    /** A replica counts while it has all writes that are older than this. */
    private static final int IN_SYNC_SECONDS = 5;

    static final Directive<Boolean> FULL_COVERAGE = withoutEffect("cluster-require-full-coverage", false, yesNo());
    static final Directive<Boolean> SHARD_CHANNELS_WHEN_DOWN =
            withoutEffect("cluster-allow-pubsubshard-when-down", true, yesNo());
    static final Directive<Integer> REPLICA_PRIORITY =
            withoutEffect("replica-priority", 100, integer(0, MOST)).alias("slave-priority");
    static final Directive<Boolean> REPLICA_ANNOUNCED = withoutEffect("replica-announced", true, yesNo());

    private StockDirectives() {}

    static List<Directive<?>> all() {
        List<Directive<?>> all = new ArrayList<>();
        List.of(
                        process(),
                        memory(),
                        snapshots(),
                        appendOnlyFile(),
                        replication(),
                        cluster(),
                        tls(),
                        ofRedis8(),
                        ofValkey())
                .forEach(all::addAll);
        return all;
    }

    private static List<Directive<?>> process() {
        return List.of(
                fixed("socket-mark-id", 0L, count(0), "Rondo does not mark its connections; leave it out")
                        .with(Trait.IMMUTABLE),
                fixed("bind-source-addr", "", string(), "the bus uses the first address of bind; leave it out"),
                withoutEffect("always-show-logo", false, yesNo()).with(Trait.IMMUTABLE),
                withoutEffect("set-proc-title", true, yesNo()).with(Trait.IMMUTABLE),
                withoutEffect("proc-title-template", "{title} {listen-addr} {server-mode}", string()),
                withoutEffect("locale-collate", "", string()),
                withoutEffect("server_cpulist", "", string())
                        .alias("server-cpulist")
                        .with(Trait.IMMUTABLE),
                withoutEffect("bio_cpulist", "", string()).alias("bio-cpulist").with(Trait.IMMUTABLE),
                withoutEffect("aof_rewrite_cpulist", "", string())
                        .alias("aof-rewrite-cpulist")
                        .with(Trait.IMMUTABLE),
                withoutEffect("bgsave_cpulist", "", string())
                        .alias("bgsave-cpulist")
                        .with(Trait.IMMUTABLE),
                withoutEffect("oom-score-adj", "no", choice("no", "yes", "relative", "absolute")),
                withoutEffect(
                        "oom-score-adj-values",
                        "0 200 800",
                        words(words -> words.length == 3 && areNumbers(words), "wrong number of arguments")),
                withoutEffect("disable-thp", true, yesNo()).with(Trait.IMMUTABLE),
                withoutEffect("io-threads-do-reads", false, yesNo()).with(Trait.IMMUTABLE),
                withoutEffect("dynamic-hz", true, yesNo()),
                withoutEffect("crash-log-enabled", true, yesNo()),
                withoutEffect("crash-memcheck-enabled", true, yesNo()),
                withoutEffect("use-exit-on-panic", false, yesNo()).with(Trait.HIDDEN),
                withoutEffect("watchdog-period", 0, integer(0, MOST)).with(Trait.HIDDEN),
                withoutEffect("ignore-warnings", "", string()),
                withoutEffect("enable-module-command", "no", choice("no", "yes", "local"))
                        .with(Trait.IMMUTABLE));
    }

    private static boolean areNumbers(String[] words) {
        return Arrays.stream(words).allMatch(word -> word.matches("-?[0-9]{1,18}"));
    }

    private static List<Directive<?>> memory() {
        return List.of(
                withoutEffect("list-compress-depth", 0, integer(0, MOST)),
                withoutEffect("activerehashing", true, yesNo()),
                withoutEffect("active-expire-effort", 1, integer(1, 10)),
                withoutEffect("lazyfree-lazy-eviction", false, yesNo()),
                withoutEffect("lazyfree-lazy-expire", false, yesNo()),
                withoutEffect("lazyfree-lazy-server-del", false, yesNo()),
                withoutEffect("lazyfree-lazy-user-del", false, yesNo()),
                withoutEffect("lazyfree-lazy-user-flush", false, yesNo()),
                withoutEffect("jemalloc-bg-thread", true, yesNo()),
                withoutEffect("activedefrag", false, yesNo()),
                withoutEffect("active-defrag-cycle-min", 1, integer(1, 99)),
                withoutEffect("active-defrag-cycle-max", 25, integer(1, 99)),
                withoutEffect("active-defrag-threshold-lower", 10, integer(0, 1000)),
                withoutEffect("active-defrag-threshold-upper", 100, integer(0, 1000)),
                withoutEffect("active-defrag-max-scan-fields", 1000L, count(1)),
                withoutEffect("active-defrag-ignore-bytes", 100L << 20, bytes(1, Long.MAX_VALUE)),
                withoutEffect("sanitize-dump-payload", "no", choice("no", "yes", "clients")));
    }

    private static List<Directive<?>> snapshots() {
        return List.of(
                withoutEffect("rdbchecksum", true, yesNo()).with(Trait.IMMUTABLE),
                withoutEffect("rdb-del-sync-files", false, yesNo()),
                withoutEffect("rdb-save-incremental-fsync", true, yesNo()),
                withoutEffect("key-load-delay", 0, integer(Integer.MIN_VALUE, MOST))
                        .with(Trait.HIDDEN),
                withoutEffect("loading-process-events-interval-bytes", 2 << 20, integer(1024, MOST))
                        .with(Trait.HIDDEN));
    }

    private static List<Directive<?>> appendOnlyFile() {
        return List.of(
                withoutEffect("no-appendfsync-on-rewrite", false, yesNo()),
                withoutEffect("aof-use-rdb-preamble", true, yesNo()),
                fixed(
                        "aof-timestamp-enabled",
                        false,
                        yesNo(),
                        "the AOF has no timestamps to go back to; leave it out, and set backup-target"),
                withoutEffect("aof-rewrite-incremental-fsync", true, yesNo()),
                fixed(
                                "aof-disable-auto-gc",
                                false,
                                yesNo(),
                                "a rewrite deletes the old files; leave it out, and set backup-target")
                        .with(Trait.HIDDEN));
    }

    private static List<Directive<?>> replication() {
        return List.of(
                withoutEffect("replica-read-only", true, yesNo()).alias("slave-read-only"),
                fixed(
                                "replica-serve-stale-data",
                                true,
                                yesNo(),
                                "a replica also answers without its primary; leave it out, and read from the primary")
                        .alias("slave-serve-stale-data"),
                withoutEffect("replica-ignore-maxmemory", true, yesNo()).alias("slave-ignore-maxmemory"),
                withoutEffect("replica-lazy-flush", false, yesNo()).alias("slave-lazy-flush"),
                REPLICA_PRIORITY,
                REPLICA_ANNOUNCED,
                withoutEffect("replica-announce-ip", "", string()).alias("slave-announce-ip"),
                withoutEffect("replica-announce-port", 0, integer(0, 65_535)).alias("slave-announce-port"),
                withoutEffect("replica-ignore-disk-write-errors", false, yesNo()),
                withoutEffect("min-replicas-max-lag", 10, maxLag()).alias("min-slaves-max-lag"),
                fixed(
                        "propagation-error-behavior",
                        "ignore",
                        choice("ignore", "panic", "panic-on-replicas"),
                        "a write that a replica can't apply never stops it, but its keys are repaired or quarantined;"
                                + " leave it out"),
                withoutEffect("repl-backlog-size", 1L << 20, bytes(1, Long.MAX_VALUE)),
                withoutEffect("repl-backlog-ttl", 3600L, count(0)),
                withoutEffect("repl-disable-tcp-nodelay", false, yesNo()),
                withoutEffect("repl-diskless-sync", true, yesNo()),
                withoutEffect("repl-diskless-sync-delay", 5, integer(0, MOST)),
                withoutEffect("repl-diskless-sync-max-replicas", 0, integer(0, MOST)),
                withoutEffect(
                        "repl-diskless-load",
                        "disabled",
                        withSynonym(
                                choice("disabled", "on-empty-db", "swapdb", "flushdb"),
                                "flush-before-load",
                                "flushdb")));
    }

    /** A node is stricter than any higher value asks. As in Redis, 0 asks for nothing. */
    private static ValueParser<Integer> maxLag() {
        return (text, present) -> {
            int seconds = integer(0, MOST).parse(text, present);
            if (seconds > 0 && seconds < IN_SYNC_SECONDS) {
                throw new ConfigException("a replica counts until it lags by " + IN_SYNC_SECONDS
                        + " seconds; leave it out, and protect every write with commit-mode replica");
            }
            return seconds;
        };
    }

    private static List<Directive<?>> cluster() {
        return List.of(
                FULL_COVERAGE,
                fixed(
                                "cluster-replica-no-failover",
                                false,
                                yesNo(),
                                "replicas always take over by themselves; leave it out")
                        .alias("cluster-slave-no-failover"),
                withoutEffect("cluster-announce-human-nodename", "", string()),
                withoutEffect("cluster-config-file", "nodes.conf", string()).with(Trait.IMMUTABLE),
                withoutEffect("cluster-ping-interval", 0L, count(0)).with(Trait.HIDDEN),
                withoutEffect("cluster-replica-validity-factor", 10, integer(0, MOST))
                        .alias("cluster-slave-validity-factor"),
                withoutEffect("cluster-migration-barrier", 1, integer(0, MOST)),
                withoutEffect("cluster-allow-replica-migration", true, yesNo()),
                withoutEffect("cluster-allow-reads-when-down", false, yesNo()),
                SHARD_CHANNELS_WHEN_DOWN,
                withoutEffect("cluster-link-sendbuf-limit", 0L, bytes(0, Long.MAX_VALUE)));
    }

    /** The directives for TLS that Rondo does not follow. */
    private static List<Directive<?>> tls() {
        return List.of(fixed(
                "tls-dh-params-file",
                "",
                string(),
                "the JVM has its own groups for DH; leave it out (tls-ciphers ECDHE allows no DH at all)"));
    }

    private static List<Directive<?>> ofRedis8() {
        return List.of(
                fixed(
                                "lua-enable-deprecated-api",
                                false,
                                yesNo(),
                                "scripts have no getfenv, setfenv or newproxy; leave it out")
                        .alias("lua-enable-insecure-api")
                        .with(Trait.HIDDEN),
                withoutEffect("aof-load-corrupt-tail-max-size", 0L, count(0)),
                withoutEffect("array-slice-size", 4096, integer(256, 65_536)),
                withoutEffect("array-sparse-kmax", 10, integer(0, 256)),
                withoutEffect("array-sparse-kmin", 5, integer(0, 256)),
                withoutEffect("cluster-compatibility-sample-ratio", 0, integer(0, 100)),
                withoutEffect("cluster-slot-migration-handoff-max-lag-bytes", 1L << 20, bytes(0, Long.MAX_VALUE)),
                withoutEffect("cluster-slot-migration-max-archived-tasks", 32, integer(1, MOST))
                        .with(Trait.HIDDEN),
                withoutEffect("cluster-slot-migration-sync-buffer-drain-timeout", 60_000L, count(0))
                        .with(Trait.HIDDEN),
                withoutEffect("cluster-slot-migration-write-pause-timeout", 10_000L, count(0)),
                withoutEffect("key-memory-histograms", false, yesNo()),
                withoutEffect("lazyexpire-nested-arbitrary-keys", true, yesNo()).with(Trait.HIDDEN),
                withoutEffect("lookahead", 16, integer(1, MOST)),
                withoutEffect("max-new-connections-per-cycle", 10, integer(1, 1000)),
                withoutEffect("max-new-tls-connections-per-cycle", 1, integer(1, 1000)),
                withoutEffect("prefetch-batch-max-size", 16, integer(0, 128)).with(Trait.HIDDEN),
                withoutEffect("repl-rdb-channel", true, yesNo()).with(Trait.HIDDEN),
                withoutEffect("replica-full-sync-buffer-limit", 0L, bytes(0, Long.MAX_VALUE)),
                withoutEffect("vset-force-single-threaded-execution", false, yesNo()));
    }

    private static List<Directive<?>> ofValkey() {
        return List.of(
                withoutEffect("active-defrag-cycle-us", 500, integer(0, 100_000)),
                withoutEffect("cluster-blacklist-ttl", 60L, count(0)),
                withoutEffect("cluster-config-save-behavior", "sync", choice("sync", "best-effort")),
                withoutEffect("cluster-manual-failover-timeout", 5000, integer(1, MOST)),
                withoutEffect("cluster-message-gossip-perc", 10, integer(1, 100))
                        .with(Trait.HIDDEN),
                withoutEffect("cluster-slot-migration-log-max-len", 1000L, count(0)),
                withoutEffect("debug-context", "", string()).with(Trait.HIDDEN),
                withoutEffect("dual-channel-replication-enabled", false, yesNo()),
                withoutEffect("enable-debug-assert", false, yesNo()).with(Trait.HIDDEN),
                withoutEffect("extended-redis-compatibility", false, yesNo()),
                withoutEffect("hash-seed", "", string()).with(Trait.IMMUTABLE),
                withoutEffect("io-threads-always-active", false, yesNo()).with(Trait.HIDDEN),
                withoutEffect("log-timestamp-format", "legacy", choice("legacy", "iso8601", "milliseconds")),
                withoutEffect("min-io-threads-avoid-copy-reply", 7, integer(0, MOST))
                        .with(Trait.HIDDEN),
                withoutEffect("min-string-size-avoid-copy-reply", 16_384, integer(0, MOST))
                        .with(Trait.HIDDEN),
                withoutEffect("min-string-size-avoid-copy-reply-threaded", 65_536, integer(0, MOST))
                        .with(Trait.HIDDEN),
                withoutEffect("mptcp", false, yesNo()).with(Trait.IMMUTABLE),
                withoutEffect("rdb-version-check", "strict", choice("strict", "relaxed")),
                withoutEffect("rdma-bind", "", words(any -> true, "")),
                withoutEffect("rdma-completion-vector", -1, integer(-1, MOST)).with(Trait.IMMUTABLE),
                withoutEffect("rdma-port", 0, integer(0, 65_535)),
                withoutEffect("rdma-rx-size", 1L << 20, bytes(0, MOST)).with(Trait.IMMUTABLE),
                withoutEffect("repl-mptcp", false, yesNo()).with(Trait.IMMUTABLE),
                withoutEffect(
                        "slot-migration-max-failover-repl-bytes",
                        0L,
                        withSynonym(bytes(0, Long.MAX_VALUE), "-1", "0")));
    }
}
