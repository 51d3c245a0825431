package dev.rondo.server.cli.transfer;

import dev.rondo.server.backup.store.Progress;
import java.io.Console;
import java.io.PrintStream;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/** Shows progress: in a terminal as one line that changes, otherwise as a new line every ten seconds. Thread-safe. */
final class ProgressBar implements Progress, AutoCloseable {
    private static final int WIDTH = 30;

    private final String title;
    private final PrintStream out;

    private final boolean isTerminal =
            Optional.ofNullable(System.console()).filter(Console::isTerminal).isPresent();

    private final long periodNs = TimeUnit.MILLISECONDS.toNanos(isTerminal ? 100 : 10_000);
    private long shownAtNs = System.nanoTime();
    private long done;
    private long total;

    ProgressBar(String title, PrintStream out) {
        this.title = title;
        this.out = out;
    }

    @Override
    public synchronized void advanced(long newDone, long newTotal) {
        done = newDone;
        total = newTotal;
        if (System.nanoTime() - shownAtNs >= periodNs) {
            shownAtNs = System.nanoTime();
            show(isTerminal ? "\r" : "\n");
        }
    }

    private void show(String end) {
        if (total > 0) {
            int percent = (int) Math.min(100, 100 * done / total);
            int filled = WIDTH * percent / 100;
            out.printf(
                    Locale.ROOT,
                    "%-10s [%s%s] %3d%% of %d keys%s",
                    title,
                    "#".repeat(filled),
                    ".".repeat(WIDTH - filled),
                    percent,
                    total,
                    end);
            out.flush();
        }
    }

    @Override
    public synchronized void close() {
        show("\n");
    }
}
