package dev.rondo.compat.chaos.bytes;

import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Generates a Lua script from any bytes. Each byte decides one choice. The script compiles, and calls the libraries of
 * Lua and Redis with extreme values, in loops, coroutines and metamethods. Mutations of existing scripts would seldom
 * compile.
 */
final class HostileScript {
    private static final int MAX_STATEMENTS = 5;
    private static final int DEEPEST = 5;
    private static final int MAX_LETTERS = 4000;
    private static final int SIMPLE_STATEMENTS = 6;

    private static final String BEGINNING =
            "local a, b, c, t, p = 1, 'x', {}, {}, pcall local f = function(...) return ... end"
                    + " local function q(f, ...) local r = {pcall(f, ...)} return unpack(r, 2) end ";

    private static final List<String> VALUES = words("""
            0 1 -1 2 3 0.5 7999 8000 65536 1e6 2^31 2^31-1 -2^31 2^32 2^53 -2^53 2^63 1e308 1/0 -1/0 0/0 nil true
            false '' 'x' '0' '-1' 'nan' '0x10' '%' '%%' '%b()' '%f[a]' '[' '[^]' '.-.-.-b' '(a*(.a*))b' '(()' '%1'
            '^(.*)$' 'a?a?a?' 'b' 'i8' '!9999i' 'c0' '>I16' 'c2147483647' '{"a":[1,2]}' '[[[[' '\\0\\255'
            '\\221\\255\\255' '\\223\\1' string.rep('a',1e3) string.rep('a',1e6) string.rep('(',1e5)
            string.rep('a?',1e4) string.rep('[',1e5) a a a a b b b c c c t t t t KEYS ARGV _G {} {1,2,3} {a=1,b=t}
            {t} {unpack(ARGV)} print f f f string.rep pcall error coroutine.wrap(f) coroutine.create(f) redis.call
            cjson.null cjson.encode
            """);
    private static final List<String> FUNCTIONS = words("""
            assert error select type tostring tonumber unpack next rawequal rawget rawset getmetatable setmetatable
            pcall xpcall loadstring load collectgarbage ipairs pairs string.byte string.char string.find
            string.format string.gmatch string.gsub string.len string.lower string.match string.rep string.reverse
            string.sub string.upper string.dump table.concat table.foreach table.foreachi table.getn table.insert
            table.maxn table.remove table.sort math.abs math.floor math.fmod math.frexp math.ldexp math.log math.max
            math.modf math.pow math.random math.randomseed coroutine.create coroutine.resume coroutine.status
            coroutine.wrap coroutine.yield coroutine.running bit.tobit bit.tohex bit.lshift bit.bnot bit.bswap
            cjson.encode cjson.decode cjson.encode_sparse_array cjson.encode_max_depth cjson.decode_max_depth
            cjson.encode_number_precision cjson.encode_invalid_numbers cmsgpack.pack cmsgpack.unpack
            cmsgpack.unpack_one cmsgpack.unpack_limit struct.pack struct.unpack struct.size redis.sha1hex
            redis.error_reply redis.status_reply redis.setresp redis.acl_check_cmd redis.call redis.pcall setfenv
            getfenv
            """);
    private static final List<String> COMMANDS = words("""
            SET GET APPEND SETRANGE GETRANGE INCRBY INCRBYFLOAT SETBIT BITFIELD BITOP LPUSH LRANGE LINSERT LSET LREM
            LPOS HSET HGETALL HINCRBYFLOAT HRANDFIELD SADD SRANDMEMBER SPOP SINTER ZADD ZRANGE ZRANGEBYLEX ZINCRBY
            ZRANDMEMBER XADD XRANGE XGROUP XREADGROUP XAUTOCLAIM GEOADD GEOSEARCH PFADD PFCOUNT SORT DUMP RESTORE
            EXPIRE COPY RENAME DEL OBJECT LCS
            """);
    private static final List<String> OPERATORS = words("+ - * / % ^ .. .. == ~= < <= > >= and or");
    private static final List<String> EVENTS = words(
            "__index __newindex __call __tostring __add __concat __eq __lt __le __unm __len __gc __mode __metatable");

