package dev.rondo.server.config;

import static dev.rondo.server.config.Directive.atStart;
import static dev.rondo.server.config.Directive.live;
import static dev.rondo.server.config.ValueParsers.addresses;
import static dev.rondo.server.config.ValueParsers.bytes;
import static dev.rondo.server.config.ValueParsers.bytesOrPercentage;
import static dev.rondo.server.config.ValueParsers.choice;
import static dev.rondo.server.config.ValueParsers.count;
import static dev.rondo.server.config.ValueParsers.folder;
import static dev.rondo.server.config.ValueParsers.fraction;
import static dev.rondo.server.config.ValueParsers.host;
import static dev.rondo.server.config.ValueParsers.integer;
import static dev.rondo.server.config.ValueParsers.integerWithin;
import static dev.rondo.server.config.ValueParsers.octal;
import static dev.rondo.server.config.ValueParsers.path;
import static dev.rondo.server.config.ValueParsers.string;
import static dev.rondo.server.config.ValueParsers.withSynonym;
import static dev.rondo.server.config.ValueParsers.yesNo;
import static java.util.Objects.requireNonNull;

import dev.rondo.server.acl.User;
import dev.rondo.server.config.Directive.Kind;
import dev.rondo.server.config.Directive.Trait;
import dev.rondo.server.encoding.FilterDefaults;
import dev.rondo.server.encoding.Limits;
import dev.rondo.server.keyspace.StoredKey;
import java.io.IOException;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The configuration of one node: a value for every directive. The constants are the directives that have an effect.
 * {@link StockDirectives} has the others of redis.conf. Names and defaults match Redis where the concept is the same.
 * Thread-safe.
 *
 * <p>The comments of the constants and the headings between them are written for users: the reference of directives is
 * generated from them.
 */
public final class Config {

    /** Refuses values that are valid for a directive, but that this node can't use. */
    public interface Check<T> {
        void check(T value) throws ConfigException;
    }

    /** Refuses invalid combinations of values. */
    public interface Combination {
        void check(Config draft) throws ConfigException;
    }

    /** Prepares new values of the directives for TLS, which may take long. */
    public interface Preparation {
        /**
         * Checks the values.
         *
         * @return what puts them into effect
         */
        Runnable prepare(Config draft) throws ConfigException;
    }

    static final String NO_SUCH_DIRECTIVE = "there is no such directive";

    private static final int MOST = Integer.MAX_VALUE;
    private static final List<Directive<?>> ALL = new ArrayList<>();

    // ---- the process ----

    /** Start the node in the background. */
    public static final Directive<Boolean> DAEMONIZE = add(atStart("daemonize", false, yesNo()));
    /** Notify the service manager when the node serves: {@code systemd}, {@code auto} or {@code no}. */
    public static final Directive<String> SUPERVISED =
            add(atStart("supervised", "no", choice("systemd", "auto", "no")));
    /** The file for the process id. */
    public static final Directive<String> PID_FILE = add(atStart("pidfile", "", path()));
    /** The file for the log; empty = standard output. */
    public static final Directive<String> LOG_FILE = add(atStart("logfile", "", path()));

    /** {@code text}, {@code logfmt}, or {@code json} for one object in each line. */
    public static final Directive<String> LOG_FORMAT =
            add(atStart("log-format", "text", withSynonym(choice("text", "logfmt", "json"), "legacy", "text")));
    /** Also send the log to the syslog of this machine. */
    public static final Directive<Boolean> SYSLOG_ENABLED = add(atStart("syslog-enabled", false, yesNo()));
    /** The program's name in the syslog. */
    public static final Directive<String> SYSLOG_IDENT = add(atStart("syslog-ident", "redis", string()));
    /** {@code user}, or {@code local0} to {@code local7}. */
    public static final Directive<String> SYSLOG_FACILITY = add(atStart(
            "syslog-facility",
            "local0",
            choice("user", "local0", "local1", "local2", "local3", "local4", "local5", "local6", "local7")));
    /** Keep the names of keys out of the log. */
    public static final Directive<Boolean> HIDE_USER_DATA = add(ofNode("hide-user-data-from-log", false, yesNo()));

    /** {@code debug}, {@code verbose}, {@code notice}, {@code warning} or {@code nothing}. */
    public static final Directive<String> LOG_LEVEL =
            add(ofNode("loglevel", "notice", choice("debug", "verbose", "notice", "warning", "nothing")));
    /** The folder for the node's identity and data. */
    public static final Directive<String> DIR =
            add(atStart("dir", ".", folder()).with(Trait.PROTECTED));
    /** The number of threads that run commands; 0 = one for each core but one. */
    public static final Directive<Integer> IO_THREADS = add(atStart("io-threads", 0, integer(0, 128)));

    /** Runs per second of periodic tasks, such as expiry. */
    public static final Directive<Integer> HZ = add(live("hz", 10, integerWithin(1, 500)));
    /** The number of databases that clients can select. */
    public static final Directive<Integer> DATABASES =
            add(atStart("databases", 16, integer(1, StoredKey.MAX_DATABASES)));

    /** A sharded cluster has so many databases, if that is more than {@code databases}. */
    public static final Directive<Integer> CLUSTER_DATABASES =
            add(atStart("cluster-databases", 1, integer(1, StoredKey.MAX_DATABASES)));

    // ---- clients ----

    /** The port for clients without TLS; 0 = none. */
    public static final Directive<Integer> PORT = add(atStart("port", 6379, integer(0, 65_535)));

