package dev.rondo.compat.chaos.fault;

import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Says in at most two lines what the output of a node shows about threads that do not get on. */
final class ThreadClues {
    /** A report of the node's watchdog: the thread, the milliseconds, and the rest with the stacks. */
    private static final Pattern STALL =
            Pattern.compile("The thread (.+) has not moved for (\\d+) ms: (.*(?:\\n(?:\\tat |which is held by ).*)*+)");

    private static final String DUMP = "Full thread dump";
    /** A thread in a dump of the JVM: its name, state and stack. */
    private static final Pattern THREAD =
            Pattern.compile("\\n\"(.+)\" .*\\n +java.lang.Thread.State: (\\w+).*((?:\\n\\t.*)*+)");

    private static final Pattern STATE = Pattern.compile("\" is (\\w+)");
    /** The package and class, the method, and the line. */
    private static final Pattern FRAME = Pattern.compile("\\tat (?:\\S*/)?([\\w.$]+)\\.([\\w$<>]+)\\(.*:(\\d+)\\)");
    /** The classes that every thread passes, or in which the threads of the bus wait for their sockets. */
    private static final Pattern PLUMBING =
            Pattern.compile("dev\\.rondo\\.runtime\\.|\\.(MeteredIoHandler|RestartingThreads|Bus(Server)?Socket)\\b");

    /** Where the main thread waits once the node has started. */
    private static final String MAIN_AT_REST = "StopSequence.awaitStop";

    private ThreadClues() {}

    /** The longest stall that the node has logged, and the threads at work in its last dump. */
    static List<String> in(String output) {
        return Stream.concat(longestStall(output).stream(), lastDump(output).stream())
                .toList();
    }

    private static Optional<String> longestStall(String output) {
        return STALL.matcher(output)
                .results()
                .max(Comparator.<MatchResult, Boolean>comparing(
                                stall -> stall.group(3).contains("\tat "))
                        .thenComparingLong(stall -> Long.parseLong(stall.group(2))))
                .map(stall -> stall.group(1) + " did not move for " + stall.group(2) + " ms: "
                        + Stream.of(stall.group(3).split("which is held by "))
                                .map(ThreadClues::stalledAt)
                                .collect(Collectors.joining(", for a thread that is ")));
    }

    private static String stalledAt(String stack) {
        Optional<String> place =
                ownFrame(stack).or(() -> frames(stack).findFirst().map(ThreadClues::words));
        return STATE.matcher(stack)
                .results()
                .findFirst()
                .flatMap(state -> place.map(at -> state.group(1) + " in " + at))
                .orElse(stack);
    }

    /** Threads that wait come first. Leaves out those that run no code of the node, such as idle event loops. */
    private static Optional<String> lastDump(String output) {
        int start = output.lastIndexOf(DUMP);
        if (start < 0) {
            return Optional.empty();
        }
        List<String> threads = THREAD.matcher(output.substring(start))
                .results()
                .filter(thread -> !thread.group(3).contains(MAIN_AT_REST))
                .sorted(Comparator.comparing(thread -> thread.group(2).equals("RUNNABLE")))
                .flatMap(thread ->
                        ownFrame(thread.group(3))
                                .map(at -> thread.group(1) + " " + thread.group(2) + " in " + at)
                                .stream())
                .distinct()
                .toList();
        return Optional.of(threads.isEmpty() ? "all threads are idle" : String.join("; ", threads));
    }

    /** The innermost frame in the code of the node. */
    private static Optional<String> ownFrame(String stack) {
        return frames(stack)
                .filter(frame -> frame.group(1).startsWith("dev.rondo."))
                .filter(frame -> !PLUMBING.matcher(frame.group(1)).find())
                .findFirst()
                .map(ThreadClues::words);
    }

    private static Stream<MatchResult> frames(String stack) {
        return FRAME.matcher(stack).results();
    }

    private static String words(MatchResult frame) {
        String type = frame.group(1);
        return type.substring(type.lastIndexOf('.') + 1) + "." + frame.group(2) + ":" + frame.group(3);
    }
}
