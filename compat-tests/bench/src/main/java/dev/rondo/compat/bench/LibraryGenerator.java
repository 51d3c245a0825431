package dev.rondo.compat.bench;

import dev.rondo.server.resp.Ascii;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.stream.IntStream;
import org.HdrHistogram.Histogram;

/**
 * Plays the users of a {@link StringLoad} as threads that call a client {@link Library}. This is what applications do,
 * but it takes far more processor time than {@link LoadGenerator}.
 */
final class LibraryGenerator implements Generator {
    private final Target target;
    private final Load load;
    private final Library library;
    private final ExecutorService threads;
    private final List<Player> players;
    /** Guards the load and the latencies during a turn. */
    private final Object lock = new Object();

    private final Histogram latenciesNs = new Histogram(3);
    private Load.Hits hitsBefore;

    LibraryGenerator(Target target, Load load, int users) {
        this.target = target;
        this.load = load;
        library = target.protocol() == Target.Protocol.ETCD
                ? new EtcdLibrary(target, users)
                : new JedisLibrary(target, users);
        threads = Executors.newFixedThreadPool(users);
        players = IntStream.range(0, users)
                .mapToObj(number -> new Player(number, load.newUser()))
                .toList();
        hitsBefore = load.hits();
    }

    private final class Player {
        private final int number;
        private final Load.User user;
        private Load.Request request;

        Player(int number, Load.User user) {
            this.number = number;
            this.user = user;
            request = user.next(Load.Answer.NONE);
        }

        void playUntil(long endNs) {
            long answeredAtNs;
            do {
                long sentAtNs = System.nanoTime();
                Load.Answer answer = call();
                answeredAtNs = System.nanoTime();
                synchronized (lock) {
                    latenciesNs.recordValue(answeredAtNs - sentAtNs);
                    request = user.next(answer);
                }
            } while (answeredAtNs - endNs < 0);
        }

        private Load.Answer call() {
            byte[] key = Ascii.bytes(request.key());
            if (request.isRead()) {
                return new Load.Answer(library.get(number, key), "");
            }
            library.set(number, key, Wire.value(request.valueBytes()));
            return Load.Answer.NONE;
        }
    }

    @Override
    public Target target() {
        return target;
    }

    @Override
    public Turn takeTurn(double seconds) {
        long before = latenciesNs.getTotalCount();
        long startNs = System.nanoTime();
        long endNs = startNs + (long) (seconds * 1e9);
        CompletableFuture.allOf(players.stream()
                        .map(player -> CompletableFuture.runAsync(() -> player.playUntil(endNs), threads))
                        .toArray(CompletableFuture<?>[]::new))
                .join();
        return new Turn(latenciesNs.getTotalCount() - before, (System.nanoTime() - startNs) / 1e9);
    }

    @Override
    public boolean isFilled() {
        return load.isFilled();
    }

    @Override
    public Figures takeFigures() {
        Figures figures = Figures.of(latenciesNs, load.hits().percentSince(hitsBefore));
        latenciesNs.reset();
        hitsBefore = load.hits();
        return figures;
    }

    @Override
    public void close() {
        threads.shutdown();
        library.close();
    }
}
