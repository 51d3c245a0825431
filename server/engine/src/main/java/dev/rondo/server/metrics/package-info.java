/**
 * What a running node measures about itself: counters, durations and delays. Counters are updated without contention
 * and summed when they are read.
 */
@org.jspecify.annotations.NullMarked
package dev.rondo.server.metrics;
