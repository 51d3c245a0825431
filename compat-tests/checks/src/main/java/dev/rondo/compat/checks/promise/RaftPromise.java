package dev.rondo.compat.checks.promise;

import dev.rondo.compat.checks.cluster.Request;
import dev.rondo.compat.checks.fault.Fault;

/** In mode {@code raft}, no fault excuses anything. A run must leave a quorum its disks. */
record RaftPromise() implements Promise {
    @Override
    public boolean mayLose(Fault fault, Request write, boolean isRegister) {
        return false;
    }

    @Override
    public boolean mayUndo(Fault fault, Request request) {
        return false;
    }

    @Override
    public boolean mayShowOldData(Fault fault, Request read) {
        return false;
    }

    @Override
    public boolean mayMergeByKey(Fault fault, Request request) {
        return false;
    }
}