    /** The addresses to listen on. */
    public static final Directive<List<String>> BIND = add(atStart("bind", List.of("127.0.0.1"), addresses()));
    /** The path of a Unix socket for clients, relative to {@code dir}; empty = none. */
    public static final Directive<String> UNIX_SOCKET = add(atStart("unixsocket", "", path()));
    /** The permissions of that socket, in octal; 0 = as the umask says. */
    public static final Directive<Integer> UNIX_SOCKET_PERM = add(atStart("unixsocketperm", 0, octal(0777)));
    /** The group of that socket; empty = that of the process. */
    public static final Directive<String> UNIX_SOCKET_GROUP = add(atStart("unixsocketgroup", "", string()));
    /** Connections that may wait to be accepted. */
    public static final Directive<Integer> TCP_BACKLOG = add(atStart("tcp-backlog", 511, integer(0, MOST)));
    /** Idle seconds before TCP probes a client; 0 = never. */
    public static final Directive<Integer> TCP_KEEPALIVE = add(live("tcp-keepalive", 300, integer(0, MOST)));
    /** Host and port of a server that a single server follows. REPLICAOF changes it. */
    public static final Directive<String> REPLICA_OF =
            add(atStart("replicaof", "", new SourceAddress()).alias("slaveof"));
    /** Seconds of silence that end the link to the source of REPLICAOF, or to a Redis replica. */
    public static final Directive<Integer> REPL_TIMEOUT = add(live("repl-timeout", 60, integer(1, Integer.MAX_VALUE)));
    /** Seconds between two pings to a Redis replica. */
    public static final Directive<Integer> REPL_PING_PERIOD = add(
            live("repl-ping-replica-period", 10, integer(1, Integer.MAX_VALUE)).alias("repl-ping-slave-period"));
    /** Idle seconds before a client is disconnected; 0 = never. */
    public static final Directive<Integer> TIMEOUT = add(live("timeout", 0, integer(0, MOST)));
    /** Maximum number of connections at each port. Four more may come from loopback. */
    public static final Directive<Integer> MAX_CLIENTS = add(ofNode("maxclients", 10_000, integer(1, MOST)));
    /** Maximum bytes of one argument. */
    public static final Directive<Long> MAX_BULK_BYTES =
            add(live("proto-max-bulk-len", 512L << 20, bytes(1L << 20, MOST - 64)));
    /** Maximum bytes of a client's unprocessed requests. */
    public static final Directive<Long> MAX_QUERY_BYTES =
            add(live("client-query-buffer-limit", 1L << 30, bytes(1L << 20, Long.MAX_VALUE)));
    /** Limits for unsent output. The class {@code replica} applies to each other node. */
    public static final Directive<OutputLimits> OUTPUT_LIMITS =
            add(live("client-output-buffer-limit", OutputLimits.defaults(), OutputLimits.parser()));
    /** The keyspace events to publish, in Redis's letters. */
    public static final Directive<String> NOTIFY_KEYSPACE_EVENTS =
            add(live("notify-keyspace-events", "", new EventLetters()));
    /** Maximum number of keys for CLIENT TRACKING; 0 = unlimited. */
    public static final Directive<Long> TRACKING_TABLE_MAX_KEYS =
            add(live("tracking-table-max-keys", 1_000_000L, count(0)));
    /** Milliseconds until clients that wait for a script get BUSY; 0 = never. */
    public static final Directive<Long> BUSY_REPLY_THRESHOLD_MS =
            add(live("busy-reply-threshold", 5000L, count(0)).alias("lua-time-limit"));

    // ---- TLS for clients ----

    /** The port for clients with TLS; 0 = none. */
    public static final Directive<Integer> TLS_PORT = add(atStart("tls-port", 0, integer(0, 65_535)));
    /** The certificate of this node, followed by those of intermediate authorities. */
    public static final Directive<String> TLS_CERT_FILE = add(tls("tls-cert-file", "", path()));

    /** The private key of the node's certificate. */
    public static final Directive<String> TLS_KEY_FILE = add(tls("tls-key-file", "", path()));
    /** The password of {@code tls-key-file}. */
    public static final Directive<String> TLS_KEY_FILE_PASS =
            add(tls("tls-key-file-pass", "", string()).with(Trait.SECRET));
    /** The certificates of the trusted authorities. */
    public static final Directive<String> TLS_CA_CERT_FILE = add(tls("tls-ca-cert-file", "", path()));

    /** A folder with certificates of trusted authorities. */
    public static final Directive<String> TLS_CA_CERT_DIR = add(tls("tls-ca-cert-dir", "", path()));
    /** Whether clients need a certificate: {@code yes}, {@code no} or {@code optional}. */
    public static final Directive<String> TLS_AUTH_CLIENTS =
            add(tls("tls-auth-clients", "yes", choice("no", "yes", "optional")));

    /** The field of a client's certificate that names its user: {@code CN}, {@code URI} or {@code off}. */
    public static final Directive<String> TLS_AUTH_CLIENTS_USER =
            add(tls("tls-auth-clients-user", "off", choice("CN", "URI", "off")));
    /** {@code TLSv1.2}, {@code TLSv1.3} or both; empty = those that the JVM regards as secure. */
    public static final Directive<String> TLS_PROTOCOLS = add(tls("tls-protocols", "", string()));
    /** Cipher suites up to TLS 1.2, in the form of OpenSSL; empty = those with forward secrecy. */
    public static final Directive<String> TLS_CIPHERS = add(tls("tls-ciphers", "", string()));
    /** Cipher suites of TLS 1.3, separated by colons; empty = all. */
    public static final Directive<String> TLS_CIPHERSUITES = add(tls("tls-ciphersuites", "", string()));

    /** Use the node's order of cipher suites. */
    public static final Directive<Boolean> TLS_PREFER_SERVER_CIPHERS =
            add(tls("tls-prefer-server-ciphers", false, yesNo()));
    /** Let clients resume sessions. */
    public static final Directive<Boolean> TLS_SESSION_CACHING = add(tls("tls-session-caching", true, yesNo()));
    /** Maximum number of cached sessions. */
    public static final Directive<Integer> TLS_SESSION_CACHE_SIZE =
            add(tls("tls-session-cache-size", 20 * 1024, integer(0, MOST)));
    /** Seconds for which a session is cached. */
    public static final Directive<Integer> TLS_SESSION_CACHE_TIMEOUT =
            add(tls("tls-session-cache-timeout", 300, integer(0, MOST)));

    /** Seconds between checks for renewed keys and certificates; 0 = never. */
    public static final Directive<Integer> TLS_RELOAD_INTERVAL =
            add(ofNode("tls-auto-reload-interval", 60, integer(0, MOST)));
    /** Whether MIGRATE and the console use TLS at ports for clients. A cluster then needs {@code cluster-secret}. */
    public static final Directive<Boolean> TLS_CLUSTER = add(atStart("tls-cluster", false, yesNo()));
    /** Whether REPLICAOF connects with TLS. */
    public static final Directive<Boolean> TLS_REPLICATION = add(live("tls-replication", false, yesNo()));
    /** The certificate for outgoing connections; empty = {@code tls-cert-file}. */
    public static final Directive<String> TLS_CLIENT_CERT_FILE = add(tls("tls-client-cert-file", "", path()));

    /** The private key of {@code tls-client-cert-file}. */
    public static final Directive<String> TLS_CLIENT_KEY_FILE = add(tls("tls-client-key-file", "", path()));
    /** The password of {@code tls-client-key-file}. */
    public static final Directive<String> TLS_CLIENT_KEY_FILE_PASS =
            add(tls("tls-client-key-file-pass", "", string()).with(Trait.SECRET));

    // ---- access ----

