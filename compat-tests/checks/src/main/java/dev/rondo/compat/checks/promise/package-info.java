/**
 * The page of guarantees as code. A {@code Promise} says what one fault may do to one request, in one form and commit
 * mode. {@code Excuses} asks it about all faults of a run. Whatever no fault excuses is a violation.
 */
@NullMarked
package dev.rondo.compat.checks.promise;

import org.jspecify.annotations.NullMarked;
