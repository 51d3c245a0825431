package dev.rondo.compat.chaos.bytes;

import dev.rondo.lua.Prototype;
import dev.rondo.lua.SyntaxError;
import dev.rondo.membership.bus.BusParsers;
import dev.rondo.runtime.NodeRuntime;
import dev.rondo.server.acl.AclFile;
import dev.rondo.server.acl.AclRules;
import dev.rondo.server.acl.RuleException;
import dev.rondo.server.acl.User;
import dev.rondo.server.acl.Users;
import dev.rondo.server.bootstrap.AllTypes;
import dev.rondo.server.config.Config;
import dev.rondo.server.config.ConfigException;
import dev.rondo.server.config.ConfigReader;
import dev.rondo.server.config.Directive;
import dev.rondo.server.encoding.Glob;
import dev.rondo.server.rdb.Crc64;
import dev.rondo.server.rdb.DumpPayload;
import dev.rondo.server.rdb.FunctionPayload;
import dev.rondo.server.rdb.RdbFileReader;
import dev.rondo.server.rdb.RdbFormatException;
import dev.rondo.server.resp.Ascii;
import dev.rondo.server.resp.InlineParser;
import dev.rondo.server.resp.ProtocolException;
import dev.rondo.server.scripting.FunctionLibraries;
import dev.rondo.server.scripting.ScriptException;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;

/** All parsers of bytes from outside. Confined to one thread. */
public final class ByteTargets {
    private static final int RDB_VERSION = 10;
    private static final int FOOTER_BYTES = 10;

    private static final int LOADING_MB = 4096; // a script may create garbage as long as it runs

    /** Commands that clients may run on a restored key, by the reply of TYPE. */
    private static final Map<String, List<byte[][]>> USES = uses("""
            string: STRLEN k|GETRANGE k 1 -2|BITCOUNT k|PFCOUNT k|PFADD k a
            string: APPEND k x|SETRANGE k 3 y|SETBIT k 9 1|INCR k
            ReJSON-RL: JSON.GET k|JSON.RESP k|JSON.NUMINCRBY k $..* 1|JSON.ARRPOP k $..*|JSON.SET k a 1|JSON.DEL k ..a
            list: LRANGE k 0 -1|LINDEX k -1|LPOS k b|LINSERT k AFTER a b|LSET k 0 z|SORT k ALPHA|LREM k 0 a|LTRIM k 1 -2
            array: ARSCAN k 0 999|AROP k 0 999 SUM|ARLASTITEMS k 9|ARINFO k FULL|ARINSERT k a|ARRING k 3 b|ARDEL k 0
            MBbloom--: BF.MADD k a b c|BF.EXISTS k d|BF.INFO k|BF.DEBUG k|BF.SCANDUMP k 0|BF.LOADCHUNK k 3 ab
            bloomfltr: BF.MADD k a b c|BF.EXISTS k d|BF.INFO k MAXSCALEDCAPACITY|BF.DEBUG k
            MBbloomCF: CF.INSERT k ITEMS a a a a a b|CF.DEL k a|CF.COMPACT k|CF.SCANDUMP k 1|CF.LOADCHUNK k 3 ab
            CMSk-TYPE: CMS.INCRBY k a 9|CMS.QUERY k b|CMS.MERGE k 2 k k
            TopK-TYPE: TOPK.ADD k a b|TOPK.INCRBY k c 999|TOPK.COUNT k a|TOPK.LIST k WITHCOUNT
            TDIS-TYPE: TDIGEST.QUANTILE k 0.3|TDIGEST.RANK k 2|TDIGEST.ADD k 1 5|TDIGEST.MERGE k 1 k COMPRESSION 1
            hash: HGETALL k|HSCAN k 0|HRANDFIELD k -3|HSET k a 1 b 2|HINCRBY k b 1|HEXPIRE k 9 FIELDS 1 b|HDEL k a
            set: SMEMBERS k|SRANDMEMBER k -3|SISMEMBER k 1|SINTER k k|SADD k 5 x|SREM k 5|SPOP k
            zset: ZRANGE k 0 -1 WITHSCORES|ZRANGEBYLEX k - +|ZRANGEBYSCORE k 1 2|ZADD k 3 a|ZINCRBY k 1 b|ZRANK k b
            zset: GEOSEARCH k FROMLONLAT 1 1 BYRADIUS 9999 km|ZREM k a|ZPOPMIN k
            stream: XRANGE k - +|XREVRANGE k + - COUNT 2|XINFO STREAM k FULL|XPENDING k g - + 9|XADD k * a b
            stream: XREADGROUP GROUP g d CLAIM 1 STREAMS k >|XNACK k g SILENT IDS 1 1-1|XADD k IDMP p i * a b
            stream: XTRIM k MAXLEN 2 ACKED|XACKDEL k g DELREF IDS 1 2-1
            stream: XREADGROUP GROUP g c STREAMS k >|XAUTOCLAIM k g c 0 0|XACK k g 1-1|XDEL k 1-1|XTRIM k MAXLEN 1
            """);

