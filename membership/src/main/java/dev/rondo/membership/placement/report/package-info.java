/** What a node tells the planner about its slots. */
@NullMarked
package dev.rondo.membership.placement.report;

import org.jspecify.annotations.NullMarked;
