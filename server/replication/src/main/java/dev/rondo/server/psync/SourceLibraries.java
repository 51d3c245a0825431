package dev.rondo.server.psync;

import dev.rondo.runtime.NodeRuntime;
import dev.rondo.server.command.CommandException;
import dev.rondo.server.dispatch.LibraryChanges;
import dev.rondo.server.dispatch.NodeParts;
import dev.rondo.server.rdb.FunctionPayload;
import dev.rondo.server.resp.Ascii;
import dev.rondo.server.scripting.FunctionLibraries;
import dev.rondo.server.scripting.ScriptException;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;

/**
 * Applies the source's changes of function libraries. A group keeps libraries outside its log. So each change is
 * confirmed before the position advances, and may be repeated after a failover. The methods block.
 */
final class SourceLibraries {

    private final NodeRuntime runtime;
    private final NodeParts parts;

    SourceLibraries(NodeParts parts) {
        this.runtime = parts.runtime();
        this.parts = parts;
    }

    void replaceAll(List<byte[]> codes) throws IOException {
        restore(codes, FunctionLibraries.Restoring.FLUSH);
    }

    /** Applies a subcommand of FUNCTION. */
    void apply(SourceCommand command) throws IOException {
        byte[] last = command.argument(command.arguments().length - 1);
        switch (command.word(1)) {
            case "LOAD" -> restore(List.of(last), FunctionLibraries.Restoring.REPLACE);
            case "FLUSH" -> replaceAll(List.of());
            case "RESTORE" ->
                restore(
                        codesOf(command.argument(2)),
                        command.word(3).equals("FLUSH")
                                ? FunctionLibraries.Restoring.FLUSH
                                : FunctionLibraries.Restoring.REPLACE);
            case "DELETE" -> delete(Ascii.string(last));
            default -> throw UnfollowableException.of(command);
        }
    }

    private static List<byte[]> codesOf(byte[] payload) throws UnfollowableException {
        try {
            return FunctionPayload.parse(payload);
        } catch (FunctionPayload.FormatException e) {
            throw new UnfollowableException("the functions of the source can't be read: " + e.getMessage());
        }
    }

    private void delete(String name) throws IOException {
        change(libraries -> {
            if (libraries.all().stream().anyMatch(each -> each.name().equals(name))) {
                libraries.delete(name);
            }
        });
    }

    private void restore(List<byte[]> codes, FunctionLibraries.Restoring how) throws IOException {
        AtomicReference<String> refusal = new AtomicReference<>();
        change(libraries -> {
            try {
                parts.shared().checkLibraries(codes);
                libraries.restore(codes, how);
            } catch (CommandException e) {
                refusal.set(String.valueOf(e.getMessage()));
            }
        });
        if (refusal.get() != null) {
            throw new UnfollowableException("the functions of the source don't fit: " + refusal.get());
        }
    }

    private void change(LibraryChanges.Work work) throws IOException {
        CompletableFuture<CompletableFuture<String>> confirmation = new CompletableFuture<>();
        try {
            parts.scripts().libraryChanges().run(libraries -> {
                work.run(libraries);
                confirmation.complete(parts.shared().publishLibraries());
            });
        } catch (ScriptException e) {
            throw new UnfollowableException("a function library of the source can't be loaded: " + e.getMessage());
        }
        String error = runtime.join(runtime.join(confirmation));
        if (!error.isEmpty()) {
            throw new IOException(error);
        }
    }
}
