/**
 * The allocator for keys and values. It keeps records in long-lived arrays, so freed space is used again without the
 * garbage collector. It knows nothing of the contents. Start with {@link dev.rondo.server.slab.Slabs}.
 *
 * <p>Locks are taken in this order: the owner of a record, a stripe, a size class, the pool.
 */
@org.jspecify.annotations.NullMarked
package dev.rondo.server.slab;
