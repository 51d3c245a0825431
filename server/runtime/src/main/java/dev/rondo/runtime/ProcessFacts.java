package dev.rondo.runtime;

/** What the operating system reports about the process of a node; 0 where it reports nothing. Thread-safe. */
public interface ProcessFacts {

    /** CPU seconds in user and system mode, of this process and of its child processes that have ended. */
    record CpuSeconds(double user, double system, double childUser, double childSystem) {}

    long pid();

    /** The resident memory of the process in bytes. */
    long residentBytes();

    CpuSeconds cpu();

    /** The memory of the machine or container in bytes, at the time of the first call. */
    long systemMemoryBytes();

    /** The path of the program that this process runs; empty if it is unknown. */
    String executable();
}
