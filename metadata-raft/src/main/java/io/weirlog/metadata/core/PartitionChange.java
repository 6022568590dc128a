package io.weirlog.metadata.core;

import io.weirlog.common.BrokerId;
import io.weirlog.common.LeaderEpoch;
import io.weirlog.metadata.command.Election;
import io.weirlog.metadata.command.ElectionReason;
import io.weirlog.metadata.command.MetadataEvent;
import io.weirlog.metadata.image.PartitionImage;
import io.weirlog.metadata.image.Reassignment;
import io.weirlog.metadata.image.TopicImage;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/// Works out a partition's in-sync set, eligible replicas and leader after something about its replicas has
/// changed. The one place where leaders are chosen.
///
/// | who is live                           | in-sync set                  | eligible        | leader           |
/// |---------------------------------------|------------------------------|-----------------|------------------|
/// | some in-sync replica                  | the live ones                | see below       | one of them      |
/// | none of them, but an eligible one     | that one                     | see below       | that one         |
/// | other settled replicas, unclean allowed | the first of those         | none            | that one         |
/// | other replicas only, or none          | the last that were in sync   | see below       | nobody           |
///
/// With [Feature#ELECTIONS_COMPARE_LOGS] the active controller decides the third case if there are several replicas.
///
/// Complete replicas hold all that was acknowledged: those in sync and those eligible. While the in-sync set is
/// at least the configured minimum, nobody else is eligible; below it nothing more is acknowledged to those
/// that wait for all, so every complete replica outside the set stays eligible (R11, KIP-966).
///
/// A reassignment is through as soon as all of its targets are in sync (KIP-455): the other replicas are let go in
/// the same change, and if the leader is one of them, a target leads.
///
/// With every replica that is let go a new leader epoch begins, even if the leader goes on. That replica drops its log
/// when it hears of it, which may be after it has been added again and its acknowledgements have brought it into the
/// in-sync set. Acknowledgements count for one leader epoch, and whoever follows in the new one has heard (R2, R8).
final class PartitionChange {
    private final MetadataState state;
    private final TopicImage topic;
    private final ReplicationRules rules;
    private final ElectionReason reason;
    private final Losses losses;
    private final Optional<BrokerId> candidate;

    /// Where the replicas are.
    private record Layout(List<BrokerId> replicas, Optional<Reassignment> reassignment) {
        static Layout of(PartitionImage partition) {
            return new Layout(partition.replicas(), partition.reassignment());
        }

        /// A move to where the replicas are already is none.
        static Layout of(Reassignment reassignment) {
            return reassignment.original().equals(reassignment.target())
                    ? new Layout(reassignment.target(), Optional.empty())
                    : new Layout(reassignment.all(), Optional.of(reassignment));
        }

        List<BrokerId> settled() {
            return reassignment.map(Reassignment::original).orElse(replicas);
        }

        boolean isReachedBy(List<BrokerId> inSync) {
            return reassignment
                    .filter(move -> inSync.containsAll(move.target()))
                    .isPresent();
        }

        Layout completed() {
            return new Layout(reassignment.map(Reassignment::target).orElse(replicas), Optional.empty());
        }
    }

    private record Result(List<BrokerId> inSync, List<BrokerId> eligible, Optional<BrokerId> leader, boolean clean) {}

    PartitionChange(MetadataState state, TopicImage topic, ElectionReason reason, Losses losses) {
        this(state, topic, reason, losses, Optional.empty());
    }

    /// An election at any price.
    ///
    /// @param candidate who leads if nobody holds all that was acknowledged; empty: any replica that is there
    static PartitionChange uncleanElection(MetadataState state, TopicImage topic, Optional<BrokerId> candidate) {
        return new PartitionChange(state, topic, ElectionReason.UNCLEAN, Losses.NONE, candidate);
    }

    private PartitionChange(
            MetadataState state, TopicImage topic, ElectionReason reason, Losses losses, Optional<BrokerId> candidate) {
        this.state = state;
        this.topic = topic;
        this.rules = ReplicationRules.of(state, topic);
        this.reason = reason;
        this.losses = losses;
        this.candidate = candidate;
    }

    /// The partition's change as `state` now is; empty if nothing changes.
    Optional<MetadataEvent.PartitionChanged> of(PartitionImage before) {
        return of(before, before.inSyncReplicas());
    }

    /// The same with `wanted` as the in-sync set asked for: replicas of the partition.
    Optional<MetadataEvent.PartitionChanged> of(PartitionImage before, List<BrokerId> wanted) {
        return of(before, Layout.of(before), wanted);
    }

    /// The same with the replicas of a reassignment that begins, changes or is called off.
    Optional<MetadataEvent.PartitionChanged> of(PartitionImage before, Reassignment reassignment) {
        return of(before, Layout.of(reassignment), before.inSyncReplicas());
    }

