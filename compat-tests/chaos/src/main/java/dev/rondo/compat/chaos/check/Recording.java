package dev.rondo.compat.chaos.check;

import dev.rondo.compat.chaos.history.Operation;
import dev.rondo.compat.chaos.history.Transaction;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;

/** The requests of all {@link RecordingClient}s with their times and replies. Thread-safe. */
public final class Recording {
    final SharedKeys registers = new SharedKeys("register");
    final SharedKeys lists = new SharedKeys("list");
    /** The names of two lists each, which are used in transactions. */
    final SharedKeys pairs = new SharedKeys("pair");

    final Queue<Operation> operations = new ConcurrentLinkedQueue<>();
    final Queue<Transaction> transactions = new ConcurrentLinkedQueue<>();
}
