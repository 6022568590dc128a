package io.weirlog.metadata.image;

import io.weirlog.common.BrokerId;
import java.util.List;

/// The state of one partition during a recovery from a metadata rollback.
///
/// | Stage | Event | Next |
/// |---|---|---|
/// | `SERVING` | `force-single`; also the first stage of an adopted partition | `COLLECTING` |
/// | `SERVING` | the leader has all records of a foreign log | `SERVING`, and that replica follows |
/// | `SERVING` | the leader lacks some, or there is no leader | `STOPPED` |
/// | `COLLECTING`, `STOPPED` | all brokers have reported, and one log continues the others | `SERVING` |
/// | `COLLECTING`, `STOPPED` | two histories may have written different records | `CONFLICT` |
/// | any but `SERVING` | an operator chooses a log | `SERVING` |
///
/// @param foreign the replicas whose logs come from another history. They neither lead nor follow yet
/// @param holders the replicas of a stopped partition that had a log before it stopped
/// @param logless the replicas of a stopped partition that have reported no log, and then created an empty one
/// @param surplus the number of adopted replicas. As many replicas without a log leave when the partition resumes
/// @param discarded the brokers that must set their log aside before they host the partition again
public record PartitionReview(
        Stage stage,
        List<BrokerId> foreign,
        List<BrokerId> holders,
        List<BrokerId> logless,
        int surplus,
        List<BrokerId> discarded) {
    public static final PartitionReview NONE = serving(List.of(), List.of());

    public enum Stage {
        SERVING,
        /// The partition has had no leader since the metadata rollback, so its logs are of one history.
        COLLECTING,
        STOPPED,
        CONFLICT
    }

    public PartitionReview {
        foreign = BrokerLists.sorted(foreign);
        holders = BrokerLists.sorted(holders);
        logless = BrokerLists.sorted(logless);
        discarded = BrokerLists.sorted(discarded);
    }

    public static PartitionReview serving(List<BrokerId> foreign, List<BrokerId> discarded) {
        return new PartitionReview(Stage.SERVING, foreign, List.of(), List.of(), 0, discarded);
    }

    public boolean isStopped() {
        return stage != Stage.SERVING;
    }

    /// Whether logs are still to be compared or chosen. No ordinary unclean election takes place meanwhile.
    public boolean isPending() {
        return isStopped() || !foreign.isEmpty();
    }

    public PartitionReview at(Stage next, List<BrokerId> moreHolders) {
        return new PartitionReview(next, foreign, BrokerLists.union(holders, moreHolders), logless, surplus, discarded);
    }

    public PartitionReview withLogless(BrokerId replica) {
        return new PartitionReview(stage, foreign, holders, BrokerLists.plus(logless, replica), surplus, discarded);
    }

    /// Replaces both lists. The review of a serving partition ends when no foreign log remains. That also resets
    /// `surplus`, which would otherwise cost the partition a replica in a later recovery.
    public PartitionReview with(List<BrokerId> nowForeign, List<BrokerId> nowDiscarded) {
        return nowForeign.isEmpty() && !isStopped()
                ? serving(nowForeign, nowDiscarded)
                : new PartitionReview(stage, nowForeign, holders, logless, surplus, nowDiscarded);
    }

    /// Marks a foreign log as discarded if its broker is removed from the replicas before the log was compared.
    public PartitionReview within(List<BrokerId> replicas) {
        return replicas.containsAll(foreign)
                ? this
                : with(
                        BrokerLists.those(foreign, replicas::contains),
                        BrokerLists.union(discarded, BrokerLists.those(foreign, one -> !replicas.contains(one))));
    }
}
