/**
 * What a client has built up with its commands: login, options, transaction, subscriptions, tracking, and the wait of a
 * blocking command. These classes know no connection and no dispatcher. So they are all that another node would need to
 * go on with the session.
 */
@NullMarked
package dev.rondo.server.client.session;

import org.jspecify.annotations.NullMarked;
