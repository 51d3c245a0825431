package dev.rondo.membership.bus.data;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.membership.Identity;
import dev.rondo.membership.NodeId;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.BlockingDeque;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.LinkedBlockingDeque;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.IntConsumer;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** One node sends numbered messages to another one, over connections that fail. */
@Timeout(60)
final class DataLinksTest {
    private static final Identity FROM = node(1, 1);
    private static final Identity TO = node(2, 1);
    private static final Set<Identity> BOTH = Set.of(FROM, TO);
    private static final int DAMAGED = -1;

    private final BlockingDeque<Pipe> pipes = new LinkedBlockingDeque<>();
    private final ConcurrentLinkedDeque<Integer> heard = new ConcurrentLinkedDeque<>();
    private final AtomicInteger listening = new AtomicInteger();
    private volatile CompletableFuture<Void> thaw = CompletableFuture.completedFuture(null);
    private volatile boolean isUnreachable;
    private volatile Consumer<Pipe> onFirstPipe = pipe -> {};
    private final ConcurrentLinkedDeque<Integer> answers = new ConcurrentLinkedDeque<>();
    private volatile IntConsumer onMessage = number -> {};

    private final DataLinks receiver = new DataLinks(TO, this::connect, this::hear);
    private final DataLinks sender = new DataLinks(FROM, this::connect, this::hearAnswer);

    private static Identity node(int number, long incarnation) {
        return new Identity(new NodeId("%040x".formatted(number)), incarnation);
    }

    private DataConnection connect(Identity node) throws IOException {
        if (isUnreachable) {
            throw new IOException("unreachable: " + node);
        }
        Pipe pipe = new Pipe(receiver::accept);
        if (pipes.isEmpty()) {
            onFirstPipe.accept(pipe);
        }
        pipes.add(pipe);
        return pipe.caller;
    }

    /** A message has its number at both ends. */
    private void hear(Identity from, byte[] bytes, int offset, int length) {
        boolean isAlone = listening.incrementAndGet() == 1;
        thaw.join();
        ByteBuffer message = ByteBuffer.wrap(bytes);
        int number = message.getInt(offset);
        boolean isIntact = number == message.getInt(offset + length - Integer.BYTES);
        onMessage.accept(number);
        heard.add(isAlone && isIntact && from.equals(FROM) ? number : DAMAGED);
        listening.decrementAndGet();
    }

    private void hearAnswer(Identity from, byte[] bytes, int offset, int length) {
        answers.add(from.equals(TO) ? ByteBuffer.wrap(bytes, offset, length).getInt() : DAMAGED);
    }

    private boolean answerSized(int number, int bytes) {
        byte[] answer = ByteBuffer.allocate(1 + bytes).putInt(1, number).array();
        return receiver.answer(FROM, answer, 1, bytes);
    }

    private void answer(int number) {
        assertTrue(answerSized(number, DataLinks.MAX_ANSWER_BYTES));
    }

    private void expectAnswers(Integer... numbers) {
        eventually(() -> answers.contains(numbers[numbers.length - 1]));
        assertEquals(List.of(numbers), List.copyOf(answers));
    }

    private boolean sendSized(int number, int bytes) {
        byte[] message = new byte[bytes];
        ByteBuffer.wrap(message).putInt(0, number).putInt(bytes - Integer.BYTES, number);
        return sender.send(TO, message, 0, bytes);
    }

    private void send(int... numbers) {
        for (int number : numbers) {
            assertTrue(sendSized(number, 2000));
        }
    }

    private static void eventually(Callable<Boolean> condition) {
        Awaitility.await()
                .pollInterval(Duration.ofMillis(5))
                .atMost(Duration.ofSeconds(30))
                .until(condition);
    }

    private void expect(int... numbers) {
        eventually(() -> heard.contains(numbers[numbers.length - 1]));
        assertEquals(IntStream.of(numbers).boxed().toList(), List.copyOf(heard));
    }

    /** Returns the number of looks until the sender closes its connection, 100 at most. */
    private int looksUntilClosed(Pipe pipe) {
        int looks = 0;
        for (; looks < 100 && !pipe.caller.isClosed(); looks++) {
            sender.look();
        }
        return looks;
    }

    /** Sends until the next message would have to wait. */
    private int fillBacklog() {
        int count = Backlog.MAX_BYTES / DataLinks.MAX_MESSAGE_BYTES + 1;
        for (int number = 0; number < count; number++) {
            assertTrue(sendSized(number, DataLinks.MAX_MESSAGE_BYTES));
        }
        return count;
    }

    private CompletableFuture<Boolean> sendAndBlock(int number) {
        CompletableFuture<Boolean> sent = new CompletableFuture<>();
        Thread thread = new Thread(() -> sent.complete(sendSized(number, 100)));
        thread.start();
        eventually(() -> thread.getState() == Thread.State.WAITING);
        return sent;
    }

