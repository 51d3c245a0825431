package dev.rondo.server.cli.transfer;

import dev.rondo.server.resp.Ascii;
import dev.rondo.server.resp.RequestDecoder;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import redis.clients.jedis.CommandArguments;
import redis.clients.jedis.Protocol;
import redis.clients.jedis.PushConsumerChainImpl;
import redis.clients.jedis.commands.ProtocolCommand;
import redis.clients.jedis.exceptions.JedisConnectionException;
import redis.clients.jedis.exceptions.JedisException;
import redis.clients.jedis.util.RedisInputStream;
import redis.clients.jedis.util.RedisOutputStream;

/**
 * Takes the part of a replica of a redis-server. First saves the server's RDB file, and then notes which keys the
 * server changes. It does not keep the commands, so it needs memory only for the names of changed keys. After a
 * failover, another link can go on where this one has ended.
 *
 * <p>One thread reads the changes. Any thread may take them.
 *
 * @see <a href="https://redis.io/docs/latest/operate/oss_and_stack/management/replication/">Redis replication</a>
 */
final class ReplicaLink implements AutoCloseable {
    private static final ProtocolCommand PSYNC = () -> Ascii.bytes("PSYNC");
    private static final ProtocolCommand REPLCONF = () -> Ascii.bytes("REPLCONF");
    private static final int TIMEOUT_MS = 60_000;
    /** Without a sign of life, the server ends the connection after repl-timeout, which is 60 s by default. */
    private static final int SIGN_OF_LIFE_MS = 1000;

    private static final int COPY_BYTES = 1 << 16;
    private static final Set<String> WITHOUT_CHANGES =
            Set.of("ping", "replconf", "multi", "exec", "publish", "spublish", "script");

    private final UnaryOperator<byte[][]> keysOf;
    private final Socket socket;
    private final RedisInputStream in;
    private final RedisOutputStream out;
    private final ScheduledExecutorService signs = Executors.newSingleThreadScheduledExecutor(task -> {
        Thread thread = new Thread(task, "replica-signs");
        thread.setDaemon(true);
        return thread;
    });

    private @Nullable Thread reader; // null until the changes are noted
    private String history = ""; // the id under which the server and its replicas know the stream
    private int database; // reader thread only
    private volatile long offset;
    private volatile @Nullable String failure;
    private volatile boolean isUnfollowable; // the server has run a command whose changes are unknown
    private Map<Integer, Set<String>> changed = new TreeMap<>(); // by database; guarded by this
    private boolean haveFunctionsChanged; // guarded by this

    /**
     * Connects.
     *
     * @param keysOf returns the keys of a command
     */
    ReplicaLink(Remote source, UnaryOperator<byte[][]> keysOf) throws IOException {
        this.keysOf = keysOf;
        this.socket = connect(source);
        try {
            in = new RedisInputStream(socket.getInputStream());
            out = new RedisOutputStream(socket.getOutputStream());
            if (source.password() != null) {
                CommandArguments login = new CommandArguments(Protocol.Command.AUTH);
                if (source.user() != null) {
                    login.add(source.user());
                }
                send(login.add(source.password()));
                String answer = line();
                if (answer.startsWith("-")) {
                    throw new IOException("the source answers: " + answer.substring(1));
                }
            }
        } catch (IOException | JedisException e) {
            socket.close();
            throw e;
        }
    }

    private static Socket connect(Remote source) throws IOException {
        String host = source.address().getHost();
        int port = source.address().getPort();
        Socket plain = new Socket();
        try {
            plain.connect(new InetSocketAddress(host, port), TIMEOUT_MS);
            plain.setSoTimeout(TIMEOUT_MS);
            return source.tls() == null ? plain : source.tls().over(plain, host, port);
        } catch (IOException e) {
            plain.close();
            throw e;
        }
    }

    private synchronized void send(CommandArguments command) throws IOException {
        Protocol.sendCommand(out, command);
        out.flush();
    }

    /** Asks for all data, and saves it. Returns when the file is complete. */
    void save(Path file) throws IOException {
        send(new CommandArguments(PSYNC).add("?").add("-1"));
        String[] answer = line().split(" ");
        if (!answer[0].equals("+FULLRESYNC") || answer.length < 3) {
            throw new IOException("the source does not accept a replica: " + String.join(" ", answer));
        }
        history = answer[1];
        offset = Long.parseLong(answer[2]);
        String length = line();
        if (!length.startsWith("$")) {
            throw new IOException("the source sends no data: " + length);
        }
        byte[] part = new byte[COPY_BYTES];
        try (OutputStream to = Files.newOutputStream(file)) {
            for (long left = Long.parseLong(length.substring(1)); left > 0; ) {
                int count = read(part, 0, (int) Math.min(left, part.length));
                to.write(part, 0, count);
                left -= count;
            }
        }
    }

    /**
     * Goes on where another link has ended, and takes over what it has noted. This server must be the successor of the
     * other one.
     *
     * @throws IOException if this server does not know the stream from there on any more
     */
    void resume(ReplicaLink ended) throws IOException, InterruptedException {
        ended.close();
        if (ended.reader != null) {
            ended.reader.join();
        }
        send(new CommandArguments(PSYNC).add(ended.history).add(Long.toString(ended.offset + 1)));
        String[] answer = line().split(" ");
        if (!answer[0].equals("+CONTINUE")) {
            throw new IOException("this node took over, but lacks a part of the changes before the failover");
        }
        history = answer.length > 1 ? answer[1] : ended.history;
        offset = ended.offset;
        database = ended.database;
        synchronized (ended) {
            changed = ended.changed;
            haveFunctionsChanged = ended.haveFunctionsChanged;
        }
        follow();
    }