    private final byte[] choices;
    private final StringBuilder text = new StringBuilder();
    private int at;
    private int depth;

    private HostileScript(byte[] choices) {
        this.choices = choices;
    }

    private static List<String> words(String text) {
        return Stream.of(text.strip().split("\\s+")).toList();
    }

    static String of(byte[] choices) {
        HostileScript script = new HostileScript(choices);
        script.text.append(BEGINNING);
        do {
            script.statement();
        } while (script.hasMore());
        return script.text.append(" return a").toString();
    }

    private boolean hasMore() {
        return at < choices.length && text.length() < MAX_LETTERS;
    }

    /** Returns a number from 0 to below {@code options}, or 0 if no bytes are left. */
    private int choose(int options) {
        return at < choices.length ? (choices[at++] & 0xff) % options : 0;
    }

    private String any(List<String> words) {
        return words.get(choose(words.size()));
    }

    private String variable() {
        return any(List.of("a", "b", "c", "t"));
    }

    // ---- statements ----

    private void statement() {
        boolean isSimple = depth >= DEEPEST || !hasMore();
        depth++;
        int kind = choose(isSimple ? SIMPLE_STATEMENTS : 16);
        text.append(kind < SIMPLE_STATEMENTS ? "p(function() " : ""); // the script goes on after errors
        switch (kind) {
            case 0, 1, 2 -> text.append(variable()).append(" = ").append(expression());
            case 3 -> text.append("t[").append(expression()).append("] = ").append(expression());
            case 4 -> text.append("t[#t + 1] = ").append(expression());
            case 5 -> text.append("setmetatable(t, {").append(any(EVENTS)).append(" = f})");
            case 6 -> block("for i = 1, " + any(List.of("3", "100", "1e5", "1e9")) + " do");
            case 7 -> block("while " + expression() + " do");
            case 8 -> block("for k, v in pairs(" + expression() + ") do");
            case 9 -> block("pcall(function()").append(')');
            case 10 -> block("f = function(...)");
            case 11 ->
                block("coroutine.wrap(function(...)")
                        .append(")(")
                        .append(expression())
                        .append(')');
            case 12 ->
                block("string.gsub(" + expression() + ", " + expression() + ", function(...)")
                        .append(')');
            case 13 -> block("table.sort(t, function(a, b)").append(')');
            case 14 -> block("if " + expression() + " then");
            default -> text.append("pcall(f, ").append(expression()).append(')');
        }
        depth--;
        text.append(kind < SIMPLE_STATEMENTS ? " end); " : "; ");
    }

    private StringBuilder block(String head) {
        text.append(head).append(' ');
        for (int i = choose(MAX_STATEMENTS); i >= 0; i--) {
            statement();
        }
        return text.append("end");
    }

    // ---- expressions ----

    private String expression() {
        if (depth >= 2 * DEEPEST) {
            return any(VALUES);
        }
        depth++;
        String made = switch (choose(8)) {
            case 0, 1, 2 -> any(VALUES);
            case 3, 4 -> "q(" + any(FUNCTIONS) + ", " + arguments(1 + choose(4)) + ")";
            case 5 -> "(" + expression() + " " + any(OPERATORS) + " " + expression() + ")";
            case 6 -> "redis.pcall('" + any(COMMANDS) + "', 'k" + choose(3) + "', " + arguments(1 + choose(5)) + ")";
            default -> any(List.of("#", "-", "not ")) + "(" + expression() + ")";
        };
        depth--;
        return made;
    }

    private String arguments(int count) {
        return IntStream.range(0, count).mapToObj(i -> expression()).collect(Collectors.joining(", "));
    }
}