    private final DataCommands commands = new DataCommands();
    private final AclRules rules = new AclRules(commands.catalog(), () -> false);
    private final ScriptTargets scripts = new ScriptTargets(commands);

    public List<ByteTarget> all() {
        return List.of(
                target("requests", ProtocolException.class, 1, RequestPieces::take),
                target("commands", NoRefusal.class, 256, this::runCommands),
                target("patterns", NoRefusal.class, 1, ByteTargets::match),
                target("json", NoRefusal.class, 1024, new JsonTarget(commands)::take),
                target("dumps", RdbFormatException.class, 16, this::restore),
                target("filter-headers", NoRefusal.class, 64, this::loadFilter),
                target("rdb-files", RdbFormatException.class, 16, input -> readFile("REDIS0012", input)),
                target("valkey-files", RdbFormatException.class, 16, input -> readFile("VALKEY080", input)),
                target("function-dumps", FunctionPayload.FormatException.class, 1, ByteTargets::restoreFunctions),
                target("code", SyntaxError.class, 16, ByteTargets::compile),
                target("scripts", ScriptException.class, LOADING_MB, scripts::run),
                target("hostile-scripts", NoRefusal.class, LOADING_MB, scripts::runHostile),
                target("script-modules", NoRefusal.class, 256, scripts::callModule),
                target("libraries", ScriptException.class, LOADING_MB, ByteTargets::loadLibrary),
                target("rules", RuleException.class, 1, this::setUser),
                target("user-files", RuleException.class, 1, this::readUsers),
                target("config-files", ConfigException.class, 4, ByteTargets::configure),
                ofBus("bus-hello", BusParsers::hello),
                ofBus("bus-control", BusParsers::control));
    }

    /** Each input begins without keys, so a failure depends on its input alone. */
    private ByteTarget target(
            String name, Class<? extends Exception> refusal, int maxMegabytes, ByteTarget.Parser parser) {
        return new ByteTarget(name, refusal, maxMegabytes, input -> {
            commands.clear();
            parser.take(input);
        });
    }

    private ByteTarget ofBus(String name, ByteTarget.Parser parser) {
        return target(name, IOException.class, BusParsers.MAX_ALLOCATED_BYTES >> 20, parser);
    }

    /** Refusal type of parsers that accept all bytes. Never thrown. */
    private static final class NoRefusal extends Exception {
        private static final long serialVersionUID = 1L;
    }

    /** Runs commands on keys, one per line, in the format of inline commands. */
    private void runCommands(byte[] input) {
        int from = 0;
        for (int at = 0; at <= input.length; at++) {
            if (at == input.length || input[at] == '\n') {
                byte[][] words = InlineParser.split(input, from, at);
                if (words != null && words.length > 0) {
                    commands.run(words);
                }
                from = at + 1;
            }
        }
    }

    /** Matches a pattern of KEYS, SCAN, PSUBSCRIBE or an ACL rule against the text after the first line feed. */
    private static void match(byte[] input) {
        int split = 0;
        while (split < input.length && input[split] != '\n') {
            split++;
        }
        byte[] pattern = Arrays.copyOf(input, split);
        byte[] text = Arrays.copyOfRange(input, Math.min(split + 1, input.length), input.length);
        try {
            Glob.of(pattern).matches(text);
            Glob.ignoringCase(pattern).matches(text);
        } catch (Glob.TooComplexException expected) {
            // the client gets an error
        }
    }

    /**
     * Restores a payload of RESTORE that has no version and checksum yet. A value that can be read must also be written
     * and read again, and commands must work with it.
     */
    private void restore(byte[] input) throws RdbFormatException {
        byte[] payload = sealed(input);
        byte[] written = DumpPayload.of(DumpPayload.parse(payload, AllTypes.TYPES));
        try {
            DumpPayload.parse(written, AllTypes.TYPES);
        } catch (RdbFormatException e) {
            throw new AssertionError("its own dump can't be read", e);
        }
        commands.run(new byte[][] {Ascii.bytes("RESTORE"), Ascii.bytes("k"), Ascii.bytes("0"), payload});
        useKey();
    }

