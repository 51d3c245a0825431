package dev.rondo.server.cluster.commands;

import dev.rondo.membership.Member;
import dev.rondo.membership.placement.table.SlotTable;
import dev.rondo.server.command.Call;
import dev.rondo.server.command.CommandException;
import java.util.List;
import java.util.Map;

/** The subcommands of RONDO that depend on whether the nodes share the slots out. */
public interface SlotAdmin {

    /** A replicated server: every node has all keys. */
    SlotAdmin UNSHARDED = new SlotAdmin() {
        @Override
        public Map<String, String> fieldsOf(Member member, SlotTable table) {
            return Map.of("role", table.ownerIndex(member.id(), 0) == 0 ? "primary" : "replica");
        }

        @Override
        public List<SlotTable.Range> ranges(SlotTable table) {
            return table.ranges();
        }

        @Override
        public void digest(Call call) {
            throw new CommandException(
                    "ERR A replicated server has no slots. Send RONDO LOCAL and DEBUG DIGEST to each node");
        }

        @Override
        public void rebalance(Call call) {
            throw new CommandException("ERR A replicated server has no slots. FAILOVER moves its primary");
        }
    };

    /** What RONDO NODES says of a member besides the common fields. */
    Map<String, String> fieldsOf(Member member, SlotTable table);

    /** The ranges that RONDO SLOTS lists. */
    List<SlotTable.Range> ranges(SlotTable table);

    /** RONDO DIGEST [slot]. */
    void digest(Call call);

    /** RONDO REBALANCE. */
    void rebalance(Call call);
}
