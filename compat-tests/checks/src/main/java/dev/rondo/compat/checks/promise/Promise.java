package dev.rondo.compat.checks.promise;

import dev.rondo.compat.checks.cluster.Request;
import dev.rondo.compat.checks.fault.Fault;

/** What a form and a commit mode allow a fault to do, together with the faults that overlap it. */
sealed interface Promise permits RaftPromise, ShardedPromise, ReplicatedPromise {
    /**
     * Whether the fault may lose this acknowledged write.
     *
     * @param isRegister whether only one client writes the key, and each write replaces the whole value
     */
    boolean mayLose(Fault fault, Request write, boolean isRegister);

    /** Whether the fault may undo what this request has done or seen, even if the mode keeps acknowledged writes. */
    boolean mayUndo(Fault fault, Request request);

    /** Whether this request may have run on a primary that lacked acknowledged writes of another primary. */
    boolean mayShowOldData(Fault fault, Request read);

    /** Whether the keys of this request may be merged one by one, so that a transaction keeps only some of them. */
    boolean mayMergeByKey(Fault fault, Request request);
}