    /** The password of the user "default". */
    public static final Directive<Credential> REQUIRE_PASS =
            add(live("requirepass", Credential.NONE, Credential.PARSER).with(Trait.SECRET));
    /** A file that contains only {@code requirepass}. */
    public static final Directive<String> REQUIRE_PASS_FILE = add(atStart("requirepass-file", "", path()));
    /** The user with which REPLICAOF logs in; empty = the default user. */
    public static final Directive<Credential> MASTER_USER = add(live("masteruser", Credential.NONE, Credential.PARSER)
            .alias("primaryuser")
            .with(Trait.SECRET));
    /** The password with which REPLICAOF logs in. */
    public static final Directive<Credential> MASTER_AUTH = add(live("masterauth", Credential.NONE, Credential.PARSER)
            .alias("primaryauth")
            .with(Trait.SECRET));
    /** The file of users, relative to {@code dir}. */
    public static final Directive<String> ACL_FILE = add(atStart("aclfile", "", path()));
    /** The channels of new users: {@code allchannels} or {@code resetchannels}. */
    public static final Directive<String> ACL_PUBSUB_DEFAULT =
            add(live("acl-pubsub-default", "resetchannels", choice("allchannels", "resetchannels")));

    /** Maximum entries of ACL LOG. */
    public static final Directive<Long> ACL_LOG_MAX_LEN = add(live("acllog-max-len", 128L, count(0)));
    /** Refuse clients of other machines while "default" needs no password. */
    public static final Directive<Boolean> PROTECTED_MODE = add(ofNode("protected-mode", true, yesNo()));

    /** Allow DEBUG: {@code no}, {@code yes} or {@code local}. */
    public static final Directive<String> DEBUG_COMMAND = add(atStart("enable-debug-command", "no", callers()));
    /** Allow CONFIG SET of {@code dbfilename}: {@code no}, {@code yes} or {@code local}. */
    public static final Directive<String> PROTECTED_CONFIGS = add(atStart("enable-protected-configs", "no", callers()));
    /** Allow RONDO, which {@code rondo admin} uses: {@code no}, {@code yes} or {@code local}. */
    public static final Directive<String> ADMIN_COMMAND = add(atStart("enable-admin-command", "no", callers()));

    // ---- monitoring ----

    /** The port for Prometheus and probes; 0 = none. */
    public static final Directive<Integer> METRICS_PORT = add(atStart("metrics-port", 0, integer(0, 65_535)));

    /** The port of the console, on loopback; 0 = none. */
    public static final Directive<Integer> CONSOLE_PORT = add(atStart("console-port", 0, integer(0, 65_535)));

    /** Microseconds from which SLOWLOG records a command; -1 = never. */
    public static final Directive<Long> SLOWLOG_SLOWER_THAN =
            add(live("slowlog-log-slower-than", 10_000L, count(-1)).alias("commandlog-execution-slower-than"));

    /** Maximum entries of SLOWLOG. */
    public static final Directive<Long> SLOWLOG_MAX_LEN =
            add(live("slowlog-max-len", 128L, count(0)).alias("commandlog-slow-execution-max-len"));

    /** How many arguments of a command SLOWLOG and COMMANDLOG keep. */
    public static final Directive<Integer> SLOWLOG_MAX_ARGUMENTS =
            add(live("slowlog-entry-max-argc", 32, integer(2, MOST)));

    /** How many bytes of an argument they keep. */
    public static final Directive<Long> SLOWLOG_MAX_BYTES = add(live("slowlog-entry-max-string-len", 128L, count(1)));
    /** Bytes from which COMMANDLOG records a request; -1 = never. */
    public static final Directive<Long> LARGE_REQUEST_BYTES =
            add(live("commandlog-request-larger-than", 1L << 20, count(-1)));

    /** Maximum number of recorded requests. */
    public static final Directive<Long> LARGE_REQUEST_MAX_LEN =
            add(live("commandlog-large-request-max-len", 128L, count(0)));
    /** Bytes from which COMMANDLOG records a reply; -1 = never. */
    public static final Directive<Long> LARGE_REPLY_BYTES =
            add(live("commandlog-reply-larger-than", 1L << 20, count(-1)));

    /** Maximum number of recorded replies. */
    public static final Directive<Long> LARGE_REPLY_MAX_LEN =
            add(live("commandlog-large-reply-max-len", 128L, count(0)));
    /** Measure the load of each slot for CLUSTER SLOT-STATS. */
    public static final Directive<Boolean> SLOT_STATS =
            add(live("cluster-slot-stats-enabled", false, withSynonym(yesNo(), "((cpu|net|mem) ?){1,3}", "yes")));

    /** Milliseconds from which LATENCY records an event; 0 = never. */
    public static final Directive<Long> LATENCY_THRESHOLD_MS = add(live("latency-monitor-threshold", 0L, count(0)));
    /** Keep a latency histogram for each command. */
    public static final Directive<Boolean> LATENCY_TRACKING = add(live("latency-tracking", true, yesNo()));
    /** The percentiles in INFO latencystats. */
    public static final Directive<List<Double>> LATENCY_PERCENTILES =
            add(live("latency-tracking-info-percentiles", List.of(50.0, 99.0, 99.9), new Percentiles()));

    // ---- the cluster ----

    /** {@code no} runs a server without shards: a single one, or with {@code join} a replicated one. */
    public static final Directive<Boolean> CLUSTER_ENABLED = add(atStart("cluster-enabled", true, yesNo()));
    /** Bus addresses {@code host:port} of other nodes, separated by commas. */
    public static final Directive<List<String>> JOIN = add(atStart("join", List.of(), addresses()));
    /** The port for clients that know nothing of clusters; 0 = none. */
    public static final Directive<Integer> GATEWAY_PORT = add(atStart("gateway-port", 0, integer(0, 65_535)));
    /** The port for reads from this node's replicas; 0 = none. */
    public static final Directive<Integer> REPLICA_PORT = add(atStart("replica-port", 0, integer(0, 65_535)));
    /** Milliseconds that a new client of a replicated server waits for a primary. */
    public static final Directive<Integer> PRIMARY_WAIT_TIMEOUT_MS =
            add(ofNode("primary-wait-timeout", 5000, integer(100, 600_000)));
    /** The port at which a node of a replicated server answers for itself, as after RONDO LOCAL; 0 = none. */
    public static final Directive<Integer> LOCAL_PORT = add(atStart("local-port", 0, integer(0, 65_535)));
    /** The port at which a node of a replicated server speaks Sentinel's protocol; 0 = none. */
    public static final Directive<Integer> SENTINEL_PORT = add(atStart("sentinel-port", 0, integer(0, 65_535)));
    /** The name by which clients of {@code sentinel-port} ask for the primary. */
    public static final Directive<String> SENTINEL_MASTER_NAME = add(
            atStart("sentinel-master-name", "mymaster", string("[\\w.:-]{1,200}", "use letters, digits and . : - _")));
    /** The password of {@code sentinel-port}. Without one, anybody may ask there for the addresses of the nodes. */
    public static final Directive<Credential> SENTINEL_PASSWORD =
            add(atStart("sentinel-password", Credential.NONE, Credential.PARSER).with(Trait.SECRET));
    /** A file that contains only {@code sentinel-password}. */
    public static final Directive<String> SENTINEL_PASSWORD_FILE = add(atStart("sentinel-password-file", "", path()));