    @BeforeEach
    void join() {
        sender.viewChanged(BOTH);
        receiver.viewChanged(BOTH);
    }

    @AfterEach
    void allThreadsEnd() {
        thaw.complete(null);
        sender.close();
        receiver.close();
        eventually(() -> Thread.getAllStackTraces().keySet().stream()
                .noneMatch(thread -> thread.getName().matches("data-.*-00000000")));
    }

    @Test
    void everyMessageArrivesOnceAndInOrderThoughConnectionsBreak() {
        Random random = new Random(1);
        int count = 3000;
        for (int number = 0; number < count; number++) {
            assertTrue(sendSized(number, 8 + random.nextInt(1 << random.nextInt(18))));
            if (number % 150 == 149) {
                int arrived = number - random.nextInt(100);
                eventually(() -> heard.size() > arrived);
                pipes.getLast().reset();
            }
        }

        expect(IntStream.range(0, count).toArray());
        assertTrue(sender.brokenConnections() >= 19, sender.brokenConnections() + " broken connections");
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2, 3})
    void nothingIsLostIfTheFirstConnectionBreaksEarly(int frames) {
        onFirstPipe = pipe -> pipe.resetAfter(frames);

        send(1, 2, 3);

        expect(1, 2, 3);
    }

    @Test
    void theLastAnswerToEachMessageGoesBack() {
        onMessage = number -> {
            if (number != 2) {
                answer(-number - 10);
                answer(number);
            }
        };

        send(1, 2, 3);

        expectAnswers(1, 3);
    }

    @Test
    void answersAreReadWhileALongBacklogIsWritten() {
        onMessage = this::answer;
        isUnreachable = true;
        send(IntStream.range(0, 200).toArray());

        isUnreachable = false;

        expectAnswers(IntStream.range(0, 200).boxed().toArray(Integer[]::new));
    }

    @Test
    void onlyTheListenerCanAnswerAndOnlyBriefly() {
        List<Boolean> taken = new ArrayList<>();
        onMessage = number -> {
            taken.add(answerSized(number, DataLinks.MAX_ANSWER_BYTES + 1));
            taken.add(
                    CompletableFuture.supplyAsync(() -> answerSized(number, 4)).join());
            taken.add(receiver.answer(node(3, 1), new byte[4], 0, 4));
        };
        send(1);
        expect(1);

        assertEquals(List.of(false, false, false), taken);
        assertFalse(answerSized(1, 4));
    }

    @Test
    void anAnswerThatABrokenConnectionHasLostIsSentAgain() {
        onMessage = number -> {
            answer(number);
            pipes.getLast().reset();
        };

        send(1);

        expectAnswers(1);
    }

    @Test
    void aNewSessionGetsNoAnswerOfTheOldOne() {
        onMessage = this::answer;
        send(1);
        expectAnswers(1);

        sender.viewChanged(Set.of(FROM));
        sender.viewChanged(BOTH);
        send(2);

        expectAnswers(1, 2);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aWayBackThatIsBrokenOnPurposeDropsOnlyAnswers(boolean atCaller) {
        onFirstPipe = pipe -> (atCaller ? pipe.caller : pipe.called).dropsAnswers = true;
        onMessage = this::answer;
        int count = fillBacklog();

        assertTrue(sendSized(count, 100)); // needs a receipt

        expect(IntStream.rangeClosed(0, count).toArray());
        assertEquals(List.of(), List.copyOf(answers));
    }

    @Test
    void aReceiptThatIsTooShortEndsOnlyTheConnection() throws IOException {
        send(1);
        expect(1);

        pipes.getLast().called.write(new byte[7], 7);
        eventually(() -> sender.brokenConnections() == 1);
        send(2);

        expect(1, 2);
    }

    @Test
    void closingWaitsForTheListener() {
        thaw = new CompletableFuture<>();
        send(1);
        eventually(() -> listening.get() == 1);
        Thread closing = new Thread(receiver::close);
        closing.start();

        eventually(() -> closing.getState() == Thread.State.TIMED_WAITING);

        thaw.complete(null);
        eventually(() -> !closing.isAlive());
    }

    @Test
    void aSilentConnectionIsReplacedAndNothingIsLost() {
        send(1);
        expect(1);
        Pipe first = pipes.getLast();
        first.silence();
        CompletableFuture<Void> sending = CompletableFuture.runAsync(
                () -> send(IntStream.rangeClosed(2, 40).toArray()));

        eventually(() -> looksUntilClosed(first) < 100);

        expect(IntStream.rangeClosed(1, 40).toArray());
        sending.join();
        assertTrue(first.called.isClosed());
    }

    @Test
    void anIdleConnectionStays() {
        send(1);
        expect(1);

        // The first attempts can come before the acknowledgement.
        eventually(() -> looksUntilClosed(pipes.getLast()) == 100);
    }

    @Test
    void aSlowReceiverGetsMoreTimeButNeverTwoMessagesAtOnce() {
        thaw = new CompletableFuture<>();
        send(1, 2);
        eventually(() -> listening.get() == 1);
        assertEquals(DataSender.MIN_PATIENCE_LOOKS + 1, looksUntilClosed(pipes.getLast()));
        eventually(() -> pipes.size() == 2);
        CompletableFuture<Void> first = thaw;
        thaw = new CompletableFuture<>();
        first.complete(null);
        eventually(() -> heard.size() == 1 && listening.get() == 1);

        assertEquals(2 * DataSender.MIN_PATIENCE_LOOKS + 1, looksUntilClosed(pipes.getLast()));

        thaw.complete(null);
        expect(1, 2);
    }

    @Test
    void aReceiverThatHasForgottenTheSessionGetsNoMessageAgain() {
        send(1, 2, 3); // only the first asks for an acknowledgement
        expect(1, 2, 3);
        isUnreachable = true;
        receiver.viewChanged(Set.of(TO));
        eventually(() -> pipes.getLast().caller.isClosed() && !isRunning("data-from-00000000"));
        receiver.look();

        send(4);
        isUnreachable = false;

        expect(1, 2, 3, 4);
    }

    private static boolean isRunning(String name) {
        return Thread.getAllStackTraces().keySet().stream()
                .anyMatch(thread -> thread.getName().equals(name));
    }

    @Test
    void aMemberThatReturnsGetsNothingFromBeforeItLeft() {
        send(1);
        expect(1);
        isUnreachable = true;
        pipes.getLast().reset();
        send(2);

        sender.viewChanged(Set.of(FROM));
        assertFalse(sendSized(3, 100));
        isUnreachable = false;
        sender.viewChanged(BOTH);
        send(4);

        expect(1, 4);
    }

    @Test
    void aLateCallOfAnEarlierSessionLosesNothing() {
        send(1, 2);
        expect(1, 2);
        Pipe late = new Pipe(receiver::accept);
        pipes.getLast().silence();
        send(3);

        assertTrue(isAnswered(late, new Opening(FROM, TO, 7)));
        late.reset();
        eventually(late.called::isClosed);
        pipes.getLast().reset();

        expect(1, 2, 3);
    }

    @Test
    void aFullBacklogBlocksUntilTheReceiverTakesIt() {
        isUnreachable = true;
        int count = fillBacklog();
        CompletableFuture<Boolean> blocked = sendAndBlock(count);

        isUnreachable = false;

        assertTrue(blocked.join());
        expect(IntStream.rangeClosed(0, count).toArray());
    }

    @Test
    void aFullBacklogBlocksAtMostUntilTheReceiverLeaves() {
        isUnreachable = true;
        CompletableFuture<Boolean> blocked = sendAndBlock(fillBacklog());

        sender.viewChanged(Set.of(FROM));

        assertFalse(blocked.join());
    }

    @Test
    void aCallForAnotherIncarnationIsRefused() {
        assertFalse(isAnswered(new Pipe(receiver::accept), new Opening(FROM, node(2, 2), 7)));
    }

    @Test
    void onlyAFewOutsidersAreHeardButMembersAlways() {
        List<Pipe> calls = new ArrayList<>();
        for (int number = 0; number <= DataLinks.MAX_OUTSIDERS; number++) {
            Pipe call = new Pipe(receiver::accept);
            calls.add(call);
            Opening opening = new Opening(node(100 + number, 1), TO, 7);
            assertEquals(number < DataLinks.MAX_OUTSIDERS, isAnswered(call, opening));
        }
        send(1);
        expect(1);

        receiver.viewChanged(BOTH);

        assertTrue(calls.stream().allMatch(call -> call.called.isClosed()));
    }

    private static boolean isAnswered(Pipe call, Opening opening) {
        try {
            call.caller.write(opening.bytes(), opening.bytes().length);
            return call.caller.readNumber() == DataReceiver.UNKNOWN_SESSION;
        } catch (IOException closed) {
            return false;
        }
    }

    @Test
    void anAcknowledgementOfMessagesThatWereNeverSentEndsOnlyTheConnection() throws IOException {
        send(1);
        expect(1);

        pipes.getLast().called.writeNumber(99);
        eventually(() -> sender.brokenConnections() == 1);
        send(2);

        expect(1, 2);
    }

    @Test
    void emptyAndHugeMessagesAreRefused() {
        byte[] bytes = new byte[DataLinks.MAX_MESSAGE_BYTES + 1];

        assertThrows(IllegalArgumentException.class, () -> sender.send(TO, bytes, 0, 0));
        assertThrows(IllegalArgumentException.class, () -> sender.send(TO, bytes, 0, bytes.length));
    }
}