    /** The id under which the server and its replicas know the stream. */
    String history() {
        return history;
    }

    /** Whether a successor of the server can be followed. */
    boolean canBeResumed() {
        return !isUnfollowable;
    }

    /** Reads a line. The server sends empty ones while it prepares its data. */
    private String line() {
        StringBuilder line = new StringBuilder();
        while (true) {
            char next = (char) (in.readByte() & 0xff);
            if (next == '\n' && !line.isEmpty()) {
                return line.toString();
            } else if (next != '\r' && next != '\n') {
                line.append(next);
            }
        }
    }

    /** Begins to note the changes. */
    void follow() {
        Thread thread = new Thread(this::readChanges, "replica-reader");
        thread.setDaemon(true);
        thread.start();
        reader = thread;
        // An offset of 0, because this is no copy that WAIT may count.
        signs.scheduleWithFixedDelay(this::giveSign, 0, SIGN_OF_LIFE_MS, TimeUnit.MILLISECONDS);
    }

    private void giveSign() {
        try {
            send(new CommandArguments(REPLCONF).add("ACK").add("0"));
        } catch (IOException | JedisException e) {
            fail("the connection to the source is lost: " + e.getMessage());
        }
    }

    private void readChanges() {
        try {
            long position = offset;
            while (failure == null) {
                byte[][] command = readCommand();
                note(command);
                position += RequestDecoder.sizeOf(command);
                offset = position;
            }
        } catch (RuntimeException e) {
            fail("the connection to the source is lost: " + e.getMessage());
        }
    }

    private byte[][] readCommand() {
        List<?> words = (List<?>) Protocol.read(in, PushConsumerChainImpl.of());
        return words.stream().map(byte[].class::cast).toArray(byte[][]::new);
    }

    private int read(byte[] into, int from, int length) {
        int count = in.read(into, from, length);
        if (count < 0) {
            throw new JedisConnectionException("the source has closed the connection");
        }
        return count;
    }

    private void note(byte[][] command) {
        String name = Ascii.string(command[0]).toLowerCase(Locale.ROOT);
        if (name.equals("select")) {
            database = Integer.parseInt(Ascii.string(command[1]));
        } else if (name.equals("function") && isAddition(command[1])) {
            synchronized (this) {
                haveFunctionsChanged = true;
            }
        } else if (!WITHOUT_CHANGES.contains(name) && !isSlotChange(name, command)) {
            byte[][] keys = keysOf.apply(command);
            if (keys.length == 0) { // FLUSHALL, SWAPDB, FUNCTION DELETE, commands of modules
                isUnfollowable = true;
                fail("the source has run " + name.toUpperCase(Locale.ROOT) + ", which can't be followed");
            }
            note(database, keys);
            int other = otherDatabase(name, command);
            if (other >= 0) {
                note(other, keys);
            }
        }
    }

    /** Whether the command only tells who owns a slot. Valkey sends it to its replicas. */
    private static boolean isSlotChange(String name, byte[][] command) {
        return name.equals("cluster") && Ascii.equalsIgnoreCase(command[1], "setslot");
    }

    private static boolean isAddition(byte[] subcommand) {
        return Ascii.equalsIgnoreCase(subcommand, "load") || Ascii.equalsIgnoreCase(subcommand, "restore");
    }

    private synchronized void note(int of, byte[][] keys) {
        Set<String> names = changed.computeIfAbsent(of, number -> new LinkedHashSet<>());
        for (byte[] key : keys) {
            names.add(Ascii.string(key));
        }
    }

    /** The second database that a command changes: MOVE key db, and COPY source destination DB db; -1 if none. */
    private static int otherDatabase(String name, byte[][] command) {
        if (name.equals("move")) {
            return Integer.parseInt(Ascii.string(command[2]));
        }
        if (name.equals("copy")) {
            for (int i = 3; i + 1 < command.length; i++) {
                if (Ascii.equalsIgnoreCase(command[i], "db")) {
                    return Integer.parseInt(Ascii.string(command[i + 1]));
                }
            }
        }
        return -1;
    }

    private void fail(String reason) {
        if (failure == null) {
            failure = reason;
        }
    }

    /** Position in the source's stream up to which {@link #takeChanged} knows all changes. */
    long offset() {
        return offset;
    }

    /**
     * Takes the keys that were changed since the last call, by database.
     *
     * @throws IOException if changes were lost, so that the import must start again
     */
    Map<Integer, Set<String>> takeChanged() throws IOException {
        if (failure != null) {
            throw new IOException(failure);
        }
        synchronized (this) {
            Map<Integer, Set<String>> taken = changed;
            changed = new TreeMap<>();
            return taken;
        }
    }

    /** Whether function libraries were changed since the last call. */
    synchronized boolean takeFunctionsChanged() {
        boolean taken = haveFunctionsChanged;
        haveFunctionsChanged = false;
        return taken;
    }

    @Override
    public void close() throws IOException {
        fail("closed");
        signs.shutdownNow();
        socket.close();
    }
}