    /** Nodes with different names never form one cluster. */
    public static final Directive<String> CLUSTER_NAME = add(atStart("cluster-name", "rondo", string()));
    /** A unique name, from which a node with an empty folder derives its id. Not for mode raft. */
    public static final Directive<String> NODE_NAME = add(atStart("node-name", "", string()));
    /** The secret that authenticates nodes and encrypts their traffic, with at least 16 characters. */
    public static final Directive<String> CLUSTER_SECRET =
            add(atStart("cluster-secret", "", string()).with(Trait.SECRET));
    /** A file that contains only {@code cluster-secret}. */
    public static final Directive<String> CLUSTER_SECRET_FILE = add(atStart("cluster-secret-file", "", path()));
    /** The former secret, while the nodes change it. */
    public static final Directive<String> CLUSTER_OLD_SECRET =
            add(atStart("cluster-old-secret", "", string()).with(Trait.SECRET));

    /** A file that contains only {@code cluster-old-secret}. */
    public static final Directive<String> CLUSTER_OLD_SECRET_FILE = add(atStart("cluster-old-secret-file", "", path()));
    /** Whether messages from nodes without a secret are accepted too, while a cluster gets its first one. */
    public static final Directive<Boolean> SECRET_OPTIONAL = add(atStart("cluster-secret-optional", false, yesNo()));
    /** Whether everybody who reaches the bus may join without a secret, also other machines and system users. */
    public static final Directive<Boolean> ALLOW_OPEN_BUS = add(atStart("cluster-allow-open-bus", false, yesNo()));
    /** The bus port; 0 = the client port plus 10000. */
    public static final Directive<Integer> CLUSTER_PORT = add(atStart("cluster-port", 0, integer(0, 65_535)));

    /** The address that clients are sent to; empty = from {@code bind}. */
    public static final Directive<String> ANNOUNCE_IP = add(atStart("cluster-announce-ip", "", host()));
    /** Clients are sent here instead, if that address is no IPv6 address. */
    public static final Directive<String> ANNOUNCE_CLIENT_IPV4 =
            add(atStart("cluster-announce-client-ipv4", "", host()));
    /** Clients are sent here instead, if that address is an IPv6 address. */
    public static final Directive<String> ANNOUNCE_CLIENT_IPV6 =
            add(atStart("cluster-announce-client-ipv6", "", host()));
    /** The host name of this node. */
    public static final Directive<String> ANNOUNCE_HOSTNAME = add(atStart("cluster-announce-hostname", "", host()));
    /** Whether clients are sent to this node's {@code ip} or {@code hostname}. */
    public static final Directive<String> ENDPOINT_TYPE =
            add(atStart("cluster-preferred-endpoint-type", "ip", choice("ip", "hostname")));
    /** The announced {@code port}; 0 = the real one. */
    public static final Directive<Integer> ANNOUNCE_PORT = add(atStart("cluster-announce-port", 0, integer(0, 65_535)));
    /** The announced {@code tls-port}; 0 = the real one. */
    public static final Directive<Integer> ANNOUNCE_TLS_PORT =
            add(atStart("cluster-announce-tls-port", 0, integer(0, 65_535)));

    /** Overrides {@code cluster-announce-port}, as in Valkey. */
    public static final Directive<Integer> ANNOUNCE_CLIENT_PORT =
            add(atStart("cluster-announce-client-port", 0, integer(0, 65_535)));

    /** Overrides {@code cluster-announce-tls-port}, as in Valkey. */
    public static final Directive<Integer> ANNOUNCE_CLIENT_TLS_PORT =
            add(atStart("cluster-announce-client-tls-port", 0, integer(0, 65_535)));
    /** The announced {@code replica-port}; 0 = the real one. */
    public static final Directive<Integer> ANNOUNCE_REPLICA_PORT =
            add(atStart("cluster-announce-replica-port", 0, integer(0, 65_535)));
    /** The announced {@code sentinel-port}; 0 = the real one. */
    public static final Directive<Integer> ANNOUNCE_SENTINEL_PORT =
            add(atStart("cluster-announce-sentinel-port", 0, integer(0, 65_535)));
    /** The announced bus port; 0 = the real one. */
    public static final Directive<Integer> ANNOUNCE_BUS_PORT =
            add(atStart("cluster-announce-bus-port", 0, integer(0, 65_535)));
    /** Replicas of each slot, 0 to 5. Mode {@code raft} has three voters, and five from 3 on. */
    public static final Directive<Integer> REPLICAS = add(inTable("replicas", 1, integer(0, 5)));
    /**
     * When a write is acknowledged: {@code async}, {@code replica} or {@code raft}. The default of a replicated server
     * is {@code replica}.
     */
    public static final Directive<String> COMMIT_MODE =
            add(inTable("commit-mode", "async", choice("async", "replica", "raft")));
    /** Milliseconds that a reply waits for replicas in mode {@code replica}. */
    public static final Directive<Integer> COMMIT_TIMEOUT_MS = add(live("commit-timeout", 5000, integer(1, 3_600_000)));
    /** If no replica confirms a write in mode {@code replica}: {@code refuse} or {@code continue}. */
    public static final Directive<String> COMMIT_WITHOUT_REPLICAS =
            add(inTable("commit-without-replicas", "refuse", choice("refuse", "continue")));

    /** Allow requests with keys of several slots. Needs mode {@code raft}. */
    public static final Directive<Boolean> CROSS_SLOT_TRANSACTIONS =
            add(live("cross-slot-transactions", false, yesNo()));

