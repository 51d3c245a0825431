package dev.rondo.server.psync;

import dev.rondo.runtime.NodeRuntime;
import dev.rondo.server.command.Errors;
import dev.rondo.server.net.Endpoint;
import dev.rondo.server.request.RequestDecoder;
import dev.rondo.server.resp.Ascii;
import dev.rondo.server.resp.ReplyWriter;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetSocketAddress;
import java.net.ProtocolException;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The replica's end of one connection to a Redis or Valkey. REPLICAOF and {@code rondo import} both use it. One thread
 * calls {@link #connect}, {@link #resume}, if necessary {@link #saveSnapshot}, and then {@link #next}. Any thread may
 * close the link, which ends a call that waits.
 *
 * @see <a href="https://redis.io/docs/latest/operate/oss_and_stack/management/replication/">Redis replication</a>
 */
public final class ReplicaLink implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(ReplicaLink.class);
    /** Valkey sends hashes with expiring fields only to replicas that announce version 9 or newer. */
    private static final String VALKEY_VERSION = "9.1.0";

    private static final long ACK_PERIOD_MS = 1000;
    private static final int CONNECT_TIMEOUT_MS = 10_000;
    private static final long MAX_TRANSACTION_BYTES = Math.min(
            RequestDecoder.DEFAULT_MAX_REQUEST_BYTES, Runtime.getRuntime().maxMemory() / 4);

    private final NodeRuntime runtime;
    private final Socket socket = new Socket();
    private final Semaphore ackRequests = new Semaphore(0);
    private SourceReader in = new SourceReader(InputStream.nullInputStream(), 0);
    private OutputStream out = OutputStream.nullOutputStream();
    private StreamPosition position = StreamPosition.NONE;
    private boolean isAckDue;
    private volatile long appliedOffset;

    public ReplicaLink(NodeRuntime runtime) {
        this.runtime = runtime;
    }

    /**
     * Connects and logs in.
     *
     * @param user empty for the default user
     * @param password empty for none
     * @param ownPort the port that the source shows for this replica
     * @param timeoutMs the longest silence of the source
     */
    public void connect(Endpoint source, byte[] user, byte[] password, int ownPort, int timeoutMs) throws IOException {
        socket.connect(new InetSocketAddress(source.host(), source.port()), CONNECT_TIMEOUT_MS);
        socket.setSoTimeout(timeoutMs);
        socket.setTcpNoDelay(true);
        Socket outer = source.tls() == null ? socket : source.tls().over(socket, source.host(), source.port());
        in = new SourceReader(outer.getInputStream(), MAX_TRANSACTION_BYTES);
        out = outer.getOutputStream();
        if (password.length > 0) {
            String secret = Ascii.string(password);
            ask(user.length == 0 ? new String[] {"AUTH", secret} : new String[] {"AUTH", Ascii.string(user), secret});
        }
        ask("REPLCONF", "listening-port", Integer.toString(ownPort));
        ask("REPLCONF", "capa", "eof", "capa", "psync2", "capa", ReplicaDialects.RONDO_CAPABILITY);
        send("REPLCONF", "version", VALKEY_VERSION);
        in.line(); // Redis answers with an error
    }

    private String ask(String... words) throws IOException {
        send(words);
        String answer = in.line();
        if (!answer.startsWith("+")) {
            throw new IOException(
                    "the source answers " + words[0] + " with: " + Errors.withoutArguments(answer.substring(1)));
        }
        return answer;
    }

    private void send(String... words) throws IOException {
        ReplyWriter request = new ReplyWriter(64);
        request.bulks(Stream.of(words).map(Ascii::bytes).toArray(byte[][]::new));
        out.write(request.toByteArray());
        out.flush();
    }

    /** Asks for the stream after a position. Returns false if the source begins a full sync instead. */
    public boolean resume(StreamPosition from) throws IOException {
        boolean isNew = from.equals(StreamPosition.NONE);
        String answer = ask("PSYNC", from.replicationId(), isNew ? "-1" : Long.toString(from.offset() + 1));
        String[] words = answer.split(" ", -1);
        if (words[0].equals("+CONTINUE") && !isNew) {
            String id = words.length > 1 ? words[1] : from.replicationId(); // it is new after a failover
            position = new StreamPosition(id, from.offset(), from.database());
            startAcks();
            return true;
        }
        if (!words[0].equals("+FULLRESYNC") || words.length < 3) {
            throw new ProtocolException("the source answers PSYNC with: " + answer);
        }
        position = new StreamPosition(words[1], SourceReader.number("", words[2]), 0);
        return false;
    }

    /** Receives the RDB file of a full sync. */
    public void saveSnapshot(Path file) throws IOException {
        try (OutputStream to = Files.newOutputStream(file)) {
            in.copySnapshot(to);
        }
        startAcks();
    }

    /** Must get each auxiliary field of the file. A source that is a replica names the selected database there. */
    public void snapshotHas(String name, byte[] value) {
        if (name.equals("repl-stream-db") && Ascii.isLong(value)) {
            int database = Math.max(0, (int) Ascii.toLong(value));
            position = new StreamPosition(position.replicationId(), position.offset(), database);
        }
    }

    /** Passes the rest of the stream through a buffer of the caller. */
    public void readThrough(UnaryOperator<InputStream> buffer) {
        in.readThrough(buffer);
    }

    /** Waits for the next whole transaction or single command. The list is empty after a ping. */
    public List<SourceCommand> next() throws IOException {
        SourceReader.Unit unit = in.unit(position);
        position = unit.end();
        isAckDue = unit.asksForAck();
        return unit.commands();
    }

    /** The position after the snapshot, and after all that {@link #next} has returned. */
    public StreamPosition position() {
        return position;
    }

    /** Notes that everything up to the position is applied. Without this, WAIT never counts this replica. */
    public void acknowledge() {
        appliedOffset = position.offset();
        if (isAckDue) {
            ackRequests.release();
        }
    }

    /** The source drops a silent replica, also while the replica loads the snapshot. */
    private void startAcks() {
        runtime.spawn("replica-acks", this::sendAcks);
    }

    private void sendAcks() {
        try {
            while (!socket.isClosed()) {
                send("REPLCONF", "ACK", Long.toString(appliedOffset));
                if (runtime.await(ackRequests::tryAcquire, TimeUnit.MILLISECONDS.toNanos(ACK_PERIOD_MS))) {
                    ackRequests.drainPermits();
                }
            }
        } catch (IOException | InterruptedException e) {
            log.debug("The source gets no more ACKs", e); // the reader reports the broken connection
        }
    }

    @Override
    public void close() {
        try {
            socket.close(); // below TLS, so that it never waits
        } catch (IOException e) {
            log.debug("The connection to the source can't be closed", e);
        }
        ackRequests.release();
    }
}
