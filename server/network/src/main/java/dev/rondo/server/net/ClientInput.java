package dev.rondo.server.net;

import dev.rondo.runtime.NodeRuntime;
import dev.rondo.server.request.BorrowedValue;
import dev.rondo.server.request.RequestDecoder;
import dev.rondo.server.resp.ProtocolException;
import dev.rondo.server.resp.ReplyWriter;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import java.util.Arrays;
import java.util.List;

/**
 * Turns the bytes of one client into requests, and passes them to the {@link RequestHandler} one after the other. It
 * passes none while a request is suspended, or while the client does not take its replies. So the memory for replies
 * stays bounded.
 *
 * <p>Many clients write a whole pipeline before they read. Both sides would wait for ever if nothing were read then. So
 * it reads ahead while the socket is full or a command blocks, up to {@code client-query-buffer-limit}.
 *
 * <p>Confined to the connection's event loop, unless a method says otherwise.
 */
final class ClientInput {
    private static final byte[] NOTHING = {};

    private final NodeRuntime runtime;
    private final Connection connection;
    private final ClientOutput output;
    private final ChannelHandlerContext context;
    private final Channel channel;
    private final Listener listener;
    private final RequestDecoder decoder = new RequestDecoder();
    private final EventLoopContext worker;
    private byte[] leftover = NOTHING; // the rest of the input that was processed last
    private final WaitingInput waiting = new WaitingInput(); // what comes after that
    private volatile long waitingGrewAtNs;
    private volatile boolean waitsForClient;
    private boolean isContinuationDue; // whether a task will go on with the waiting input
    private int processedBytes; // size of the input that is being processed
    private boolean hasEnded; // whether the client has closed its side
    private boolean isCutOff; // whether further input is dropped
    private long receivedBytes;
    private long reads;
    private long requests;
    private long batches;

    ClientInput(
            Connection connection,
            ClientOutput output,
            ChannelHandlerContext context,
            Listener listener,
            EventLoopContext worker) {
        this.runtime = listener.runtime();
        this.waitingGrewAtNs = runtime.nanoTime();
        this.connection = connection;
        this.output = output;
        this.context = context;
        this.channel = context.channel();
        this.listener = listener;
        this.worker = worker;
        decoder.budget(worker.handler.budget());
        decoder.borrows(worker.handler.chunks());
    }

    /** Until the client has authenticated, only small requests are accepted, and nothing is read ahead. */
    void authenticated(boolean yes) {
        decoder.authenticated(yes);
    }

    Connection.Traffic traffic() {
        return new Connection.Traffic(receivedBytes, output.sentBytes(), reads, requests, batches);
    }

    // ---- reading ----

    /** Takes what was read from the socket, and releases the buffer. */
    void read(ByteBuf bytes) {
        int received = bytes.readableBytes();
        listener.stats().received(received);
        receivedBytes += received;
        reads++;
        byte[] input;
        try {
            input = worker.input(received);
            bytes.readBytes(input, 0, received);
        } finally {
            bytes.release();
        }
        take(input, received);
        worker.inputUsed(received);
    }

    /** Called when the socket has nothing more to read for now. */
    void readComplete() {
        worker.flushes.add(this::finishRead, context.executor());
    }

    /** Sends the replies to what was read, and reads on if the client takes them. */
    private void finishRead() {
        try {
            if (connection.isOpen()) {
                connection.flush();
                updateReading();
            }
        } catch (RuntimeException | Error e) { // the caller goes on with other connections
            connection.exceptionCaught(context, e);
        }
    }

    /** Called when the client has closed its side of the connection. */
    void end() {
        hasEnded = true;
    }

    /** Drops the input that is read from now on. Earlier input is still processed. */
    void cutOff() {
        isCutOff = true;
    }

    /** Starts or stops reading from the socket, as the present state requires. */
    void updateReading() {
        if (waitsForClient != output.isSocketFull() && channel.isActive()) {
            waitsForClient = output.isSocketFull();
        }
        boolean read;
        if (connection.isClosing()) {
            read = !hasEnded; // the input is dropped, but the client may take its last replies only after writing it
        } else {
            read = mustWait() ? (readsAhead() || collectsPipeline()) && !isFull() : waiting.isEmpty();
        }
        if (channel.config().isAutoRead() != read && channel.isActive()) {
            channel.config().setAutoRead(read);
        }
    }

    /** Whether the socket was full when it was last seen open. Any thread may call it. */
    boolean waitsForClient() {
        return waitsForClient;
    }

    /** Whether no request may be processed now. */
    boolean mustWait() {
        return connection.isSuspended() || !output.hasRoom();
    }

    /**
     * Whether requests wait for something that may need the client to finish writing first. Waits for replicas, the
     * disk or a moving slot end by themselves, so they don't count.
     */
    boolean readsAhead() {
        return (output.isSocketFull() || connection.isBlocked()) && decoder.isAuthenticated();
    }

    /**
     * Whether the connection reads a little further behind a suspended request. If that request is refused, the ones
     * that were sent meanwhile are then a part of {@linkplain Connection#atEndOfPipeline its pipeline}. After a refusal
     * it does not, or the pipeline of a busy client would never end.
     */
    private boolean collectsPipeline() {
        return connection.isSuspended()
                && !connection.awaitsEndOfPipeline()
                && !hasEnded
                && waiting.bytes() < WaitingInput.SLICE_BYTES
                && decoder.isAuthenticated();
    }

    // ---- processing ----