    /** Refuse writes to a slot with fewer replicas. */
    public static final Directive<Integer> MIN_REPLICAS_TO_WRITE =
            add(live("min-replicas-to-write", 0, integer(0, MOST)).alias("min-slaves-to-write"));
    /** If no node has a slot's data: {@code wait}, or {@code reset} it to empty. */
    public static final Directive<String> LOST_SLOTS = add(inTable("lost-slots", "wait", choice("wait", "reset")));
    /** Milliseconds without progress of a thread until this node counts as stuck; at least 3000 apply. */
    public static final Directive<Long> NODE_TIMEOUT_MS = add(live("cluster-node-timeout", 15_000L, count(0)));
    /**
     * Milliseconds without a word from a Raft leader before an election begins, at the least. The most is twice as
     * long. If the leader's process has ended, both are divided by three.
     */
    public static final Directive<Integer> ELECTION_TIMEOUT_MS =
            add(atStart("election-timeout", 1000, integer(300, 10_000)));
    /** The rack or zone. A slot's owners are in different zones if possible. */
    public static final Directive<String> ZONE =
            add(ofNode("zone", "", string()).alias("availability-zone"));

    /** This node's relative share of the slots, 1 to 10000. It is multiplied by the memory limit. */
    public static final Directive<Integer> WEIGHT = add(ofNode("weight", 100, integer(1, 10_000)));
    /** Seconds that a stopping node has to hand over its slots; 0 = no handover. */
    public static final Directive<Integer> LEAVE_TIMEOUT = add(ofNode("leave-timeout", 30, integer(0, 86_400)));
    /**
     * Seconds that the last snapshot of a forced stop waits for a script that has begun to write. In a replicated
     * server, a stop or switch waits so long for running requests.
     */
    public static final Directive<Integer> SHUTDOWN_TIMEOUT = add(live("shutdown-timeout", 10, integer(0, MOST)));
    /** Options of SHUTDOWN for a stop by SIGTERM: save, nosave, now, force. */
    public static final Directive<SignalOptions> SHUTDOWN_ON_SIGTERM =
            add(ofNode("shutdown-on-sigterm", SignalOptions.DEFAULT, SignalOptions.PARSER));
    /** Like shutdown-on-sigterm, for SIGINT (Ctrl-C). */
    public static final Directive<SignalOptions> SHUTDOWN_ON_SIGINT =
            add(ofNode("shutdown-on-sigint", SignalOptions.DEFAULT, SignalOptions.PARSER));
    /** Seconds that slots wait, after a restart, for nodes that may have newer data on disk; -1 = no limit. */
    public static final Directive<Integer> RESTART_TIMEOUT = add(atStart("restart-timeout", -1, integer(-1, 86_400)));
    /** Maximum number of slots that move for balance at once. */
    public static final Directive<Integer> REBALANCE_SLOTS = add(inTable("rebalance-slots", 1024, integer(1, 16_384)));
    /** Seconds that slots stay assigned to a stopped or failed node before other nodes replace it. */
    public static final Directive<Integer> AWAY_TIMEOUT = add(inTable("away-timeout", 300, integer(0, 604_800)));
    /** Seconds that a node's SCAN, KEYS and flushes still cover a slot that has left it; 0 = only served slots. */
    public static final Directive<Integer> FORMER_SLOTS_TIMEOUT =
            add(live("former-slots-timeout", 600, integer(0, 604_800)));
    /** Bytes per second that a node sends in full syncs; 0 = as much as one thread sends in half of its time. */
    public static final Directive<Long> COPY_RATE = add(live("copy-rate", 0L, anyBytes()));

    // ---- memory and eviction ----

    /** Maximum bytes of data on this node, replicas included; 0 = what fits into its container or machine. */
    public static final Directive<Long> MAX_MEMORY = add(ofNode("maxmemory", 0L, anyBytes()));

    /** Maximum for all client buffers, in bytes or percent of {@code maxmemory}; 0 = half of the heap. */
    public static final Directive<Long> MAX_MEMORY_CLIENTS = add(ofNode("maxmemory-clients", 0L, bytesOrPercentage()));

    /** Which keys to evict: one of the ten policies of Redis, or {@code allkeys-s3fifo}. */
    public static final Directive<String> MAX_MEMORY_POLICY = add(live(
            "maxmemory-policy",
            "noeviction",
            choice(
                    "volatile-lru",
                    "volatile-lfu",
                    "volatile-random",
                    "volatile-ttl",
                    "volatile-lrm",
                    "allkeys-lru",
                    "allkeys-lfu",
                    "allkeys-random",
                    "allkeys-lrm",
                    "allkeys-s3fifo",
                    "noeviction")));
    /** Keys compared for each eviction; at most 64 apply. */
    public static final Directive<Integer> MAX_MEMORY_SAMPLES = add(live("maxmemory-samples", 5, integer(1, MOST)));
    /** How much time a request spends on eviction, 0 to 100. */
    public static final Directive<Integer> EVICTION_TENACITY =
            add(live("maxmemory-eviction-tenacity", 10, integer(0, 100)));
    /** How slowly LFU counters grow. */
    public static final Directive<Integer> LFU_LOG_FACTOR = add(live("lfu-log-factor", 10, integer(0, MOST)));
    /** Idle minutes that lower an LFU counter by one. */
    public static final Directive<Integer> LFU_DECAY_TIME = add(live("lfu-decay-time", 1, integer(0, MOST)));

    /** For tools that copy a live server: evict nothing, and keep expired keys for CLIENT IMPORT-SOURCE. */
    public static final Directive<Boolean> IMPORT_MODE = add(live("import-mode", false, yesNo()));

    // ---- persistence ----

    /** Pairs of seconds and changes that start a snapshot. A sharded node writes an AOF instead, unless it is empty. */
    public static final Directive<SavePoints> SAVE =
            add(ofNode("save", SavePoints.OF_REDIS, SavePoints.parser()).with(Trait.ADDS_UP));
    /** Name of the snapshot in the data folder. */
    public static final Directive<String> DB_FILENAME =
            add(live("dbfilename", "dump.rdb", path(string("[^/]+", "dbfilename can't be a path, just a filename")))
                    .with(Trait.PROTECTED));
    /** Refuse writes after a failed snapshot, until one succeeds. */
    public static final Directive<Boolean> STOP_WRITES_ON_SAVE_ERROR =
            add(live("stop-writes-on-bgsave-error", true, yesNo()));

    /** Compress strings in snapshots. */
    public static final Directive<Boolean> RDB_COMPRESSION = add(live("rdbcompression", true, yesNo()));
    /** Microseconds that a snapshot waits after each key, for tests. */
    public static final Directive<Integer> RDB_KEY_SAVE_DELAY =
            add(ofNode("rdb-key-save-delay", 0, integer(0, MOST)).with(Trait.HIDDEN));

