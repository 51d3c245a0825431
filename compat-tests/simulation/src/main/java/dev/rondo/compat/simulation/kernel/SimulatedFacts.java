package dev.rondo.compat.simulation.kernel;

import dev.rondo.runtime.Heap;
import dev.rondo.runtime.ProcessFacts;
import java.util.function.LongConsumer;

/** A process that uses no resources, with a heap that is never collected or exhausted. All nodes share the real one. */
record SimulatedFacts(long pid) implements ProcessFacts, Heap {

    @Override
    public long residentBytes() {
        return 0;
    }

    @Override
    public CpuSeconds cpu() {
        return new CpuSeconds(0, 0, 0, 0);
    }

    @Override
    public long systemMemoryBytes() {
        return 0;
    }

    @Override
    public String executable() {
        return "";
    }

    @Override
    public long usedBytes() {
        return 0;
    }

    @Override
    public long committedBytes() {
        return 0;
    }

    @Override
    public Runnable afterFullCollections(LongConsumer listener) {
        return () -> {};
    }

    @Override
    public Probe newProbe() {
        return bytes -> false;
    }
}
