package dev.rondo.server.cli.support;

import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Lets a program finish its work after Ctrl-C. The process then ends with the program's own exit code. Thread-safe. */
public final class GracefulExit {
    private final CompletableFuture<Integer> exitCode = new CompletableFuture<>();
    private volatile boolean isAsked;
    private volatile @Nullable Thread hook;

    /** From now on, Ctrl-C only asks the program to end, and runs an action on another thread. */
    public void begin(Runnable whenAsked) {
        Thread thread = new Thread(() -> {
            isAsked = true;
            whenAsked.run();
            Runtime.getRuntime().halt(exitCode.join());
        });
        hook = thread;
        Runtime.getRuntime().addShutdownHook(thread);
    }

    /** Whether the program must end. */
    public boolean isAsked() {
        return isAsked;
    }

    /** Must be called as the last action of the program, with its exit code. Returns the code. */
    public int with(int code) {
        exitCode.complete(code);
        Thread thread = hook;
        if (thread != null) {
            try {
                Runtime.getRuntime().removeShutdownHook(thread); // the process may outlive the program
            } catch (IllegalStateException e) {
                // Ctrl-C has started the hook, which now ends the process with this code.
            }
        }
        return code;
    }
}