    /** Write an append-only file (AOF). With {@code no}, a sharded node still does, unless {@code save} is empty. */
    public static final Directive<Boolean> APPEND_ONLY = add(ofNode("appendonly", false, yesNo()));
    /** The base name of the AOF's files. */
    public static final Directive<String> APPEND_FILENAME = add(atStart(
            "appendfilename",
            "appendonly.aof",
            path(string("[^/]+", "appendfilename can't be a path, just a filename"))));
    /** The folder of the AOF. */
    public static final Directive<String> APPEND_DIR_NAME = add(atStart(
            "appenddirname", "appendonlydir", path(string("[^/]+", "appenddirname can't be a path, just a dirname"))));
    /** When the AOF is synced: {@code always}, {@code everysec} or {@code no}. */
    public static final Directive<String> APPEND_FSYNC =
            add(live("appendfsync", "everysec", choice("everysec", "always", "no")));
    /** Growth that starts an AOF rewrite; 0 = never. */
    public static final Directive<Integer> REWRITE_PERCENTAGE =
            add(live("auto-aof-rewrite-percentage", 100, integer(0, MOST)));

    /** Minimum bytes for an automatic rewrite. */
    public static final Directive<Long> REWRITE_MIN_BYTES =
            add(live("auto-aof-rewrite-min-size", 64L << 20, anyBytes()));
    /** Start even if the end of the AOF is incomplete. */
    public static final Directive<Boolean> LOAD_TRUNCATED_LOG = add(ofNode("aof-load-truncated", true, yesNo()));

    // ---- backups ----

    /** Where scheduled backups go: a folder that all nodes share, or {@code s3://bucket/prefix}; empty = none. */
    public static final Directive<String> BACKUP_TARGET = add(atStart(
            "backup-target",
            "",
            path(string("s3://[^/@]+(/.*)?|(?!.*://).*", "argument must be a folder or s3://bucket/prefix"))));
    /** Seconds from one scheduled backup to the next. */
    public static final Directive<Integer> BACKUP_INTERVAL = add(atStart("backup-interval", 86_400, integer(1, MOST)));
    /** The number of scheduled backups to keep. */
    public static final Directive<Integer> BACKUP_KEEP = add(atStart("backup-keep", 7, integer(1, MOST)));

    // ---- size limits of compact encodings ----

    /** Maximum fields of a compact hash. */
    public static final Directive<Long> HASH_MAX_LISTPACK_ENTRIES =
            add(live("hash-max-listpack-entries", 512L, count(0)).alias("hash-max-ziplist-entries"));
    /** Maximum bytes of a compact hash's field or value. */
    public static final Directive<Long> HASH_MAX_LISTPACK_VALUE =
            add(live("hash-max-listpack-value", 64L, anyBytes()).alias("hash-max-ziplist-value"));
    /** Maximum members of an intset. */
    public static final Directive<Long> SET_MAX_INTSET_ENTRIES = add(live("set-max-intset-entries", 512L, count(0)));
    /** Maximum members of a compact set. */
    public static final Directive<Long> SET_MAX_LISTPACK_ENTRIES =
            add(live("set-max-listpack-entries", 128L, count(0)));
    /** Maximum bytes of a compact set's member. */
    public static final Directive<Long> SET_MAX_LISTPACK_VALUE = add(live("set-max-listpack-value", 64L, anyBytes()));
    /** Maximum members of a compact sorted set. */
    public static final Directive<Long> ZSET_MAX_LISTPACK_ENTRIES =
            add(live("zset-max-listpack-entries", 128L, count(0)).alias("zset-max-ziplist-entries"));
    /** Maximum bytes of a compact sorted set's member. */
    public static final Directive<Long> ZSET_MAX_LISTPACK_VALUE =
            add(live("zset-max-listpack-value", 64L, anyBytes()).alias("zset-max-ziplist-value"));
    /** Maximum elements of a list node; -1 to -5 = 4 to 64 KB. */
    public static final Directive<Integer> LIST_MAX_LISTPACK_SIZE = add(
            live("list-max-listpack-size", -2, integer(Integer.MIN_VALUE, MOST)).alias("list-max-ziplist-size"));
    /** Maximum bytes of a stream node. */
    public static final Directive<Long> STREAM_NODE_MAX_BYTES = add(live("stream-node-max-bytes", 4096L, anyBytes()));
    /** Maximum entries of a stream node. */
    public static final Directive<Long> STREAM_NODE_MAX_ENTRIES = add(live("stream-node-max-entries", 100L, count(0)));
    /** Seconds for which a new stream remembers a message of XADD IDMP. */
    public static final Directive<Integer> STREAM_IDMP_DURATION =
            add(live("stream-idmp-duration", 100, integer(1, Limits.MAX_IDMP_SECONDS)));
    /** Maximum messages that a new stream remembers of each producer. */
    public static final Directive<Integer> STREAM_IDMP_MAXSIZE =
            add(live("stream-idmp-maxsize", 100, integer(1, Limits.MAX_IDMP_MESSAGES)));
    /** Maximum bytes of a sparse HyperLogLog. */
    public static final Directive<Long> HLL_SPARSE_MAX_BYTES = add(live("hll-sparse-max-bytes", 3000L, anyBytes()));

    // ---- Bloom and Cuckoo filters ----

    /** Rate of false positives of a new Bloom filter. More than 0.25 counts as 0.25. */
    public static final Directive<Double> BF_ERROR_RATE = add(live("bf-error-rate", 0.01, fraction()));
    /** Capacity of a new Bloom filter. */
    public static final Directive<Integer> BF_INITIAL_SIZE =
            add(live("bf-initial-size", 100, integer(1, FilterDefaults.MAX_CAPACITY)));
    /** Growth of a new Bloom filter from layer to layer; 0 = it does not grow. */
    public static final Directive<Integer> BF_EXPANSION_FACTOR =
            add(live("bf-expansion-factor", 2, integer(0, FilterDefaults.MAX_EXPANSION)));
    /** Capacity of a new Cuckoo filter. It gets at least two buckets. */
    public static final Directive<Integer> CF_INITIAL_SIZE =
            add(live("cf-initial-size", 1024, integer(2, FilterDefaults.MAX_CAPACITY)));
    /** Items in each bucket of a new Cuckoo filter. */
    public static final Directive<Integer> CF_BUCKET_SIZE =
            add(live("cf-bucket-size", 2, integer(1, FilterDefaults.MAX_BUCKET_SIZE)));
    /** Items that a new Cuckoo filter moves to make room, before it grows. */
    public static final Directive<Integer> CF_MAX_ITERATIONS =
            add(live("cf-max-iterations", 20, integer(1, FilterDefaults.MAX_ITERATIONS)));
    /** Growth of a new Cuckoo filter from layer to layer; 0 = it does not grow. */
    public static final Directive<Integer> CF_EXPANSION_FACTOR =
            add(live("cf-expansion-factor", 1, integer(0, FilterDefaults.MAX_EXPANSION)));
    /** Number of layers at which a Cuckoo filter refuses more items. */
    public static final Directive<Integer> CF_MAX_EXPANSIONS = add(live("cf-max-expansions", 32, integer(1, 65_536)));

