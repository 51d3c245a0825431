package dev.rondo.server.dispatch;

import dev.rondo.runtime.NodeRuntime;
import dev.rondo.server.scripting.FunctionLibraries;
import dev.rondo.server.scripting.LibraryAnnouncement;
import dev.rondo.server.scripting.ScriptException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Consumer;

/**
 * Applies changes of the function libraries that do not come from clients, but from other nodes or from the disk. They
 * run on the first script thread, like the functions. Thread-safe.
 */
public final class LibraryChanges {
    private static final int MAX_ATTEMPTS = 5;

    private final NodeRuntime runtime;
    private final FunctionLibraries libraries;
    private final Consumer<ScriptTask> firstThread;

    /** @param firstThread queues a task for the first script thread */
    LibraryChanges(NodeRuntime runtime, FunctionLibraries libraries, Consumer<ScriptTask> firstThread) {
        this.runtime = runtime;
        this.libraries = libraries;
        this.firstThread = firstThread;
    }

    /** Called when another node has loaded, replaced or deleted a library. */
    public void follow(LibraryAnnouncement announced) {
        firstThread.accept(new ChangeElsewhere(announced));
    }

    /**
     * Applies a change from another node. That node sends each change only once, so an attempt that fails, for example
     * for lack of memory, is repeated.
     */
    private final class ChangeElsewhere implements ScriptTask {
        private final LibraryAnnouncement announced;
        private int attempts;

        ChangeElsewhere(LibraryAnnouncement announced) {
            this.announced = announced;
        }

        @Override
        public void runOn(ScriptRunner runner) {
            attempts++;
            libraries.take(announced);
        }

        @Override
        public void failed() {
            if (attempts < MAX_ATTEMPTS) {
                firstThread.accept(this);
            }
        }
    }

    /** Applies a change that this node has kept on disk. Returns when that is done. */
    public void restore(LibraryAnnouncement announced) {
        runSafe(all -> all.take(announced));
    }

    private void runSafe(Consumer<FunctionLibraries> work) {
        try {
            run(work::accept);
        } catch (ScriptException e) {
            throw new IllegalStateException(e);
        }
    }

    /** Waits until all earlier changes are applied. */
    public void awaitApplied() {
        runSafe(all -> {});
    }

    /** A change of the function libraries. */
    @FunctionalInterface
    public interface Work {
        void run(FunctionLibraries libraries) throws ScriptException;
    }

    /** Changes the libraries when the node starts. Returns when that is done. */
    public void run(Work work) throws ScriptException {
        CompletableFuture<Void> done = new CompletableFuture<>();
        firstThread.accept(new ScriptTask() {
            @Override
            public void runOn(ScriptRunner runner) {
                try {
                    work.run(libraries);
                    done.complete(null);
                } catch (ScriptException e) {
                    done.completeExceptionally(e);
                }
            }

            @Override
            public void failed() {
                done.completeExceptionally(new IllegalStateException("the libraries can't be changed"));
            }
        });
        try {
            runtime.join(done);
        } catch (CompletionException e) {
            if (e.getCause() instanceof ScriptException refused) {
                throw refused;
            }
            throw e;
        }
    }
}
