package dev.rondo.membership.bus.protocol;

import java.util.Collection;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.jgroups.Address;
import org.jgroups.conf.ClassConfigurator;
import org.jgroups.protocols.VERIFY_SUSPECT2;
import org.jspecify.annotations.Nullable;

/**
 * Asks a suspected member whether it is alive, before it is excluded. Plain {@code VERIFY_SUSPECT2} checks for missing
 * answers once per timeout, even if nobody is suspected. So it keeps waking threads of an idle node, and a suspect has
 * between one and two timeouts to answer. This class checks every 20 ms, but only while it waits for an answer.
 *
 * <p>Any thread. Public because JGroups creates it by reflection; not for other use.
 */
public final class SuspectVerification extends VERIFY_SUSPECT2 {
    private static final int CHECK_MS = 20;

    private @Nullable Future<?> checks; // guarded by this; null while nobody is suspected

    /** Called by JGroups. */
    public SuspectVerification() {
        setId(ClassConfigurator.getProtocolId(VERIFY_SUSPECT2.class));
    }

    /** Does not call the superclass, because that would start its timer task. */
    @Override
    public synchronized void start() {
        running = true;
    }

    @Override
    protected synchronized void addSuspects(Collection<Address> members) {
        if (!running) {
            return;
        }
        super.addSuspects(members);
        if (checks == null) {
            // The task may block, because it passes the suspicion up the stack.
            checks = timer.scheduleWithFixedDelay(this, CHECK_MS, CHECK_MS, TimeUnit.MILLISECONDS, true);
        }
    }

    @Override
    public void run() {
        super.run();
        endChecksIfDone();
    }

    @Override
    public synchronized void stop() {
        super.stop();
        endChecksIfDone();
    }

    private synchronized void endChecksIfDone() {
        if (suspects.isEmpty() && checks != null) {
            checks.cancel(false);
            checks = null;
        }
    }
}
