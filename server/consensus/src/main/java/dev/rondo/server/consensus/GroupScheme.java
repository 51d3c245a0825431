package dev.rondo.server.consensus;

import dev.rondo.server.consensus.placement.GroupPlan;
import dev.rondo.server.consensus.placement.GroupPlanner;
import dev.rondo.server.consensus.placement.GroupStatus;
import dev.rondo.server.consensus.placement.HashedPlan;
import dev.rondo.server.consensus.placement.PlannedNode;
import dev.rondo.server.consensus.placement.ReplicaPlanner;
import dev.rondo.server.consensus.placement.SlotGroups;
import java.nio.file.Path;
import java.util.List;

/** How the slots are divided into Raft groups, and the rules for placing such groups. */
public enum GroupScheme {

    /** One group with all slots of all databases. Every node belongs to it. */
    ONE_GROUP(1, "replicated") {
        @Override
        GroupPlan firstPlan(List<Long> founders) {
            return new GroupPlan(0, List.of(founders));
        }

        @Override
        GroupPlan nextPlan(GroupPlan last, List<GroupStatus> statuses, List<PlannedNode> nodes, int wantedVoters) {
            return ReplicaPlanner.plan(last, statuses.get(0), nodes);
        }

        @Override
        GroupPlan goal(GroupPlan newest, long self) {
            return newest.ledBy(self); // so the primary stays where it is
        }

        @Override
        int wantedVoters(GroupPlan newest, int replicas) {
            return newest.voters(0).size();
        }

        @Override
        long admit(GroupAdmission admission, GroupPlan plan, List<GroupStatus> statuses) {
            return admission.admitAllKeys(statuses.get(0));
        }

        @Override
        String sentence(String ofOneGroup, String ofSlotRanges) {
            return ofOneGroup;
        }
    },

    /** A group for each range of slots; see {@link SlotGroups}. */
    SLOT_RANGES(SlotGroups.GROUPS, "raft") {
        @Override
        GroupPlan firstPlan(List<Long> founders) {
            return HashedPlan.of(founders);
        }

        @Override
        GroupPlan nextPlan(GroupPlan last, List<GroupStatus> statuses, List<PlannedNode> nodes, int wantedVoters) {
            return GroupPlanner.plan(last, statuses, nodes, wantedVoters);
        }

        @Override
        GroupPlan goal(GroupPlan newest, long self) {
            return newest;
        }

        @Override
        int wantedVoters(GroupPlan newest, int replicas) {
            return GroupPlanner.votersFor(replicas);
        }

        @Override
        long admit(GroupAdmission admission, GroupPlan plan, List<GroupStatus> statuses) {
            return admission.admit(plan, statuses);
        }

        @Override
        String sentence(String ofOneGroup, String ofSlotRanges) {
            return ofSlotRanges;
        }
    };

    private final int groups;
    private final String folder;

    GroupScheme(int groups, String folder) {
        this.groups = groups;
        this.folder = folder;
    }

    public int groups() {
        return groups;
    }

    /** Each scheme has a folder of its own, because neither can read the log of the other. */
    public RaftFolder folderIn(Path dataFolder) {
        return new RaftFolder(dataFolder.resolve(folder));
    }

    /** The members that the groups of a new cluster begin with. */
    abstract GroupPlan firstPlan(List<Long> founders);

    /** Runs the planner. The epoch rises only if the plan changes. */
    abstract GroupPlan nextPlan(GroupPlan last, List<GroupStatus> statuses, List<PlannedNode> nodes, int wantedVoters);

    /** The plan that this node follows in the groups that it leads. */
    abstract GroupPlan goal(GroupPlan newest, long self);

    /** The number of voters that a group has if there are enough nodes, given the directive {@code replicas}. */
    abstract int wantedVoters(GroupPlan newest, int replicas);

    /** Returns the groups that this node has room for, a bit for each. */
    abstract long admit(GroupAdmission admission, GroupPlan plan, List<GroupStatus> statuses);

    /** Chooses the words for operators. Those of a replicated server know a primary, but no slots. */
    abstract String sentence(String ofOneGroup, String ofSlotRanges);
}
