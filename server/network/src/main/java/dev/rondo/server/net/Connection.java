package dev.rondo.server.net;

import dev.rondo.runtime.Guard;
import dev.rondo.runtime.NodeRuntime;
import dev.rondo.server.command.RenamedCommands;
import dev.rondo.server.net.multiplex.StreamChannel;
import dev.rondo.server.resp.BufferReservation;
import dev.rondo.server.resp.ReplyWriter;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.EventLoop;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.channel.socket.ChannelOutputShutdownEvent;
import io.netty.channel.unix.UnixChannel;
import io.netty.handler.ssl.SslCloseCompletionEvent;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.AttributeKey;
import io.netty.util.concurrent.EventExecutor;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The connection of one client. Its {@link ClientInput} passes requests to the {@link RequestHandler}, and its {@link
 * ClientOutput} sends the replies. This class has the state on which both depend: whether a request is suspended, and
 * whether the connection closes.
 *
 * <p>Confined to its event loop, apart from {@link #resume}, {@link #push}, {@link #close} and the getters, which any
 * thread may call.
 */
public final class Connection extends ChannelInboundHandlerAdapter {
    static final AttributeKey<Boolean> FROM_NODE = AttributeKey.valueOf(Connection.class, "fromNode");

    /** About what an argument takes besides its bytes. */
    private static final int WAITING_ARGUMENT_BYTES = 24;
    /** A suspended request up to this size is not worth a new measurement of its client. */
    private static final int SMALL_REQUEST_BYTES = 1024;

    private static final Logger log = LoggerFactory.getLogger(Connection.class);
    /** At the limit of waiting input, a client is disconnected after this time without reading. */
    private static final long STANDSTILL_MS = 5000;

    private static final long UNTIL_SENT = Long.MAX_VALUE;

    private enum Phase {
        CONNECTED,
        /** The socket has closed, but the requests that were read still run. */
        ORPHANED,
        /** The socket has closed, or the client was {@linkplain Handoff handed off}. */
        ENDED
    }

    private final NodeRuntime runtime;
    private final EventLoopContext worker;
    private final Listener listener;
    private final ClientActivity activity = new ClientActivity();
    private ChannelHandlerContext context;
    private ClientInput input;
    private ClientOutput output;
    private Object session;
    private boolean processing; // between beginBatch and endBatch
    private boolean suspended;
    private volatile long suspendedBytes;
    private boolean isBlocked; // it is suspended, and nothing says that this will end
    private boolean awaitsStop; // it is suspended, and gets no reply
    private boolean isInBackground; // it is suspended by a request that changes nothing any more
    private boolean pushesWait;
    private boolean returnsToOrigin; // it will be handed back to the node that relays it
    private @Nullable Runnable atEndOfPipeline;
    private long holdsOfPipeline; // so many holds must be released before that; UNTIL_SENT during a batch
    private volatile @Nullable Runnable whenGone; // cancels what the suspended request waits for
    private volatile boolean closing;
    private volatile boolean isAborted; // this node closes it, and does not wait for its requests
    private volatile Phase phase = Phase.CONNECTED;
    private @Nullable Origin origin;
    private boolean usesTls;
    private RenamedCommands renamed = RenamedCommands.NONE;
    private String remoteAddress = "?:0";
    private String localAddress = "?:0";

    @SuppressWarnings("NullAway.Init") // the rest is set when Netty supplies the channel
    Connection(EventLoopContext worker, Listener listener) {
        this.runtime = listener.runtime();
        this.worker = worker;
        this.listener = listener;
    }

    /** The object that {@link RequestHandler#opened} returned. */
    public Object session() {
        return session;
    }

    public String remoteAddress() {
        return remoteAddress;
    }

    public String localAddress() {
        return localAddress;
    }

    /** Whether the client has connected to a Unix socket, here or at the node that relays it. */
    public boolean usesUnixSocket() {
        return localAddress.startsWith("/");
    }

    /** The names of commands on this connection. Other nodes use the real ones. */
    RenamedCommands renamed() {
        return renamed;
    }

    /** Says that another node has translated the requests of this client. Must precede its first request. */
    public void useRealNames() {
        renamed = RenamedCommands.NONE;
    }

    /** Describes a client that another node relays; null for all other clients. */
    public @Nullable Origin origin() {
        return origin;
    }

    /** Whether another node has opened this connection for its own requests. No request can change this. */
    public boolean isFromNode() {
        return context.channel().hasAttr(FROM_NODE);
    }

    /** Whether the client uses TLS, and so needs redirections to TLS ports. A node counts as using the main port. */
    public boolean usesTls() {
        return usesTls;
    }

    /** The users that the client's certificate names; empty without tls-auth-clients-user. */
    public List<String> certificateNames() {
        return origin == null ? TlsAcceptor.certificateNames(context.channel()) : origin.certificateNames();
    }

    /** Totals since the client has connected. A batch is a number of requests that were decoded together. */
    public record Traffic(long receivedBytes, long sentBytes, long reads, long requests, long batches) {}

    /** Other threads may get slightly outdated numbers. */
    public Traffic traffic() {
        return input.traffic();
    }

    /** The number of the connection's event loop, from 0. */
    @SuppressWarnings("ReferenceEquality")
    public int loopIndex() {
        int index = 0;
        for (EventExecutor each : eventLoop().parent()) {
            if (each == eventLoop()) {
                break;
            }
            index++;
        }
        return index;
    }

    /** Whether the client runs on the same machine. */
    public boolean isFromThisHost() {
        return Addresses.isFromThisHost(context.channel());
    }

    /** Sets whether the client has authenticated. Until then, the decoder accepts only small requests. */
    public void authenticated(boolean yes) {
        input.authenticated(yes);
    }

    /** Sets the output limit. A client that leaves more output unread is disconnected. */
    public void outputLimit(OutputLimit limit) {
        output.limit(limit);
    }

    /** Bytes of replies and messages that the client has not taken yet. */
    public long pendingOutputBytes() {
        return output.pendingBytes();
    }

    /** As {@link #pendingOutputBytes}, without the {@link #largeOutput}. */
    public long smallOutputBytes() {
        return output.smallBytes();
    }

    public LargeOutput largeOutput() {
        return output.large();
    }

    /** The number of buffers that wait in the socket's queue. */
    public int pendingOutputPieces() {
        return output.pendingPieces();
    }

    /** The socket's file descriptor, or -1 if the transport does not provide it. */
    public int fileDescriptor() {
        return context.channel() instanceof UnixChannel socket ? socket.fd().intValue() : -1;
    }

    /** Bytes of received requests that have no reply yet. A batch counts in full until all of it is answered. */
    public long pendingInputBytes() {
        return input.pendingBytes() + (context.channel() instanceof StreamChannel stream ? stream.unreadBytes() : 0);
    }

    /**
     * Notes every push, and all input and output that is still pending after an event. It does not note that they
     * shrink. So the task that looks must go on until it has seen that nothing is pending.
     */
    public ClientActivity activity() {
        return activity;
    }

    /**
     * Must follow every event of this connection: a read, a task, or the release of held output. While output
     * moves from one place to the next, a measurement can see none of it. So old output is noted again.
     */
    private void afterEvent() {
        if (pendingInputBytes() > 0 || pendingOutputBytes() > 0) {
            activity.note();
        }
        Runnable action = atEndOfPipeline;
        if (action != null && isPipelineOver()) {
            atEndOfPipeline = null;
            action.run();
        }
    }

    /**
     * Runs an action as soon as the replies so far no longer wait, and every request that was received until then is
     * answered. Any further request can be the client's reaction to these replies. Replaces an earlier action.
     */
    @SuppressWarnings("ReferenceEquality")
    public void atEndOfPipeline(Runnable action) {
        if (atEndOfPipeline == action && holdsOfPipeline == UNTIL_SENT) {
            return; // the same batch has asked before
        }
        atEndOfPipeline = action;
        holdsOfPipeline = processing ? UNTIL_SENT : output.addedHolds();
    }

    boolean awaitsEndOfPipeline() {
        return atEndOfPipeline != null;
    }

    private boolean isPipelineOver() {
        return !processing && !suspended && input.isDrained() && output.releasedHolds() >= holdsOfPipeline;
    }

    /** Creates a connection to another server, which belongs to the same event loop. */
    Upstream newUpstream(Upstream.Events events) {
        return new Upstream(
                worker::input, context.channel().eventLoop(), listener.stats().shared, newReservation(), events);
    }

    /** Creates an empty reservation, for replies that are not in the output of a connection yet. */
    public BufferReservation newReservation() {
        return new BufferReservation(worker.handler.budget());
    }

    // ---- requests ----

    @Override
    public void channelActive(ChannelHandlerContext ctx) {
        context = ctx;
        renamed = isFromNode() ? RenamedCommands.NONE : listener.renamed();
        usesTls = isFromNode() || ctx.channel().hasAttr(Addresses.SOCKET_FILE)
                ? listener.isTlsOnly()
                : ctx.pipeline().get(SslHandler.class) != null;
        output = new ClientOutput(runtime, ctx, listener.stats(), () -> executeAfterOthers(this::chunkSent));
        input = new ClientInput(this, output, ctx, listener, worker);
        remoteAddress = Addresses.text(ctx.channel(), ctx.channel().remoteAddress());
        localAddress = Addresses.text(ctx.channel(), ctx.channel().localAddress());
        if (ctx.channel().hasAttr(Addresses.ORIGIN)) {
            origin = ctx.channel().attr(Addresses.ORIGIN).get();
            usesTls = origin.usesTls();
            remoteAddress = origin.remoteAddress();
            localAddress = origin.localAddress();
        }
        session = worker.handler.opened(this);
        listener.opened(this);
        ctx.read();
    }

    @Override
    public void channelInactive(ChannelHandlerContext ctx) {
        if (session == null) {
            return;
        }
        if (isAborted
                || !worker.handler.finishesPipelines(this)
                || ctx.executor().isShuttingDown()) {
            end();
        } else {
            phase = Phase.ORPHANED;
            input.end();
            output.discardFromNow();
            runOrClose(this::continueReading);
            runOrClose(this::releaseHeld);
        }
    }

    private void end() {
        long lostBytes = input.waitingBytes();
        if (!closing && !suspended && lostBytes > 0) {
            listener.warnings.lostRequests.happened(
                    remoteAddress + ", " + lostBytes + " bytes of requests did not run");
        }
        closing = true;
        phase = Phase.ENDED;
        input.clear();
        output.clear();
        listener.closed(this);
        giveUpRequest();
        worker.handler.closed(this);
    }

    private void closeNow() {
        if (phase == Phase.ORPHANED) {
            end();
        } else {
            context.close();
        }
    }

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object message) {
        input.read((ByteBuf) message);
    }

    @Override
    public void channelReadComplete(ChannelHandlerContext ctx) {
        input.readComplete();
    }

    /** The time since waiting input last grew, or a piece of held output was sent. Any thread may call it. */
    public long stillMs() {
        long nowNs = runtime.nanoTime();
        return TimeUnit.NANOSECONDS.toMillis(Math.min(nowNs - input.waitingGrewAtNs(), nowNs - output.chunkSentAtNs()));
    }

    /** Closes the connection if its client and this node wait for each other. Call it regularly, from any thread. */
    public void enforceInputLimit() {
        if (!input.isFull()) {
            return;
        }
        execute(() -> {
            if (!closing && input.isFull() && input.readsAhead() && stillMs() > STANDSTILL_MS) {
                listener.stats().queryLimitDisconnections.increment();
                long bytes = input.waitingBytes();
                listener.warnings.inputLimit.happened(remoteAddress + ", " + bytes + " bytes of requests wait");
                close();
            }
        });
    }

    /** Returns the writer for the replies of a batch. {@link #endBatch} and {@link #send} must follow. */
    ReplyWriter beginBatch() {
        processing = true;
        worker.handler.beginBatch();
        worker.reply.reset();
        return worker.reply;
    }

    void endBatch() {
        processing = false;
    }

    /** Moves the replies to the output. */
    void send(ReplyWriter reply) {
        if (reply.isCut()) {
            closeOverLimit(reply.size());
            reply.reset();
            return;
        }
        Hold hold = worker.handler.hold(this, reply);
        if (holdsOfPipeline == UNTIL_SENT) {
            holdsOfPipeline = output.addedHolds() + (hold == null ? 0 : 1);
        }
        if (hold != null) {
            output.hold(hold);
            releaseHeld();
        } else if (reply.size() > 0 && !output.tryWrite(reply)) {
            reply.pieces().forEach(output::hold);
            releaseHeld();
        }
        reply.reset();
    }

    /** Sends the held output that may leave now, as far as the client takes it. Event loop only. */
    public void releaseHeld() {
        if (phase == Phase.ENDED) {
            return;
        }
        output.release();
        afterEvent();
        if (input.readsAhead()) {
            input.updateReading();
        }
        enforceOutputLimit();
        if (closing && !processing && !output.hasHeld()) {
            closeWhenSent();
        } else if (phase == Phase.ORPHANED && !closing && !input.mustWait()) {
            execute(this::continueReading); // no socket reports that there is room again
        }
    }

    private void chunkSent() {
        output.chunkSent();
        releaseHeld();
    }

    /** Processes requests that arrived while the connection was suspended or the client did not take its replies. */
    void continueReading() {
        if (closing || processing) {
            return;
        }
        if (!suspended) {
            input.processWaiting();
            flush();
        }
        if ((input.hasEnded() || input.isCutOff()) && !closing) {
            endHalfClosed();
        }
        input.updateReading();
    }

    /**
     * Handles a client that has closed its side of the connection. As in Redis, the requests that it sent before are
     * answered, except those from the first one that blocks. A request that waits for something that Redis doesn't wait
     * for, such as a script, still runs. The connection then stays open until the last reply is sent.
     */
    private void endHalfClosed() {
        if (suspended) {
            if ((awaitsStop && input.isCutOff()) || worker.handler.abandon(this)) {
                giveUpRequest();
                closeAfterReply(); // earlier replies may still wait for replicas
            }
        } else if (!input.mustWait() && input.waitingBytes() == 0) {
            closeAfterReply();
        }
    }

    /** Sends the replies that were written. Every read ends with this call. */
    void flush() {
        output.flush();
        afterEvent();
        enforceOutputLimit();
    }

    @Override
    public void channelWritabilityChanged(ChannelHandlerContext ctx) {
        if (ctx.channel().isWritable()) {
            // Deferred, since this call may come from a flush of the batch that is being processed.
            execute(this::continueReading);
        }
    }

    /**
     * Suspends the request that is being answered: it needs no reply now, and no further request is processed until the
     * connection is resumed.
     */
    public void suspend() {
        suspended = true;
    }

    /** Like {@link #suspend()}, for a request that gets no reply because the node stops. */
    public void suspendUntilStop() {
        suspend();
        awaitsStop = true;
    }

    /**
     * Like {@link #suspend()}, for a request that changes nothing any more and can take long. An example is a reply
     * that is pushed at the pace of the client.
     */
    public void suspendInBackground() {
        suspend();
        isInBackground = true;
    }

    /** Holds back messages that are pushed from now on, until the suspended request has its reply. */
    public void keepPushes() {
        pushesWait = true;
    }

    /**
     * Like {@link #suspend()}.
     *
     * @param newWhenGone called on the event loop if the request ends without {@link #resume}, for instance because the
     *     connection ends; it must cancel what the request waits for
     */
    public void suspend(Runnable newWhenGone) {
        whenGone = newWhenGone;
        suspend();
    }

    /** Like {@link #suspend(Runnable)}, for a command that may wait without end, such as BLPOP. */
    public void block(Runnable newWhenGone) {
        suspend(newWhenGone);
        isBlocked = true;
    }

    /** Ends a suspension without {@link #resume}, and cancels what the request waits for. Event loop only. */
    public void giveUpRequest() {
        Runnable forget = whenGone;
        endSuspension();
        suspendedBytes(0);
        if (forget != null) {
            forget.run();
        }
    }

    private void endSuspension() {
        suspended = false;
        isBlocked = false;
        isInBackground = false;
        whenGone = null;
    }

    /** Called after the handler has got {@code request}. A request that waits keeps its memory. */
    void countIfSuspended(byte[][] request) {
        if (suspended) {
            long bytes = 0;
            for (byte[] argument : request) {
                bytes += WAITING_ARGUMENT_BYTES + argument.length;
            }
            suspendedBytes(bytes > SMALL_REQUEST_BYTES ? bytes : 0);
        }
    }

    private void suspendedBytes(long bytes) {
        if (bytes != suspendedBytes) {
            suspendedBytes = bytes;
            activity.note();
        }
    }

    /** The memory of the suspended request; 0 if there is none, or a small one. */
    public long suspendedBytes() {
        return suspendedBytes;
    }

    public boolean isSuspended() {
        return suspended;
    }

    boolean isBlocked() {
        return isBlocked;
    }

    /** Ends a suspension: {@code late} writes the missing reply, then the next requests are processed. */
    public void resume(Consumer<ReplyWriter> late) {
        // Always a task of its own, since the caller may hold a slot's lock or be in the middle of another request.
        execute(() -> {
            if (!closing && suspended) {
                answerLate(late);
            }
        });
    }

    /** Ends a suspension by passing the request to the handler again. */
    public void retry(byte[][] arguments) {
        resume(reply -> worker.handler.request(this, arguments, reply));
    }

    /** Like {@link #resume}, for a request that has taken effect: sends its reply even if the connection will close. */
    public void resumeAnswered(Consumer<ReplyWriter> late) {
        execute(() -> {
            if (suspended && isOpen()) {
                answerLate(late);
            }
        });
    }

    private void answerLate(Consumer<ReplyWriter> late) {
        endSuspension();
        ReplyWriter reply = beginBatch();
        try {
            late.accept(reply);
        } finally {
            endBatch();
        }
        if (!suspended) {
            suspendedBytes(0);
        }
        send(reply);
        if (pushesWait && !suspended) {
            pushesWait = false;
            sendPushes();
        }
        if (closing) {
            closeWhenSent();
        } else {
            continueReading();
        }
    }

    /**
     * Sends a message that is not a reply, such as a pub/sub message. Messages keep the order of the calls. The array
     * must not change.
     *
     * @param isWanted called on the event loop right before the message is sent; if it returns false, the message is
     *     dropped
     */
    public void push(byte[] message, BooleanSupplier isWanted) {
        if (closing) {
            return;
        }
        if (output.pushes.add(message, isWanted)) {
            execute(this::sendPushes);
        } else if (output.arePushesOverLimit()) {
            // The event loop lags behind, so its own check of the limit would come too late.
            closing = true;
            loop().execute(() -> closeOverLimit(output.pushes.bytes()));
        }
        activity.note();
    }

    void sendPushes() {
        if (pushesWait) {
            return;
        }
        output.pushes.begin();
        if (closing) {
            output.pushes.clear();
            return;
        }
        output.pushes.drainTo(output::hold); // behind the replies that come first
        releaseHeld();
    }

    /** Writes the messages pushed so far into {@code reply}, before anything else is added to it. Event loop only. */
    public void takePushes(ReplyWriter reply) {
        output.pushes.drainTo(reply::raw);
    }

    /** Closes the connection if its client leaves too much output unread for too long. Event loop only. */
    public void enforceOutputLimit() {
        if (!closing && output.isOverLimit()) {
            closeOverLimit(output.pendingBytes());
        }
    }

    /** Closes the connection because its output takes too much memory. Counts and logs this. Event loop only. */
    public void closeOverLimit(long pendingBytes) {
        closing = true;
        isAborted = true;
        listener.stats().outputLimitDisconnections.increment();
        listener.warnings.outputLimit.happened(remoteAddress + ", " + pendingBytes + " bytes of output unread");
        output.pushes.clear();
        // Deferred, since this call may come from the middle of a request.
        loop().execute(this::closeNow);
    }

    /** Like {@link #close}, and frees the large strings of the output at once, unless they wait for a commit. */
    public void evict() {
        close();
        output.dropLargeStrings();
    }

    /** Closes the connection once the replies written so far are sent. Later requests are ignored. */
    public void closeAfterReply() {
        closing = true;
        if (!processing) {
            closeWhenSent();
        }
    }

    /** Like {@link #closeAfterReply}, for a client that does not expect the end and may send more. */
    public void dismiss() {
        input.cutOff();
        closeAfterReply();
    }

    void closeWhenSent() {
        if (phase == Phase.ORPHANED) {
            if (!output.hasHeld()) {
                close();
            }
            return;
        }
        if (input.isCutOff() || input.waitingBytes() > 0) {
            lingerOnClose();
        }
        input.updateReading();
        if (!output.hasHeld()) { // otherwise releaseHeld closes once that has been sent
            output.closeWhenSent();
        }
    }

    /** Says that the client of a closing connection may send more. That must not destroy its last replies. */
    void lingerOnClose() {
        if (!isAborted && context.pipeline().get(LingeringClose.class) == null) {
            context.pipeline().addFirst(new LingeringClose(listener::isFinishing));
        }
    }

    boolean isClosing() {
        return closing;
    }

    /**
     * Answers the requests that were read and then closes, as if the client had {@linkplain #endHalfClosed closed its
     * side}. Later requests do not run. Any thread may call it.
     */
    public void finish() {
        execute(() -> {
            if (!returnsToOrigin) {
                input.cutOff();
                continueReading();
            }
        });
    }

    /** Whether a request is suspended, and may still change something. Event loop only. */
    public boolean runsRequest() {
        return suspended && !isInBackground && !awaitsStop && !closing;
    }

    /** Whether a reply waits for its commit, and not only for the client. Event loop only. */
    public boolean awaitsCommit() {
        return output.awaitsCommit();
    }

    // ---- for a handoff ----

    /** A relayed client then needs all its input, and leaves by itself. So {@link #finish} does nothing. */
    void beginHandoff() {
        returnsToOrigin = origin != null;
    }

    boolean hasHeldOutput() {
        return output.hasHeld();
    }

    /** Whether no further input will be processed. */
    boolean hasInputEnded() {
        return input.hasEnded() || input.isCutOff();
    }

    /** Whether {@link #detach} would return the input without a gap. A relay does not know what was cut off here. */
    boolean canGiveInput() {
        return !input.isSkipping() && !(input.isCutOff() && origin != null);
    }

    /**
     * Ends the connection for the handler, and leaves the channel open. No output may be held.
     *
     * @param request the suspended request, which has not run; null if there is none
     * @return that request and all later input, as the client has sent it
     */
    List<byte[]> detach(byte @Nullable [][] request) {
        ReplyWriter unanswered = ReplyWriter.referring(SMALL_REQUEST_BYTES);
        if (request != null) {
            unanswered.bulks(renamed.asSent(request));
        }
        input.takeRest(unanswered);
        output.flush();
        end();
        context.pipeline().remove(this);
        return unanswered.pieces();
    }

    /** Processes input that was read before this connection began. {@code isAll} says that no more may follow. */
    void preload(List<byte[]> earlier, boolean isAll) {
        input.preload(earlier);
        if (isAll) {
            input.cutOff();
        }
        execute(this::continueReading);
    }

    Listener listener() {
        return listener;
    }

    Channel channel() {
        return context.channel();
    }

    EventLoop eventLoop() {
        return context.channel().eventLoop();
    }

    /** Closes the connection at once. Any thread may call it. */
    public void close() {
        isAborted = true;
        closing = true; // stops all other work for the client
        loop().execute(this::closeNow);
    }

    /** Closes the connection at once because of what the client has sent. Counts and logs this. */
    public void closeForProtocolError(String reason) {
        listener.stats().protocolErrors.increment();
        listener.warnings.badRequest.happened(remoteAddress + ", " + reason);
        close();
    }

    /** Whether the client still gets what is written now. Any thread may call it. */
    public boolean isServed() {
        return !closing && isOpen();
    }

    /** Runs a task on the connection's event loop. If it fails, the connection closes, since replies may be missing. */
    public void execute(Runnable task) {
        loop().execute(() -> runOrClose(task));
    }

    /**
     * Runs a task after the loop has looked at its sockets. Long work must go on in this way: Netty runs tasks that add
     * further tasks for a whole second before it serves other clients.
     */
    void executeAfterOthers(Runnable task) {
        loop().schedule(() -> runOrClose(task), 0, TimeUnit.NANOSECONDS);
    }

    private void runOrClose(Runnable task) {
        try {
            task.run();
            afterEvent();
        } catch (RuntimeException | Error e) {
            exceptionCaught(context, e);
        }
    }

    /** The connection's event loop. */
    public ScheduledExecutorService loop() {
        return context.channel().eventLoop();
    }

    /** Runs an action on the event loop when the socket has closed. */
    public void whenClosed(Runnable action) {
        context.channel().closeFuture().addListener(closed -> action.run());
    }

    /** Any thread may call it. */
    public boolean isSocketOpen() {
        return context.channel().isActive();
    }

    /** Whether requests wait until the client takes its replies. The answer stays when the socket closes. */
    public boolean waitsForClient() {
        return input.waitsForClient();
    }

    /** Whether the socket is open, or the last requests {@linkplain RequestHandler#finishesPipelines still run}. */
    public boolean isOpen() {
        return phase != Phase.ENDED && (isSocketOpen() || !isAborted && worker.handler.finishesPipelines(this));
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext ctx, Object event) {
        if (event instanceof ChannelInputShutdownEvent || event instanceof SslCloseCompletionEvent) {
            input.end();
            // Deferred, since requests that waited for the client to take its replies may be about to continue.
            execute(this::continueReading);
        } else if (event instanceof ChannelOutputShutdownEvent) {
            ctx.close(); // a write has failed, or the close lingers: nothing more can be sent
        }
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
        if (cause instanceof Error) {
            closing = true; // input may be lost, and closing can fail for lack of memory
        }
        if (cause instanceof IOException || cause.getCause() instanceof SSLException) {
            ctx.close();
            log.debug("Connection to {} failed: {}", remoteAddress, cause.toString());
            return;
        }
        isAborted = true;
        closeNow(); // first, since there may be no memory left for logging
        if (cause instanceof Exception) {
            listener.warnings.unexpected.happened(remoteAddress, cause);
        } else {
            Guard.tell(log, "Closing a connection after an unexpected error", cause);
        }
    }

    public NodeRuntime runtime() {
        return runtime;
    }

    /** Passes work to an event loop. Drops it if the loop has stopped, because its clients are gone then. */
    public static void unlessStopped(Runnable submission) {
        try {
            submission.run();
        } catch (RejectedExecutionException e) {
            log.debug("The node stops, and its clients are gone", e);
        }
    }
}
