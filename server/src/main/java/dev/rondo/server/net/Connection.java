package dev.rondo.server.net;

import dev.rondo.server.resp.ProtocolException;
import dev.rondo.server.resp.ReplyWriter;
import dev.rondo.server.resp.RequestDecoder;
import dev.rondo.server.stats.Guard;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOutboundBuffer;
import io.netty.channel.EventLoop;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.channel.socket.ChannelOutputShutdownEvent;
import io.netty.handler.ssl.SslCloseCompletionEvent;
import io.netty.handler.ssl.SslHandler;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.Arrays;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The connection of one client. It decodes requests, passes them to the {@link RequestHandler} one after the other and
 * sends the replies in order, when {@link Flushes} decides. It processes no requests while one is suspended, and while
 * the client does not take its replies. So the memory for replies stays bounded.
 *
 * <p>Many clients write a whole pipeline before they read. Both sides would wait for ever if the connection did not
 * read then. So it reads ahead while its socket is full or a command blocks, up to {@code client-query-buffer-limit}.
 *
 * <p>Confined to its event loop, apart from {@link #resume}, {@link #push}, {@link #close} and the getters, which any
 * thread may call.
 *
 * <p>The class is long because reading, waiting and writing depend on one state: what may be read next depends on which
 * replies are still due.
 */
public final class Connection extends ChannelInboundHandlerAdapter {
    private static final Logger log = LoggerFactory.getLogger(Connection.class);
    private static final byte[] NOTHING = {};
    /** Size at which the replies of a batch are handed to the socket, even if the batch goes on. */
    private static final int SPILL_BYTES = 64 * 1024;
    /**
     * Maximum size of replies that go to the socket in one piece. The last reply usually goes beyond {@link
     * #SPILL_BYTES}.
     */
    private static final int MAX_DIRECT_BYTES = 2 * SPILL_BYTES;
    /** Maximum number of chunks of held output in a row. Then it is the turn of other clients. */
    private static final int CHUNKS_AT_ONCE = 4;
    /** At the limit of waiting input, a client is disconnected after this time without reading. */
    private static final long STANDSTILL_MS = 5000;

    private Worker worker;
    private final Listener listener;
    private final RequestDecoder decoder;
    private final Runnable finishRead = this::finishRead;
    private final Balancer.Movable movable = this::tryMove;
    private ChannelHandlerContext context;
    private ConnectionTasks tasks;
    private SocketOutput output;
    private Object session;
    private byte[] leftover = NOTHING; // the rest of the input that was processed last
    private final WaitingInput waiting = new WaitingInput(); // what comes after that
    private boolean isTurnDue; // whether a task will go on with the waiting input
    private volatile long movedAtNs = System.nanoTime(); // see stillMs
    private boolean processing;
    private int processedBytes; // size of the input that is being processed
    private boolean suspended;
    private boolean isBlocked; // it is suspended, and nothing says that this will end
    private boolean mustStay; // it was suspended, and objects of its event loop may still have tasks for it
    private int lastRead; // for Moderation
    private boolean pushesWait;
    private volatile @Nullable Runnable whenGone; // cancels what the suspended request waits for
    private volatile boolean closing;
    private boolean halfClosed;
    private final PushQueue pushes = new PushQueue();
    private final HeldOutput held;
    private boolean chunkUnderWay;
    private int undeliveredReads; // how many of its reads wait in SmallInputs
    private volatile OutputLimit outputLimit = OutputLimit.NONE;
    private long overSoftLimitSinceNs;
    private boolean usesTls;
    private boolean collectsInput; // whether it uses SmallInputs
    private String remoteAddress = "?:0";
    private String localAddress = "?:0";

    Connection(Worker worker, Listener listener) {
        this.worker = worker;
        this.listener = listener;
        this.held = new HeldOutput(listener.stats().shared);
        this.decoder = new RequestDecoder(worker.spares);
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

    /** Whether the client uses TLS. */
    public boolean usesTls() {
        return usesTls;
    }

    /** Whether the client runs on the same machine. */
    public boolean isFromThisHost() {
        return isFromThisHost(context.channel());
    }

    static boolean isFromThisHost(Channel channel) {
        return channel.remoteAddress() instanceof InetSocketAddress inet
                && inet.getAddress() != null
                && inet.getAddress().isLoopbackAddress();
    }

    static String text(SocketAddress address) {
        return address instanceof InetSocketAddress inet && inet.getAddress() != null
                ? inet.getAddress().getHostAddress() + ":" + inet.getPort()
                : "?:0";
    }

    /** Sets whether the client has authenticated. Until then, the decoder accepts only small requests. */
    public void authenticated(boolean yes) {
        decoder.authenticated(yes);
    }

    /** Sets the output limit. A client that leaves more output unread is disconnected. */
    public void outputLimit(OutputLimit limit) {
        outputLimit = limit;
    }

    /** Bytes of replies and messages that the client has not taken yet. */
    public long pendingOutputBytes() {
        ChannelOutboundBuffer buffer = context.channel().unsafe().outboundBuffer();
        return pushes.bytes()
                + held.bytes()
                + output.shortBytes()
                + (buffer == null ? 0 : buffer.totalPendingWriteBytes());
    }

    /** The number of buffers that wait in the socket's queue. */
    public int pendingOutputPieces() {
        ChannelOutboundBuffer buffer = context.channel().unsafe().outboundBuffer();
        return buffer == null ? 0 : buffer.size();
    }

    /** The socket's file descriptor, or -1 if the transport does not provide it. */
    public int fileDescriptor() {
        return context.channel() instanceof EpollSocketChannel socket
                ? socket.fd().intValue()
                : -1;
    }

    /** Bytes of received requests that have no reply yet. A batch counts in full until all of it is answered. */
    public long pendingInputBytes() {
        return processedBytes + leftover.length + waiting.bytes() + decoder.pendingBytes();
    }

    /** Creates a connection to another server, which belongs to the same event loop. */
    Upstream newUpstream(Upstream.Events events) {
        return new Upstream(
                worker::input, worker.buffers, context.channel().eventLoop(), listener.stats().shared, events);
    }

    // ---- requests ----

    @Override
    public void channelActive(ChannelHandlerContext ctx) {
        context = ctx;
        tasks = new ConnectionTasks(ctx.executor());
        usesTls = ctx.pipeline().get(SslHandler.class) != null;
        collectsInput = !usesTls && worker.handler.wantsUpcomingKeys();
        output = new SocketOutput(ctx, worker.shortReplies, usesTls);
        if (!usesTls) {
            ctx.channel().config().setRecvByteBufAllocator(SocketBuffers.forReads(() -> worker.buffers, 1));
        }
        remoteAddress = text(ctx.channel().remoteAddress());
        localAddress = text(ctx.channel().localAddress());
        session = worker.handler.opened(this);
        listener.opened(this);
        ctx.read();
    }

    @Override
    public void channelInactive(ChannelHandlerContext ctx) {
        if (session != null) {
            if (!closing && !suspended && !waiting.isEmpty()) {
                log.warn(
                        "{} has gone without reading. {} bytes of its requests did not run",
                        remoteAddress,
                        waiting.bytes());
            }
            closing = true;
            leftover = NOTHING;
            waiting.clear();
            pushes.clear();
            held.clear();
            output.dropShortReply();
            listener.closed(this);
            giveUpRequest();
            worker.handler.closed(this);
        }
    }

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object message) {
        ByteBuf bytes = (ByteBuf) message;
        int received = bytes.readableBytes();
        listener.stats().received(received);
        lastRead = worker.moderation.read(lastRead);
        byte[] input;
        try {
            if (received <= SmallInputs.MAX_BYTES && collectsInput) {
                worker.smallInputs.add(this, bytes, ctx.executor());
                undeliveredReads++;
                return;
            }
            worker.smallInputs.deliver(); // they were read first
            input = worker.input(received);
            bytes.readBytes(input, 0, received);
        } finally {
            bytes.release();
        }
        take(input, 0, received);
    }

    /** Called by {@link SmallInputs} when it is the turn of this input. */
    void takeSmallInput(byte[] input, int from, int to) {
        undeliveredReads--;
        try {
            take(input, from, to);
            worker.flushes.add(finishRead, context.executor());
        } catch (RuntimeException | Error e) {
            closing = true; // even if there is no memory for closing, since a part of the input is lost
            exceptionCaught(context, e);
        }
    }

    /** Processes new input, or keeps it for later. */
    private void take(byte[] input, int from, int to) {
        if (closing) { // input after the last request that gets a reply
            return;
        }
        if (mustWait() || !waiting.isEmpty()) {
            keepWaiting(input, from, to);
        } else if (leftover.length == 0) {
            process(input, from, to);
        } else {
            int kept = leftover.length;
            leftover = Arrays.copyOf(leftover, kept + to - from);
            System.arraycopy(input, from, leftover, kept, to - from);
            processLeftover();
        }
    }

    private boolean mustWait() {
        return suspended || !context.channel().isWritable();
    }

    private void keepWaiting(byte[] input, int from, int to) {
        waiting.add(input, from, to);
        movedAtNs = System.nanoTime();
        updateReading();
    }

    /**
     * Whether requests wait for something that may need the client to finish writing first. Waits for replicas, the
     * disk or a moving slot end by themselves, so they don't count.
     */
    private boolean readsAhead() {
        ChannelOutboundBuffer buffer = context.channel().unsafe().outboundBuffer();
        boolean isSocketFull = buffer != null && !buffer.isWritable() && !buffer.isEmpty();
        return (isSocketFull || isBlocked) && decoder.isAuthenticated();
    }

    private boolean hasRoomForInput() {
        return waiting.bytes() <= listener.settings().maxQueryBytes();
    }

    /** The time since waiting input last grew, or a piece of held output was sent. Any thread may call it. */
    public long stillMs() {
        return TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - movedAtNs);
    }

    /** Closes the connection if its client and this node wait for each other. Call it regularly, from any thread. */
    public void enforceInputLimit() {
        if (hasRoomForInput()) {
            return;
        }
        execute(() -> {
            if (!closing && !hasRoomForInput() && readsAhead() && stillMs() > STANDSTILL_MS) {
                listener.stats().queryLimitDisconnections.increment();
                log.warn(
                        "Closing {}: {} bytes of its requests wait, and it does not read",
                        remoteAddress,
                        waiting.bytes());
                close();
            }
        });
    }

    private void processLeftover() {
        byte[] input = leftover;
        leftover = NOTHING;
        process(input, 0, input.length);
    }

    @Override
    public void channelReadComplete(ChannelHandlerContext ctx) {
        if (undeliveredReads == 0) { // otherwise takeSmallInput does this
            worker.flushes.add(finishRead, ctx.executor());
        }
    }

    /** Sends the replies to what was read, and reads on if the client takes them. */
    private void finishRead() {
        try {
            if (isOpen()) {
                flush();
                updateReading();
            }
        } catch (RuntimeException | Error e) { // the caller goes on with other connections
            exceptionCaught(context, e);
        }
    }

    private void process(byte[] input, int from, int limit) {
        ReplyWriter reply = worker.reply;
        reply.reset();
        processing = true;
        processedBytes = limit - from;
        worker.handler.beginBatch();
        ListenerSettings settings = listener.settings();
        decoder.limits(settings.maxBulkBytes(), settings.maxQueryBytes());
        decoder.position(from);
        try {
            RequestBatch batch = worker.batch;
            boolean goesOn = !closing;
            while (goesOn && batch.fill(decoder, input, limit)) {
                worker.handler.upcoming(this, batch.requests(), batch.size());
                try {
                    if (worker.handler.couldUseHelp()) {
                        worker.balancer.willAnswer(movable, batch.size());
                    }
                    worker.flushes.willAnswer(batch.size());
                    goesOn = answer(batch, reply);
                } finally {
                    worker.handler.upcomingEnded();
                }
            }
        } catch (ProtocolException e) {
            refuse(e, reply);
        } finally {
            processing = false;
            processedBytes = 0;
        }
        if (!closing) {
            keep(input, decoder.position(), limit);
        }
        send(reply);
        if (closing) {
            closeWhenSent();
        }
    }

    /** Answers requests one after the other. Returns false if no further request can be answered now. */
    private boolean answer(RequestBatch batch, ReplyWriter reply) throws ProtocolException {
        RequestHandler handler = worker.handler;
        boolean isWritable = context.channel().isWritable(); // in this loop, only sending changes it
        for (int i = 0; i < batch.size(); i++) {
            byte[][] request = batch.take(i);
            handler.request(this, request, reply);
            if (handler.tryReclaim(request)) {
                worker.spares.add(request);
            }
            if (reply.size() >= SPILL_BYTES) {
                send(reply);
                output.flush();
                isWritable = context.channel().isWritable();
            }
            if (suspended || closing || !isWritable) {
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
        log.info("Closing {}: {}", remoteAddress, e.getMessage());
        closing = true;
    }

    private void keep(byte[] input, int from, int to) {
        leftover = from == to ? NOTHING : Arrays.copyOfRange(input, from, to);
    }

    private void send(ReplyWriter reply) {
        Hold hold = worker.handler.hold(this, reply);
        if (hold != null) {
            held.add(hold);
            releaseHeld();
        } else if (reply.size() == 0) {
            return;
        } else if (reply.size() <= MAX_DIRECT_BYTES && !reply.hasReferences() && held.isEmpty() && isKeepingUp()) {
            listener.stats().sent(reply.size());
            output.write(reply.array(), reply.size());
        } else {
            reply.pieces().forEach(held::add);
            releaseHeld();
        }
        reply.reset();
    }

    /** Whether the socket has taken almost all output so far. */
    private boolean isKeepingUp() {
        ChannelOutboundBuffer buffer = context.channel().unsafe().outboundBuffer();
        return buffer == null || buffer.totalPendingWriteBytes() <= SPILL_BYTES;
    }

    /** Sends the held output that may leave now, as far as the client takes it. Event loop only. */
    public void releaseHeld() {
        for (int chunks = 1; !chunkUnderWay && isOpen(); chunks++) {
            ByteBuf chunk = held.next(worker.buffers::forWrite);
            if (chunk == null) {
                break;
            }
            listener.stats().sent(chunk.readableBytes());
            ChannelFuture sent = output.writeAndFlush(chunk);
            if (!sent.isDone() || chunks == CHUNKS_AT_ONCE) {
                chunkUnderWay = true;
                sent.addListener(done -> executeAfterOthers(this::chunkSent));
            }
        }
        held.limit(context.channel());
        if (readsAhead()) {
            updateReading();
        }
        enforceOutputLimit();
        if (closing && !processing && held.isEmpty()) {
            closeWhenSent();
        }
    }

    private void chunkSent() {
        chunkUnderWay = false;
        movedAtNs = System.nanoTime();
        releaseHeld();
    }

    private void updateReading() {
        boolean read;
        if (closing) {
            read = !halfClosed; // the input is dropped, but the client may take its last replies only after writing it
        } else {
            read = mustWait() ? readsAhead() && hasRoomForInput() : waiting.isEmpty();
        }
        if (context.channel().config().isAutoRead() != read) {
            context.channel().config().setAutoRead(read);
        }
    }

    /** Processes requests that arrived while the connection was suspended or the client did not take its replies. */
    private void continueReading() {
        if (closing || processing) {
            return;
        }
        if (!suspended) {
            if (leftover.length > 0 && !mustWait()) {
                processLeftover();
            }
            if (canTakeTurn() && !isTurnDue) {
                takeTurn();
            }
            flush();
        }
        if (halfClosed && !closing) {
            endHalfClosed();
        }
        updateReading();
    }

    private boolean canTakeTurn() {
        return !waiting.isEmpty() && !mustWait() && !closing;
    }

    /** Processes a part of the waiting input. The next part comes after the requests of other clients. */
    private void takeTurn() {
        leftover = waiting.takeBehind(leftover);
        processLeftover();
        if (!waiting.isEmpty()) {
            isTurnDue = true;
            executeAfterOthers(() -> {
                isTurnDue = false;
                continueReading();
            });
        }
    }

    /**
     * Handles a client that has closed its side of the connection. As in Redis, the requests that it sent before are
     * answered, except those from the first one that blocks. A request that waits for something that Redis doesn't wait
     * for, such as a script, still runs. The connection then stays open until the last reply is sent.
     */
    private void endHalfClosed() {
        if (suspended) {
            if (worker.handler.abandon(this)) {
                giveUpRequest();
                closeAfterReply(); // earlier replies may still wait for replicas
            }
        } else if (!mustWait() && waiting.isEmpty()) {
            closeAfterReply();
        }
    }

    private void flush() {
        output.flush();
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
        mustStay = true;
    }

    /**
     * Like {@link #suspend(Runnable)}, but the connection may move to another event loop after it was resumed. So no
     * object of the present loop may refer to the request.
     */
    public void suspendMovable(Runnable newWhenGone) {
        whenGone = newWhenGone;
        suspended = true;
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
        if (forget != null) {
            forget.run();
        }
    }

    private void endSuspension() {
        suspended = false;
        isBlocked = false;
        whenGone = null;
    }

    public boolean isSuspended() {
        return suspended;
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
        processing = true;
        worker.handler.beginBatch();
        worker.reply.reset();
        try {
            late.accept(worker.reply);
        } finally {
            processing = false;
        }
        send(worker.reply);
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
        if (pushes.add(message, isWanted)) {
            execute(this::sendPushes);
        } else if (outputLimit.isOverHard(pushes.bytes())) {
            // The event loop lags behind, so its own check of the limit would come too late.
            closing = true;
            tasks.execute(() -> closeOverLimit(pushes.bytes()));
        }
    }

    private void sendPushes() {
        if (pushesWait) {
            return;
        }
        pushes.begin();
        if (closing) {
            pushes.clear();
            return;
        }
        pushes.drainTo(held::add); // behind the replies that come first
        releaseHeld();
    }

    /** Writes the messages pushed so far into {@code reply}, before anything else is added to it. Event loop only. */
    public void takePushes(ReplyWriter reply) {
        pushes.drainTo(reply::raw);
    }

    /** Closes the connection if its client leaves too much output unread for too long. Event loop only. */
    public void enforceOutputLimit() {
        OutputLimit limit = outputLimit;
        if (limit.isNone() || closing) {
            return;
        }
        long pending = pendingOutputBytes();
        long now = System.nanoTime();
        if (!limit.isOverSoft(pending)) {
            overSoftLimitSinceNs = 0;
        } else if (overSoftLimitSinceNs == 0) {
            overSoftLimitSinceNs = now;
        }
        if (limit.isOver(pending, overSoftLimitSinceNs == 0 ? 0 : now - overSoftLimitSinceNs)) {
            closeOverLimit(pending);
        }
    }

    /** Closes the connection because its output takes too much memory. Counts and logs this. Event loop only. */
    public void closeOverLimit(long pendingBytes) {
        closing = true;
        listener.stats().outputLimitDisconnections.increment();
        log.warn("Closing {}: it left {} bytes of output unread", remoteAddress, pendingBytes);
        pushes.clear();
        // Deferred, since this call may come from the middle of a request.
        tasks.execute(context::close);
    }

    /** Closes the connection once the replies written so far are sent. Later requests are ignored. */
    public void closeAfterReply() {
        closing = true;
        if (!processing) {
            closeWhenSent();
        }
    }

    private void closeWhenSent() {
        updateReading();
        if (!held.isEmpty()) {
            return; // releaseHeld closes once that has been sent
        }
        output.writeAndFlush(Unpooled.EMPTY_BUFFER).addListener(ChannelFutureListener.CLOSE);
    }

    /** Closes the connection at once. Any thread may call it. */
    public void close() {
        closing = true; // stops all other work for the client
        tasks.execute(context::close);
    }

    /** Closes the connection at once because of what the client has sent. Counts and logs this. */
    public void closeForProtocolError(String reason) {
        listener.stats().protocolErrors.increment();
        log.info("Closing {}: {}", remoteAddress, reason);
        close();
    }

    /** Whether the client still gets what is written now. Any thread may call it. */
    public boolean isServed() {
        return !closing && isOpen();
    }

    /** Runs a task on the connection's event loop. If it fails, the connection closes, since replies may be missing. */
    public void execute(Runnable task) {
        tasks.execute(() -> runOrClose(task));
    }

    private void executeAfterOthers(Runnable task) {
        tasks.executeAfterOthers(() -> runOrClose(task));
    }

    private void runOrClose(Runnable task) {
        try {
            task.run();
        } catch (RuntimeException | Error e) {
            exceptionCaught(context, e);
        }
    }

    /** The connection's present event loop. After {@link #suspend()}, the connection stays on it. */
    public ScheduledExecutorService loop() {
        return tasks.loop();
    }

    /** Whether the socket is open. */
    public boolean isOpen() {
        return context.channel().isActive();
    }

    // ---- moving to another event loop ----

    /** See {@link Balancer.Movable#tryMove}. A connection moves only while nothing on its loop refers to it. */
    boolean tryMove(EventLoop target, Runnable whenLeft) {
        boolean mayMove = !usesTls && !suspended && !mustStay;
        boolean isAnswered = undeliveredReads == 0 && waiting.isEmpty() && worker.flushes.isEmpty();
        boolean isSent = held.isEmpty() && !chunkUnderWay && output.isEmpty();
        return mayMove
                && isAnswered
                && isSent
                && !halfClosed
                && isServed()
                && new Move(context.channel(), tasks, this::adopt, () -> channelInactive(context), listener.stats())
                        .tryBegin(target, whenLeft);
    }

    /** Replaces everything that belongs to an event loop. Called on that loop, before it reads. */
    private void adopt(EventLoop loop) {
        worker = worker.sibling(loop);
        decoder.spares(worker.spares);
        output = new SocketOutput(context, worker.shortReplies, usesTls);
        worker.handler.adopt(this);
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext ctx, Object event) {
        if (event instanceof ChannelInputShutdownEvent || event instanceof SslCloseCompletionEvent) {
            if (undeliveredReads > 0) {
                worker.smallInputs.deliver(); // Netty may close the channel next
            }
            halfClosed = true;
            // Deferred, since requests that waited for the client to take its replies may be about to continue.
            execute(this::continueReading);
        } else if (event instanceof ChannelOutputShutdownEvent) {
            ctx.close(); // a write has failed, so nothing more can be sent
        }
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
        if (undeliveredReads > 0 && cause instanceof IOException) {
            tasks.execute(ctx::close); // requests that have arrived before a reset still run
        } else {
            ctx.close(); // first, since there may be no memory left for logging
        }
        if (cause instanceof IOException || cause.getCause() instanceof SSLException) {
            log.debug("Connection to {} failed: {}", remoteAddress, cause.toString());
        } else {
            Guard.tell(log, "Closing a connection after an unexpected error", cause);
        }
    }
}