    /** Gives the input to the commands that create a filter from bytes. At most one of them succeeds. */
    private void loadFilter(byte[] input) {
        for (String start : List.of("BF.LOADCHUNK k 1", "CF.LOADCHUNK k 1", "BF.LOAD k")) {
            commands.run(
                    Stream.concat(Arrays.stream(words(start)), Stream.of(input)).toArray(byte[][]::new));
        }
        useKey();
    }

    private void useKey() {
        String type = Ascii.string(Objects.requireNonNull(commands.run(words("TYPE k"))));
        USES.getOrDefault(type.strip().substring(1), List.of()).forEach(commands::run);
        commands.run(words("DUMP k"));
    }

    private static Map<String, List<byte[][]>> uses(String lines) {
        Map<String, List<byte[][]>> uses = new HashMap<>();
        for (String line : lines.lines().toList()) {
            List<byte[][]> ofType =
                    uses.computeIfAbsent(line.substring(0, line.indexOf(':')), type -> new ArrayList<>());
            Stream.of(line.substring(line.indexOf(' ') + 1).split("\\|"))
                    .map(ByteTargets::words)
                    .forEach(ofType::add);
        }
        return uses;
    }

    private static byte[][] words(String command) {
        return Stream.of(command.split(" ")).map(Ascii::bytes).toArray(byte[][]::new);
    }

    private static void restoreFunctions(byte[] input) throws FunctionPayload.FormatException {
        List<byte[]> codes = FunctionPayload.parse(sealed(input));
        List<byte[]> again = FunctionPayload.parse(FunctionPayload.dump(codes));
        check(Arrays.deepEquals(codes.toArray(), again.toArray()), "differs once it was written and read");
    }

    /** Reads the input as an RDB file, between a header and a checksum of 0, which is not compared. */
    private static void readFile(String header, byte[] input) throws RdbFormatException {
        byte[] file = ByteBuffer.allocate(header.length() + input.length + Long.BYTES)
                .put(Ascii.bytes(header))
                .put(input)
                .array();
        RdbFileReader.read(new ByteArrayInputStream(file), file.length, AllTypes.TYPES, new RdbFileReader.Visitor() {
            @Override
            public void key(byte[] key, Object value, long expireAtMs) {}
        });
    }

    /** Adds the version and a valid checksum, which a fuzzer would not find by trying. */
    private static byte[] sealed(byte[] input) {
        ByteBuffer payload = ByteBuffer.allocate(input.length + FOOTER_BYTES).order(ByteOrder.LITTLE_ENDIAN);
        payload.put(input).putShort((short) RDB_VERSION);
        return payload.putLong(Crc64.update(0, payload.array(), 0, payload.position()))
                .array();
    }

    private static void compile(byte[] input) throws SyntaxError {
        Prototype.compile(input, 0, "@user_script");
    }

    private static void loadLibrary(byte[] input) throws ScriptException {
        new FunctionLibraries(NodeRuntime.system(), () -> 0).load(input, false);
    }

    /** Applies rules of ACL SETUSER, one per line. The description of the user must create the same user again. */
    private void setUser(byte[] input) throws RuleException {
        List<byte[]> changes = new ArrayList<>();
        for (String rule : Ascii.string(input).split("\n", -1)) {
            changes.add(Ascii.bytes(rule));
        }
        Users users = new Users();
        users.set("alice", changes, rules);
        checkReadable(users.all());
    }

    private void readUsers(byte[] input) throws RuleException {
        checkReadable(AclFile.users(Ascii.string(input), "users.acl", rules));
    }

    private void checkReadable(List<User> users) {
        StringBuilder text = new StringBuilder();
        users.forEach(user -> text.append(user).append('\n'));
        try {
            String again = AclFile.users(text.toString(), "users.acl", rules).toString();
            check(again.equals(users.toString()), again + " was " + users);
        } catch (RuleException e) {
            throw new AssertionError("ACL SAVE writes what ACL LOAD refuses: " + text, e);
        }
    }

    /** Reads lines of a configuration file. CONFIG SET must accept every value that CONFIG GET returns. */
    private static void configure(byte[] input) throws ConfigException {
        List<String> lines = Ascii.string(input).lines().toList();
        Config config =
                new ConfigReader(new Config()).lines("rondo.conf", lines).finish();
        Config copy = new Config();
        for (Directive<?> directive : Config.directives()) {
            String text = config.text(directive);
            try {
                copy.set(directive.name(), text);
            } catch (ConfigException e) {
                throw new AssertionError(directive.name() + " refuses its own value " + text, e);
            }
            check(copy.text(directive).equals(text), directive.name() + " " + text);
        }
    }

    static void check(boolean holds, String otherwise) {
        if (!holds) {
            throw new AssertionError(otherwise);
        }
    }
}
