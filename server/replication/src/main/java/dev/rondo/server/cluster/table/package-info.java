/** The commit modes async and replica: applies the planner's slot tables, and reports what this node holds. */
@NullMarked
package dev.rondo.server.cluster.table;

import org.jspecify.annotations.NullMarked;
