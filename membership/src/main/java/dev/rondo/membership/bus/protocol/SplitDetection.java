package dev.rondo.membership.bus.protocol;

import org.jgroups.Event;
import org.jgroups.conf.ClassConfigurator;
import org.jgroups.protocols.MERGE3;

/**
 * Finds nodes with different views, and has them merged. It gives up a comparison of views if this node's view changes
 * meanwhile. Plain {@code MERGE3} would start a merge of views that no longer exist, which can exclude a healthy
 * member. So it fails {@code SplitDetectionTest}.
 *
 * <p>Any thread. Public because JGroups creates it by reflection; not for other use.
 */
public final class SplitDetection extends MERGE3 {
    /** Called by JGroups. */
    public SplitDetection() {
        setId(ClassConfigurator.getProtocolId(MERGE3.class));
    }

    @Override
    public Object down(Event event) {
        if (event.getType() == Event.TMP_VIEW || event.getType() == Event.VIEW_CHANGE) {
            view_rsps.reset();
        }
        return super.down(event);
    }
}
