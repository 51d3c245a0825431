/** The nodes of a cluster: their ids and addresses, and the settings that they share. */
@NullMarked
package dev.rondo.membership;

import org.jspecify.annotations.NullMarked;
