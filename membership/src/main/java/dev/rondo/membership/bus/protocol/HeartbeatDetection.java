package dev.rondo.membership.bus.protocol;

import dev.rondo.runtime.Copies;
import java.util.Set;
import org.jgroups.Address;
import org.jgroups.Message;
import org.jgroups.View;
import org.jgroups.conf.ClassConfigurator;
import org.jgroups.protocols.FD_ALL3;
import org.jgroups.protocols.VERIFY_SUSPECT2;
import org.jgroups.util.MessageBatch;

/**
 * Failure detection by heartbeats. Every message counts as a heartbeat, except messages to nodes outside the view.
 * These must not keep the sender in the receiver's view: a node that hears nobody has excluded all others, and they
 * must exclude it too. Such a node still sends notices, and JGroups repeats its unacknowledged messages for 10 s.
 *
 * <p>A silent member is asked once more before it is excluded. This question and its answer overtake other messages.
 * The answer always keeps its sender in the view, because it proves that the sender hears this node.
 *
 * <p>Plain {@code FD_ALL3} fails {@code HeartbeatDetectionTest}.
 *
 * <p>Any thread. Public because JGroups creates it by reflection; not for other use.
 */
public final class HeartbeatDetection extends FD_ALL3 {
    private static final short VERIFICATION = ClassConfigurator.getProtocolId(VERIFY_SUSPECT2.class);

    /** JGroups has no flags for applications, so this one is borrowed from a protocol that is not in the stack. */
    private static final Message.Flag TO_OUTSIDER = Message.Flag.RSVP_NB;

    private volatile Set<Address> inView = Set.of();

    /** Called by JGroups. */
    public HeartbeatDetection() {
        setId(ClassConfigurator.getProtocolId(FD_ALL3.class));
    }

    @Override
    protected void handleViewChange(View view) {
        inView = Copies.setOf(view.getMembers());
        super.handleViewChange(view);
    }

    @Override
    public Object down(Message message) {
        Address receiver = message.getDest();
        if (receiver != null && !inView.contains(receiver)) {
            message.setFlag(TO_OUTSIDER);
        } else if (message.isFlagSet(TO_OUTSIDER)) { // a repetition, and the receiver is a member again
            message.clearFlag(TO_OUTSIDER);
        }
        if (message.getHeader(VERIFICATION) != null) {
            // A suspect must answer quickly. Ordered messages can wait longer, behind a view.
            message.setFlag(Message.Flag.OOB);
        }
        return super.down(message);
    }

    @Override
    public Object up(Message message) {
        return message.isFlagSet(TO_OUTSIDER) ? up_prot.up(message) : super.up(message);
    }

    @Override
    public void up(MessageBatch batch) {
        for (Message message : batch) {
            if (!message.isFlagSet(TO_OUTSIDER)) {
                super.up(batch);
                return;
            }
        }
        up_prot.up(batch);
    }
}
