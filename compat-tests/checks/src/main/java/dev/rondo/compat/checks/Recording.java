package dev.rondo.compat.checks;

import dev.rondo.compat.checks.history.Operation;
import dev.rondo.compat.checks.history.Transaction;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;

/** The requests of all {@link RecordingClient}s with their times and replies. Thread-safe. */
final class Recording {
    final SharedKeys registers = new SharedKeys("register");
    final SharedKeys lists = new SharedKeys("list");
    /** The names of two lists each, which are used in transactions. */
    final SharedKeys pairs = new SharedKeys("pair");

    final Queue<Operation> operations = new ConcurrentLinkedQueue<>();
    final Queue<Transaction> transactions = new ConcurrentLinkedQueue<>();
}
