package dev.rondo.server.net;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.netty.channel.ManualIoEventLoop;
import io.netty.channel.local.LocalIoHandler;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class ConnectionTasksTest {
    private final ManualIoEventLoop first = newLoop();
    private final ManualIoEventLoop second = newLoop();
    private final ConnectionTasks tasks = new ConnectionTasks(first);
    private final List<String> done = new ArrayList<>();

    private static ManualIoEventLoop newLoop() {
        return new ManualIoEventLoop(Thread.currentThread(), LocalIoHandler.newFactory());
    }

    @Test
    void aConnectionLeavesOnlyAfterItsTasks() {
        tasks.execute(() -> done.add("early"));
        assertFalse(tasks.tryLeave());

        first.runNow();

        assertEquals(List.of("early"), done);
        assertTrue(tasks.tryLeave());
    }

    @Test
    void longWorkGoesOnAfterTheOtherTasks() {
        tasks.execute(() -> {
            tasks.executeAfterOthers(() -> done.add("long work"));
            first.execute(() -> done.add("other, may leave: " + tasks.tryLeave()));
        });

        first.runNow();
        first.runNow();

        assertEquals(List.of("other, may leave: false", "long work"), done);
    }

    @Test
    void tasksDuringAMoveRunInOrderOnTheNewLoop() {
        assertTrue(tasks.tryLeave());
        tasks.execute(() -> done.add("a"));
        tasks.execute(() -> done.add("b"));
        second.runNow();
        tasks.arrive(second);
        tasks.execute(() -> done.add("c"));
        first.runNow();
        assertEquals(List.of(), done);

        second.runNow();

        assertEquals(List.of("a", "b", "c"), done);
        assertTrue(tasks.tryLeave());
    }
}