    private static final Map<String, Directive<?>> BY_NAME = new LinkedHashMap<>();

    static {
        ALL.addAll(StockDirectives.all());
        ALL.forEach(directive -> directive.names().forEach(name -> BY_NAME.put(name, directive)));
    }

    private final FileSystem files;
    private final Map<Directive<?>, Object> values = new ConcurrentHashMap<>();
    private final Map<Directive<?>, Check<?>> checks = new ConcurrentHashMap<>();
    private final List<Combination> combinations = new CopyOnWriteArrayList<>();
    private final List<Runnable> listeners = new CopyOnWriteArrayList<>();
    private final Object tlsLock = new Object(); // held during a change of TLS, before the lock of this object
    private volatile Preparation tls = draft -> () -> {};
    private final UserLines users = new UserLines();
    private final RenameLines renames = new RenameLines();
    private final Secrets secrets = new Secrets(this);
    private final Set<String> effectless = new LinkedHashSet<>();
    private final Set<Directive<?>> given = new HashSet<>(); // set at start
    private volatile @Nullable Path file;

    /** Creates a configuration with all defaults. */
    public Config() {
        this(FileSystems.getDefault());
    }

    /** Has all defaults. The files that the directives name are in this file system. */
    public Config(FileSystem files) {
        this.files = files;
        ALL.forEach(directive -> values.put(directive, directive.defaultValue()));
    }

    /** The data folder. All files of the node are reached from this path. */
    public Path dir() {
        return files.getPath(get(DIR));
    }

    private static <T> Directive<T> add(Directive<T> directive) {
        ALL.add(directive);
        return directive;
    }

    private static <T> Directive<T> inTable(String name, T defaultValue, ValueParser<T> parser) {
        return live(name, defaultValue, parser).with(Trait.IN_TABLE);
    }

    /** A directive that CONFIG SET changes on one node. Other live directives belong to the cluster. */
    private static <T> Directive<T> ofNode(String name, T defaultValue, ValueParser<T> parser) {
        return live(name, defaultValue, parser).with(Trait.OF_NODE);
    }

    /** A directive whose change makes the node read the files with keys and certificates again. */
    private static <T> Directive<T> tls(String name, T defaultValue, ValueParser<T> parser) {
        return live(name, defaultValue, parser).with(Trait.OF_TLS);
    }

    private static ValueParser<Long> anyBytes() {
        return bytes(0, Long.MAX_VALUE);
    }

    /** A form for who may do something: nobody, everybody, or clients on this machine. */
    private static ValueParser<String> callers() {
        return choice("no", "yes", "local");
    }

    /** All directives. Those with an effect come first. */
    public static List<Directive<?>> directives() {
        return Collections.unmodifiableList(ALL);
    }

    /** Finds a directive by name, ignoring case. Returns null if there is none. */
    public static @Nullable Directive<?> find(String name) {
        return BY_NAME.get(name.toLowerCase(Locale.ROOT));
    }

    /** The current value. */
    public <T> T get(Directive<T> directive) {
        return value(directive, values);
    }

    @SuppressWarnings("unchecked") // each directive maps to a value that it has parsed
    private static <T> T value(Directive<T> directive, Map<Directive<?>, Object> from) {
        return (T) requireNonNull(from.get(directive));
    }

    /** Whether {@code callers} allows something to a client: to nobody, to everybody, or to clients on this machine. */
    public boolean allows(Directive<String> callers, boolean isFromThisHost) {
        String allowed = get(callers);
        return allowed.equals("yes") || allowed.equals("local") && isFromThisHost;
    }

    public Form form() {
        if (get(CLUSTER_ENABLED)) {
            return Form.SHARDED;
        }
        return get(JOIN).isEmpty() ? Form.SINGLE : Form.REPLICATED;
    }

    /** Whether the node saves a snapshot at save points and when it stops. Only a single server does. */
    public boolean savesKeys() {
        return form() == Form.SINGLE && !get(SAVE).isEmpty();
    }

    /**
     * Whether the node writes an AOF. Save points ask for keys on disk, so a sharded node answers them with its AOF:
     * snapshots of different moments would not tell which node has the newest data of a slot.
     */
    public boolean keepsAof() {
        return get(APPEND_ONLY)
                || form() == Form.SHARDED
                        && !get(COMMIT_MODE).equals("raft")
                        && !get(SAVE).isEmpty();
    }

    /** The current value as CONFIG GET shows it. */
    public <T> byte[] encoded(Directive<T> directive) {
        return directive.parser().encode(get(directive));
    }

    /** The same as text. Only a {@link Credential} can have bytes that are no text, and loses them here. */
    public <T> String text(Directive<T> directive) {
        return directive.parser().format(get(directive));
    }

    /** The current value as lines of a configuration file. */
    <T> List<String> lines(Directive<T> directive) {
        return directive.lines(get(directive));
    }

    /**
     * Sets a directive at start.
     *
     * @throws ConfigException if the name or value is invalid; the message is a sentence for the user
     */
    public Config set(String name, String value) throws ConfigException {
        return set(name, Utf8.encode(value));
    }

    /** Like the other method, for the bytes that a user has given. */
    Config set(String name, byte[] value) throws ConfigException {
        Directive<?> directive = find(name);
        if (name.equalsIgnoreCase(RenameLines.NAME)) {
            renames.add(value);
            return this;
        }
        if (directive == null && ModuleLines.includes(name)) {
            effectless.addAll(ModuleLines.ignoredParts(name, Utf8.decode(value)));
            return this;
        }
        if (StockDirectives.FORMER.contains(name)) {
            effectless.add(name);
            return this;
        }
        if (directive == null) {
            throw new ConfigException(NO_SUCH_DIRECTIVE);
        }
        boolean adds = directive.addsUp() && given.contains(directive) && value.length > 0;
        byte[] whole = adds ? Utf8.encode((text(directive) + " " + Utf8.decode(value)).strip()) : value;
        values.put(directive, parse(directive, whole, Map.of()));
        given.add(directive);
        secrets.settled(directive);
        if (directive.kind() == Kind.WITHOUT_EFFECT) {
            effectless.add(directive.name());
        }
        return this;
    }

