/**
 * Checked clients for pipelines, WATCH, scripts, commands that wait, expiry, eviction, and commands on several or all
 * keys. A {@code Scenario} plays short rounds, each on new keys. A {@code Round} holds the requests and their replies,
 * and judges them as a pure function. An {@code Anomaly} names the {@code Guarantee} that it breaks, because not every
 * commit mode gives every guarantee during a fault.
 */
@NullMarked
package dev.rondo.compat.checks.scenario;

import org.jspecify.annotations.NullMarked;
