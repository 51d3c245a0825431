/** What a node knows of each connected client: its user, transaction, subscriptions and memory. */
@NullMarked
package dev.rondo.server.client;

import org.jspecify.annotations.NullMarked;