    /** Processes new input, or keeps it for later. */
    private void take(byte[] input, int length) {
        if (connection.isClosing()) {
            connection.lingerOnClose();
            return;
        }
        if (isCutOff) {
            return;
        }
        if (mustWait() || !waiting.isEmpty()) {
            waiting.add(input, length);
            waitingGrewAtNs = runtime.nanoTime();
            updateReading();
        } else if (leftover.length == 0) {
            process(input, length);
        } else {
            int kept = leftover.length;
            leftover = Arrays.copyOf(leftover, kept + length);
            System.arraycopy(input, 0, leftover, kept, length);
            processLeftover();
        }
    }

    /** Processes a part of the input that had to wait, if possible. The next part comes after other clients. */
    void processWaiting() {
        if (leftover.length > 0 && !mustWait()) {
            processLeftover();
        }
        if (waiting.isEmpty() || mustWait() || connection.isClosing() || isContinuationDue) {
            return;
        }
        leftover = waiting.takeBehind(leftover);
        processLeftover();
        if (!waiting.isEmpty()) {
            isContinuationDue = true;
            connection.executeAfterOthers(() -> {
                isContinuationDue = false;
                connection.continueReading();
            });
        }
    }

    private void processLeftover() {
        byte[] input = leftover;
        leftover = NOTHING;
        process(input, input.length);
    }

    private void process(byte[] input, int limit) {
        ReplyWriter reply = connection.beginBatch();
        processedBytes = limit;
        ListenerSettings settings = listener.settings();
        decoder.limits(settings.maxBulkBytes(), settings.maxQueryBytes());
        decoder.position(0);
        try {
            RequestBatch batch = worker.batch;
            boolean goesOn = !connection.isClosing();
            while (goesOn && batch.fill(decoder, input, limit)) {
                worker.handler.upcoming(connection, batch.requests());
                worker.flushes.willAnswer(batch.size());
                goesOn = answer(batch, reply);
                batches++;
            }
            if (connection.isClosing() && decoder.position() < limit) {
                connection.lingerOnClose();
            }
        } catch (ProtocolException e) {
            refuse(e, reply);
        } finally {
            worker.batch.clear();
            connection.endBatch();
            processedBytes = 0;
        }
        if (!connection.isClosing()) {
            int rest = decoder.position();
            leftover = rest == limit ? NOTHING : Arrays.copyOfRange(input, rest, limit);
        }
        connection.send(reply);
        if (connection.isClosing()) {
            connection.closeWhenSent();
        }
    }

    /** Answers requests one after the other. Returns false if no further request can be answered now. */
    private boolean answer(RequestBatch batch, ReplyWriter reply) throws ProtocolException {
        for (int i = 0; i < batch.size(); i++) {
            byte[][] request = connection.renamed().fromClient(batch.requests().get(i));
            BorrowedValue value = batch.value(i);
            if (value == BorrowedValue.NONE) {
                worker.handler.request(connection, request, reply);
            } else {
                worker.handler.request(connection, request, value, reply);
            }
            requests++;
            if (reply.size() >= ClientOutput.SPILL_BYTES) {
                connection.send(reply);
                output.flush();
            }
            if (mustWait() || connection.isClosing()) {
                connection.countIfSuspended(request);
                batch.stopBehind(i, decoder);
                return false;
            }
        }
        batch.rethrow();
        return true;
    }

    /** As in Redis, a malformed request gets an error reply, but one above the query buffer limit does not. */
    private void refuse(ProtocolException e, ReplyWriter reply) {
        if (e.isTooLarge()) {
            listener.stats().queryLimitDisconnections.increment();
        } else {
            listener.stats().protocolErrors.increment();
            reply.error("ERR " + e.getMessage());
        }
        listener.warnings.badRequest.happened(connection.remoteAddress() + ", " + e.getMessage());
        connection.closeAfterReply();
    }

    /** Moves all input that has not gone to the handler, and the beginning of a request, to {@code rest}. */
    void takeRest(ReplyWriter rest) {
        decoder.takeIncomplete(rest);
        rest.raw(leftover);
        leftover = NOTHING;
        while (!waiting.isEmpty()) {
            rest.raw(waiting.takeBehind(NOTHING));
        }
    }

    /** Whether the beginning of a request was dropped for lack of memory. */
    boolean isSkipping() {
        return decoder.isSkipping();
    }

    /** Adds input that {@link #processWaiting} goes on with. */
    void preload(List<byte[]> earlier) {
        earlier.forEach(bytes -> waiting.add(bytes, bytes.length));
    }

    /** Drops all input. Must be called when the connection has ended. */
    void clear() {
        leftover = NOTHING;
        waiting.clear();
    }

    // ---- what is left to process ----

    /** Whether the client has closed its side of the connection. */
    boolean hasEnded() {
        return hasEnded;
    }

    /** Whether {@link #cutOff} was called. */
    boolean isCutOff() {
        return isCutOff;
    }

    /** Whether everything that was read has gone to the handler. Only valid between two batches. */
    boolean isDrained() {
        return leftover.length == 0 && waiting.isEmpty() && !decoder.isWithinRequest();
    }

    /** Bytes that were read ahead. Any thread may call it. */
    long waitingBytes() {
        return waiting.bytes();
    }

    /** When input was last read ahead, by {@link System#nanoTime}. Any thread may call it. */
    long waitingGrewAtNs() {
        return waitingGrewAtNs;
    }

    /** Whether nothing more may be read ahead. Any thread may call it. */
    boolean isFull() {
        return waiting.bytes() > listener.settings().maxQueryBytes();
    }

    /** Bytes of received requests that have no reply yet. Any thread may call it. */
    long pendingBytes() {
        return processedBytes + leftover.length + waiting.bytes() + decoder.pendingBytes();
    }
}