    /** Whether the directive was set at start, possibly to its default. */
    public boolean isGiven(Directive<?> directive) {
        return given.contains(directive);
    }

    /** Replaces a value with the one that really applies. */
    public <T> void correct(Directive<T> directive, T value) {
        values.put(directive, value);
    }

    /** The directives without effect that were set at start, in the order in which they were set. */
    public Set<String> effectless() {
        return effectless;
    }

    /** Like {@link #setBytes}, for values as text. */
    public void setAll(Map<String, String> texts) throws ConfigException {
        setBytes(encode(texts));
    }

    private static Map<String, byte[]> encode(Map<String, String> texts) throws ConfigException {
        Map<String, byte[]> encoded = new LinkedHashMap<>();
        for (Map.Entry<String, String> each : texts.entrySet()) {
            encoded.put(each.getKey(), Utf8.encode(each.getValue()));
        }
        return encoded;
    }

    /**
     * Sets directives at run time. If one is refused, none is changed. Waits for the disk if one {@linkplain
     * Directive#isOfTls belongs to TLS}.
     *
     * @param texts the values by name
     * @throws ConfigException if a value is refused; the message continues "ERR CONFIG SET failed "
     */
    public void setBytes(Map<String, byte[]> texts) throws ConfigException {
        if (texts.keySet().stream()
                .noneMatch(name -> requireNonNull(find(name), name).isOfTls())) {
            setChecked(texts);
            return;
        }
        synchronized (tlsLock) { // other changes need not wait for the disk
            Map<Directive<?>, Object> changed = parse(texts);
            Runnable effect;
            try {
                effect = tls.prepare(draft(changed));
            } catch (ConfigException e) {
                throw related(changed.keySet().stream().filter(Directive::isOfTls), e);
            }
            setChecked(texts);
            effect.run();
        }
    }

    private synchronized void setChecked(Map<String, byte[]> texts) throws ConfigException {
        Map<Directive<?>, Object> changed = parse(texts);
        checkTogether(changed);
        change(changed);
    }

    /**
     * Sets directives to the values that other nodes have. These values were changed one by one on several nodes, so
     * they may be an invalid combination. They apply anyway, because the nodes must not differ.
     *
     * @throws ConfigException if a value is invalid, so that none was set, or if all were set but are an invalid
     *     combination
     */
    public synchronized void follow(Map<String, String> texts) throws ConfigException {
        Map<Directive<?>, Object> changed = parse(encode(texts));
        change(changed);
        checkTogether(changed);
    }

    private Map<Directive<?>, Object> parse(Map<String, byte[]> texts) throws ConfigException {
        Map<Directive<?>, Object> changed = new LinkedHashMap<>();
        for (Map.Entry<String, byte[]> each : texts.entrySet()) {
            Directive<?> directive = requireNonNull(find(each.getKey()), each.getKey());
            try {
                changed.put(directive, parse(directive, each.getValue(), changed));
                check(directive, changed);
            } catch (ConfigException e) {
                throw new ConfigException("(possibly related to argument '" + each.getKey() + "') - " + e.getMessage());
            }
        }
        return changed;
    }

    private void change(Map<Directive<?>, Object> changed) {
        values.putAll(changed);
        changed.keySet().forEach(secrets::settled);
        listeners.forEach(Runnable::run);
    }

    private void checkTogether(Map<Directive<?>, Object> changed) throws ConfigException {
        Config draft = draft(changed);
        for (Combination each : combinations) {
            try {
                each.check(draft);
            } catch (ConfigException e) {
                throw related(changed.keySet().stream(), e);
            }
        }
    }

    /** The values as a change would leave them. */
    private Config draft(Map<Directive<?>, Object> changed) {
        Config draft = new Config();
        draft.values.putAll(values);
        draft.values.putAll(changed);
        return draft;
    }

    private static ConfigException related(Stream<Directive<?>> changed, ConfigException e) {
        String name = changed.map(Directive::name).findFirst().orElseThrow();
        return new ConfigException("(possibly related to argument '" + name + "') - " + e.getMessage());
    }

    private <T> T parse(Directive<T> directive, byte[] text, Map<Directive<?>, Object> changed) throws ConfigException {
        return directive.parser().decode(text, value(directive, changed.containsKey(directive) ? changed : values));
    }

    @SuppressWarnings("unchecked") // each directive maps to a check of its own values
    private <T> void check(Directive<T> directive, Map<Directive<?>, Object> changed) throws ConfigException {
        Check<T> check = (Check<T>) checks.get(directive);
        if (check != null) {
            check.check(value(directive, changed));
        }
    }

    /** Adds a check of a directive's new values. It runs at run time, before a value is set. */
    public <T> void checkChanges(Directive<T> directive, Check<T> check) {
        checks.put(directive, check);
    }

    /** Adds a check of all values together, as a change at run time would leave them. */
    public void checkChanges(Combination combination) {
        combinations.add(combination);
    }

    /**
     * Sets what prepares changes of the directives for TLS. It runs even if the new values are the old ones, because
     * the files that they name may have changed.
     */
    public void prepareTls(Preparation preparation) {
        tls = preparation;
    }

    /** Reads the files for TLS again. Waits for the disk. */
    public void reloadTls() throws ConfigException {
        synchronized (tlsLock) {
            tls.prepare(this).run();
        }
    }

    /** Adds an action that runs after each change at run time, on the thread that made the change. */
    public void whenChanged(Runnable action) {
        listeners.add(action);
    }

    /** Whether an ACL file or a line defines the user "default". That overrides requirepass. */
    public boolean hasRulesForDefault() {
        return !get(ACL_FILE).isEmpty() || users.rules().containsKey(User.DEFAULT_NAME);
    }

    public UserLines users() {
        return users;
    }

    public RenameLines renames() {
        return renames;
    }

    /** The secrets that come from outside the configuration. */
    public Secrets secrets() {
        return secrets;
    }

    // ---- file ----

    /** The file from which the configuration was read; null if there is none. */
    public @Nullable Path file() {
        return file;
    }

    /**
     * Reads a configuration file at start.
     *
     * @throws ConfigException with a sentence for each problem
     */
    public Config read(Path source) throws ConfigException {
        return new ConfigReader(this).file(source).finish();
    }

    /** Sets the file that {@link #rewrite} writes to. */
    void file(Path newFile) {
        file = newFile;
    }

    /**
     * Writes the current values to the configuration file, if there is one.
     *
     * @throws IOException if writing fails; the file is then unchanged
     */
    public void rewrite() throws IOException {
        Path target = file;
        if (target != null) {
            new ConfigFile(target).rewrite(this);
        }
    }
}
