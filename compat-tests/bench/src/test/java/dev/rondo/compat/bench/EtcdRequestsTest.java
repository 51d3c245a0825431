package dev.rondo.compat.bench;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class EtcdRequestsTest {
    private final EtcdRequests requests = new EtcdRequests(100);

    @Test
    void everyRequestIsSentOnce() {
        AtomicInteger sent = new AtomicInteger();

        requests.run(List.of(() -> CompletableFuture.completedFuture(sent.incrementAndGet())), 16);

        assertEquals(100, sent.get());
        assertEquals(0, requests.refused());
    }

    @Test
    void refusedRequestsMakeTheRunFail() {
        Exception failure = assertThrows(
                IllegalStateException.class,
                () -> requests.run(List.of(() -> CompletableFuture.failedFuture(new Exception("no leader"))), 16));

        assertEquals("etcd refused 100 of 100 requests", failure.getMessage());
    }
}
