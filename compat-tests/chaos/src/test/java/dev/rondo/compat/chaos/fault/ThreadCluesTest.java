package dev.rondo.compat.chaos.fault;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import org.junit.jupiter.api.Test;

class ThreadCluesTest {
    private static final String READY = "12:00:01.000 INFO  NodeLifecycle - Ready to serve on port 7001\n";

    @Test
    void aNodeWithoutTroubleGivesNoClue() {
        assertEquals(List.of(), ThreadClues.in(READY));
    }

    @Test
    void theMainThreadOfAStartedNodeIsIdle() {
        String output = """
                Full thread dump OpenJDK 64-Bit Server VM (25.0.3 mixed mode):

                "main" #3 [75] prio=5 os_prio=0 cpu=1303.55ms waiting on condition  [0x00007f7ad09fd000]
                   java.lang.Thread.State: TIMED_WAITING (parking)
                \tat dev.rondo.server.bootstrap.StopSequence.awaitStop(StopSequence.java:214)
                """;

        assertEquals(List.of("all threads are idle"), ThreadClues.in(READY + output));
    }

    @Test
    void aStallWithAStackSaysMoreThanALongerOneWithout() {
        String first = "ERROR Watchdog - The thread event loop 0 has not moved for 5357 ms: it has not begun yet\n";
        String second = """
                ERROR Watchdog - The thread event loop 0 has not moved for 5207 ms: "client-5-1" is RUNNABLE
                \tat app//io.netty.channel.epoll.EpollIoHandler.processReady(EpollIoHandler.java:548)
                \tat app//dev.rondo.server.net.MeteredIoHandler.run(MeteredIoHandler.java:53)
                \tat java.base@25.0.3/java.lang.Thread.run(Thread.java:1474)
                WARN  Watchdog - The thread event loop 0 moves again, after 9291 ms
                """;

        assertEquals(
                List.of("event loop 0 did not move for 5357 ms: it has not begun yet"), ThreadClues.in(READY + first));
        assertEquals(
                List.of("event loop 0 did not move for 5207 ms: RUNNABLE in EpollIoHandler.processReady:548"),
                ThreadClues.in(READY + first + second));
    }

    @Test
    void aStallNamesTheOwnerOfTheLock() {
        String output = """
                ERROR Watchdog - The thread raft has not moved for 10020 ms: "transport-3-1" is WAITING on Sync@1
                \tat java.base@25.0.3/jdk.internal.misc.Unsafe.park(Native Method)
                \tat java.base@25.0.3/java.util.concurrent.locks.LockSupport.park(LockSupport.java:223)
                \tat app//dev.rondo.server.keyspace.Slot.lock(Slot.java:90)
                which is held by "raft-replayer" is BLOCKED on LeaderTerm@2
                \tat app//dev.rondo.raft.node.LeaderTerm.propose(LeaderTerm.java:81)
                """;

        assertEquals(
                List.of("raft did not move for 10020 ms: WAITING in Slot.lock:90,"
                        + " for a thread that is BLOCKED in LeaderTerm.propose:81"),
                ThreadClues.in(output));
    }

    @Test
    void theLastDumpShowsTheThreadsAtWorkAndFirstThoseThatWait() {
        String output = """
                Full thread dump OpenJDK 64-Bit Server VM (25.0.3 mixed mode):

                "main" #3 [75] prio=5 os_prio=0 cpu=1203.55ms runnable  [0x00007f7ad09fd000]
                   java.lang.Thread.State: RUNNABLE
                \tat dev.rondo.server.cli.Rondo.main(Rondo.java:47)

                Full thread dump OpenJDK 64-Bit Server VM (25.0.3 mixed mode):

                "raft-replayer" #70 [534] daemon prio=5 os_prio=0 cpu=172.00ms runnable  [0x00007f7ad08fd000]
                   java.lang.Thread.State: RUNNABLE
                \tat dev.rondo.server.types.list.ListNodes.<init>(ListNodes.java:14)

                "main" #3 [75] prio=5 os_prio=0 cpu=1303.55ms waiting on condition  [0x00007f7ad09fd000]
                   java.lang.Thread.State: TIMED_WAITING (parking)
                \tat jdk.internal.misc.Unsafe.park(java.base@25.0.3/Native Method)
                \t- parking to wait for  <0x00000000e8a00000> (a java.util.concurrent.FutureTask)
                \tat dev.rondo.runtime.Waits.get(Waits.java:65)
                \tat dev.rondo.server.bootstrap.state.StateThread.call(StateThread.java:103)

                "client-5-1" #55 [356] prio=5 os_prio=0 cpu=2.13ms runnable  [0x00007f7ad07fd000]
                   java.lang.Thread.State: RUNNABLE
                \tat io.netty.channel.epoll.Native.epollWait(Native Method)
                \tat dev.rondo.server.net.MeteredIoHandler.run(MeteredIoHandler.java:53)

                "rondo-bus-writer-/127.0.0.1:38334" #45 [315] daemon prio=5 os_prio=0 waiting on condition
                   java.lang.Thread.State: TIMED_WAITING (parking)
                \tat dev.rondo.membership.bus.BusSocket.writeQueue(BusSocket.java:110)
                """;

        assertEquals(
                List.of("main TIMED_WAITING in StateThread.call:103; raft-replayer RUNNABLE in ListNodes.<init>:14"),
                ThreadClues.in(output));
    }
}