    private Optional<MetadataEvent.PartitionChanged> of(PartitionImage before, Layout layout, List<BrokerId> wanted) {
        var moving = outcome(before, layout, wanted);
        boolean through = layout.isReachedBy(moving.inSync());
        var reached = through ? layout.completed() : layout;
        var after = through ? outcome(before, reached, moving.inSync()) : moving;
        boolean letGo = !reached.replicas().containsAll(before.replicas());
        boolean elected = !after.leader().equals(before.leader())
                || before.leader().filter(losses.renewed()::contains).isPresent()
                || (letGo && after.leader().isPresent());
        var lostPower = lostPower(before, reached, after);
        if (!elected
                && lostPower.equals(before.lostPower())
                && reached.equals(Layout.of(before))
                && after.inSync().equals(before.inSyncReplicas())
                && after.eligible().equals(before.eligibleLeaderReplicas())) {
            return Optional.empty();
        }
        boolean clean = moving.clean() && after.clean();
        var image = new PartitionImage(
                before.partition(),
                reached.replicas(),
                after.inSync(),
                after.leader(),
                elected ? before.leaderEpoch().next() : before.leaderEpoch(),
                Math.incrementExact(before.partitionEpoch()),
                after.eligible(),
                reached.reassignment(),
                cleanSince(before, clean, elected),
                lostPower,
                before.review().within(reached.replicas()));
        var election = elected
                ? Optional.of(new Election(letGo ? ElectionReason.REASSIGNED : reason, clean))
                : Optional.<Election>empty();
        return Optional.of(new MetadataEvent.PartitionChanged(topic.id(), topic.name(), image, election));
    }

    /// Every later controller needs these to tell a power failure from lost disks.
    private List<BrokerId> lostPower(PartitionImage before, Layout layout, Result after) {
        if (after.leader().isPresent() || !state.has(Feature.ELECTIONS_COMPARE_LOGS)) {
            return List.of();
        }
        var complete = complete(before, layout);
        return filter(layout, replica -> {
            boolean wasComplete = before.inSyncReplicas().contains(replica)
                    || before.eligibleLeaderReplicas().contains(replica);
            return (wasComplete || before.lostPower().contains(replica))
                    && !complete.contains(replica)
                    && !losses.incomplete().contains(replica)
                    && !losses.logless().contains(replica);
        });
    }

    /// An only replica is elected whatever it has lost, and a replica that is being added may have more.
    private Optional<LeaderEpoch> cleanSince(PartitionImage before, boolean clean, boolean elected) {
        if (!state.has(Feature.UNCLEAN_ELECTIONS_ARE_RECORDED)) {
            return Optional.empty();
        }
        boolean mayLose = !clean || (elected && before.settledReplicas().size() == 1);
        return mayLose
                ? Optional.of(before.leaderEpoch().next())
                : before.cleanSince().or(() -> Optional.of(before.leaderEpoch()));
    }

    private Result outcome(PartitionImage before, Layout layout, List<BrokerId> wanted) {
        var complete = complete(before, layout);
        var inSync = filter(layout, replica -> wanted.contains(replica) && mayStay(before, replica, complete));
        var live = inSync.stream().filter(state::isLive).toList();
        if (!live.isEmpty()) {
            var current = before.leader()
                    .filter(live::contains)
                    .filter(leader -> !losses.renewed().contains(leader));
            return outcome(layout, live, complete, LeaderChooser.chooseInSync(state, live, current));
        }
        var eligible = LeaderChooser.choose(state, complete);
        if (eligible.isPresent()) {
            return outcome(layout, List.of(eligible.get()), complete, eligible);
        }
        var unclean = chooseUnclean(layout)
                .filter(chosen -> !before.review().isPending()
                        && !before.review().discarded().contains(chosen));
        if (unclean.isPresent()) {
            return new Result(List.of(unclean.get()), List.of(), unclean, false);
        }
        var last = inSync.isEmpty() ? complete.stream().limit(1).toList() : inSync;
        return outcome(layout, last, complete, Optional.empty());
    }

    private Result outcome(Layout layout, List<BrokerId> inSync, List<BrokerId> complete, Optional<BrokerId> leader) {
        var eligible = inSync.size() >= rules.minInSync(layout.settled().size())
                ? List.<BrokerId>of()
                : complete.stream().filter(replica -> !inSync.contains(replica)).toList();
        return new Result(inSync, eligible, leader, true);
    }

    /// A replica that is still being added may have no record at all: only who asks for a leader at any price gets
    /// that one.
    private Optional<BrokerId> chooseUnclean(Layout layout) {
        if (candidate.isPresent()) {
            return candidate.filter(layout.replicas()::contains).filter(state::isLive);
        }
        boolean atAnyPrice = reason == ElectionReason.UNCLEAN;
        boolean needsLogs =
                state.has(Feature.ELECTIONS_COMPARE_LOGS) && layout.replicas().size() > 1;
        var chosen = atAnyPrice || (rules.unclean() && !needsLogs)
                ? LeaderChooser.choose(state, layout.settled())
                : Optional.<BrokerId>empty();
        return chosen.isEmpty() && atAnyPrice ? LeaderChooser.choose(state, layout.replicas()) : chosen;
    }

    /// The replicas certain to hold all that was acknowledged.
    private List<BrokerId> complete(PartitionImage before, Layout layout) {
        var known = filter(
                layout,
                replica -> !losses.logless().contains(replica)
                        && (before.inSyncReplicas().contains(replica)
                                || before.eligibleLeaderReplicas().contains(replica)));
        return rules.sound(state, before, known, losses);
    }

    /// A replica that joins is complete too: its leader says so, who knows.
    private static boolean mayStay(PartitionImage before, BrokerId replica, List<BrokerId> complete) {
        return complete.contains(replica) || !before.inSyncReplicas().contains(replica);
    }

    private static List<BrokerId> filter(Layout layout, Predicate<BrokerId> condition) {
        return layout.replicas().stream().filter(condition).toList();
    }
}
