package io.weirlog.metadata.core;

import io.weirlog.common.BrokerId;
import io.weirlog.common.Fork;
import io.weirlog.common.LeaderEpoch;
import io.weirlog.common.TopicPartition;
import io.weirlog.metadata.command.Election;
import io.weirlog.metadata.command.ElectionReason;
import io.weirlog.metadata.command.HistoryRequest;
import io.weirlog.metadata.command.MetadataEvent.PartitionChanged;
import io.weirlog.metadata.image.BrokerLists;
import io.weirlog.metadata.image.PartitionImage;
import io.weirlog.metadata.image.PartitionLineage;
import io.weirlog.metadata.image.PartitionReview;
import io.weirlog.metadata.image.PartitionReview.Stage;
import io.weirlog.metadata.image.Reassignment;
import io.weirlog.metadata.image.TopicImage;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/// Makes one change of a partition in a recovery, or for a cut. [PartitionReview] has the transition table.
final class ReviewChange {
    private final MetadataState state;
    private final TopicImage topic;
    private final PartitionImage before;
    private List<BrokerId> replicas;
    private List<BrokerId> eligible;
    private Optional<Reassignment> reassignment;
    private LeaderEpoch epoch;
    private Optional<LeaderEpoch> cleanSince;
    private PartitionReview review;
    private PartitionLineage lineage;

    ReviewChange(MetadataState state, TopicImage topic, PartitionImage before) {
        this.state = state;
        this.topic = topic;
        this.before = before;
        replicas = before.replicas();
        eligible = before.eligibleLeaderReplicas();
        reassignment = before.reassignment();
        epoch = before.leaderEpoch();
        cleanSince = before.cleanSince();
        review = before.review();
        lineage = before.lineage();
    }

    static Optional<ReviewChange> of(MetadataState state, TopicPartition id) {
        return state.topics()
                .byId(id.topicId())
                .flatMap(topic ->
                        topic.partition(id.partition()).map(partition -> new ReviewChange(state, topic, partition)));
    }

    /// Begins the next leader epoch.
    PartitionChanged renewed() {
        epoch = epoch.next();
        return event(before.partitionEpoch() + 1);
    }

    /// Begins a leader epoch in which no replica has the earlier records from this offset on (R14).
    PartitionChanged cut(long offset, Optional<LeaderEpoch> keptEpoch) {
        var former = lineage.cuts();
        lineage = lineage.with(
                new Fork(offset, state.index(), Map.of(), epoch.next().value(), true, keptEpoch), true);
        // A replica that has missed a forgotten cut must be allowed to truncate, as after an unclean election.
        cleanSince = Stream.concat(
                        cleanSince.stream(),
                        former.stream()
                                .filter(cut -> !lineage.forks().contains(cut))
                                .map(cut -> new LeaderEpoch(cut.nextEpoch())))
                .max(Comparator.comparingInt(LeaderEpoch::value));
        return renewed();
    }

    /// Begins a leader epoch after one that another history has used.
    PartitionChanged renewedAfter(LeaderEpoch foreign) {
        if (foreign.isAfter(epoch) && state.has(Feature.UNIQUE_EPOCHS)) {
            jumpPast(foreign.value());
        } else if (foreign.isAfter(epoch)) {
            epoch = foreign;
        }
        return renewed();
    }

    private void jumpPast(int known) {
        epoch = HistoryRules.epochAfter(state, known, lineage);
        lineage = lineage.afterRecovery(state.history());
    }

    /// Moves the partition past the epochs of the lost history when a recovery opens. `forced` also stops it.
    PartitionChanged jumped(long partitionEpochMin, boolean forced, boolean doubtsReaders) {
        jumpPast(epoch.value());
        if (doubtsReaders) {
            lineage = lineage.awaitingFork();
        }
        if (forced) {
            var stage = review.foreign().isEmpty() ? Stage.COLLECTING : Stage.STOPPED;
            review = new PartitionReview(
                    review.isStopped() ? review.stage() : stage,
                    review.foreign(),
                    List.of(),
                    review.logless(),
                    review.surplus(),
                    review.discarded());
        }
        return event(Math.max(partitionEpochMin, before.partitionEpoch() + 1));
    }

    /// A broker has reported a log of the partition.
    Optional<PartitionChanged> found(BrokerId broker, boolean isForeign, int lastEpoch) {
        boolean isListed = replicas.contains(broker);
        if (isListed && !state.isLive(broker)) {
            stopForStartOf(isForeign);
        }
        // The broker's stored history position may lag, so a leader epoch above ours also proves another history.
        boolean isOther = isForeign || (lastEpoch > epoch.value());
        if ((!isOther && (!review.isStopped() || review.discarded().contains(broker)))
                || (!isListed && replicas.size() >= MetadataLimits.REPLICAS_PER_PARTITION_MAX)) {
            return changed();
        }
        if (!isListed) {
            // The lost history has reassigned the partition since, so a reassignment in progress is obsolete.
            replicas = BrokerLists.plus(replicas, broker);
            reassignment = Optional.empty();
            review = new PartitionReview(
                    review.stage(),
                    review.foreign(),
                    review.holders(),
                    review.logless(),
                    review.surplus() + 1 + before.addingReplicas().size(),
                    review.discarded());
        }
        if (isOther) {
            review = review.with(
                    review.stage() == Stage.COLLECTING ? review.foreign() : BrokerLists.plus(review.foreign(), broker),
                    BrokerLists.minus(review.discarded(), broker));
            if (before.leader().isEmpty() || before.inSyncReplicas().contains(broker)) {
                stop();
            }
            if (lastEpoch >= epoch.value()) {
                jumpPast(lastEpoch);
            }
        }
        if (review.isStopped() && (lastEpoch > 0 || !review.logless().contains(broker))) {
            review = review.at(review.stage(), List.of(broker));
        }
        return changed();
    }

    /// A replica has reported all its logs, perhaps without one of this partition.
    Optional<PartitionChanged> reported(BrokerId broker, boolean isForeign) {
        if (!state.isLive(broker)) {
            stopForStartOf(isForeign);
        }
        if (isForeign) {
            eligible = BrokerLists.minus(eligible, broker); // The other history may have deleted this replica.
        }
        if (review.isStopped() && !review.holders().contains(broker)) {
            review = review.withLogless(broker);
        }
        return changed();
    }

    /// Stops the partition, so that rolled-back metadata cannot elect a starting replica over a longer log.
    private void stopForStartOf(boolean isForeign) {
        if (before.leader().isEmpty() || (!isForeign && !review.foreign().isEmpty())) {
            stop();
        }
    }

    private void stop() {
        if (!review.isStopped()) {
            var recovery = state.history().recovery();
            var trusted = BrokerLists.those(
                    BrokerLists.union(before.inSyncReplicas(), before.eligibleLeaderReplicas()),
                    replica -> !recovery.wantsReportOf(replica));
            review = review.at(Stage.STOPPED, BrokerLists.union(trusted, review.foreign()));
            epoch = epoch.next();
        }
    }

    Optional<PartitionChanged> settled(HistoryRequest.ReviewVerdict verdict) {
        if (verdict.partitionEpoch() != before.partitionEpoch()) {
            return Optional.empty();
        }
        var broker = verdict.broker();
        switch (verdict.step()) {
            case LEAD -> {
                fork(broker, verdict.forks());
                return resumed(broker, verdict.discarded());
            }
            case ADMIT -> {
                before.leader().ifPresent(leader -> fork(leader, verdict.forks()));
                var foreign = BrokerLists.minus(review.foreign(), broker);
                var discarded = BrokerLists.union(review.discarded(), verdict.discarded());
                review = review.with(foreign, discarded);
                epoch = epoch.next(); // A replica changes its role only in a new leader epoch.
            }
            case STOP -> stop();
            case CONFLICT -> {
                stop();
                review = review.at(Stage.CONFLICT, List.of());
                lineage = lineage.withChoices(state.has(Feature.UNIQUE_EPOCHS) ? verdict.forks() : Map.of());
            }
            case SET_ASIDE -> review = review.with(review.foreign(), BrokerLists.minus(review.discarded(), broker));
        }
        return changed();
    }

    /// Applies an unclean election, unless the logs come from two histories, whose epochs cannot be compared.
    Optional<PartitionChanged> elected(BrokerId leader) {
        return areOfTwoHistories(BrokerLists.those(review.holders(), state::isLive))
                ? Optional.empty()
                : chosen(leader);
    }

    private boolean areOfTwoHistories(List<BrokerId> brokers) {
        return brokers.stream().map(review.foreign()::contains).distinct().count() > 1;
    }

    /// An operator has chosen a log. Equal epochs of two histories may hold different records, so the other logs cannot
    /// be truncated by their epochs then.
    Optional<PartitionChanged> chosen(BrokerId leader) {
        boolean isOneHistory =
                review.stage() != Stage.CONFLICT && review.foreign().isEmpty();
        // A log that was never compared with the other history's may differ from its first record on.
        boolean isUncompared = !lineage.choices().containsKey(leader)
                && (state.has(Feature.FORKS_FOR_ALL)
                        || review.stage() == Stage.CONFLICT
                        || areOfTwoHistories(review.holders()));
        fork(leader, isUncompared ? Map.of(leader, Fork.at(0)) : lineage.choices());
        return resumed(leader, isOneHistory ? List.of() : BrokerLists.minus(replicas, leader));
    }

    /// Records the fork of the log that the partition continues with (M7). An earlier fork suffices if that log stays,
    /// and the lost history ended before it: readers have gone back once, and have read only this log since.
    private void fork(BrokerId kept, Map<BrokerId, Fork> forks) {
        var fork = forks.get(kept);
        if (fork == null || !state.has(Feature.UNIQUE_EPOCHS)) {
            return;
        }
        long lostIndex = state.history().recovery().cause().seenIndex();
        boolean isKnown = !review.foreign().contains(kept)
                && !lineage.awaitsFork()
                && lostIndex > 0
                && lineage.forks().stream()
                        .anyMatch(earlier -> earlier.offset() <= fork.offset() && earlier.metadataIndex() > lostIndex);
        if (!isKnown) {
            boolean isForAll = state.has(Feature.FORKS_FOR_ALL);
            lineage = lineage.with((isForAll ? fork.before(epoch.next()) : fork).recordedAt(state.index()), isForAll);
        }
    }

    private Optional<PartitionChanged> resumed(BrokerId leader, List<BrokerId> discarded) {
        if (!review.isStopped() || !before.isHostedBy(leader) || !state.isLive(leader)) {
            return Optional.empty();
        }
        var replaced = replicas.stream()
                .filter(replica -> reassignment.isEmpty()
                        && !replica.equals(leader)
                        && !review.holders().contains(replica))
                .sorted(Comparator.comparing(state::isLive))
                .limit(review.surplus())
                .toList();
        replicas = BrokerLists.those(replicas, replica -> !replaced.contains(replica));
        review = PartitionReview.serving(List.of(), BrokerLists.union(review.discarded(), discarded));
        lineage = lineage.withChoices(Map.of());
        return PartitionChange.uncleanElection(state, topic, Optional.of(leader))
                .of(image(before.partitionEpoch()));
    }

    private Optional<PartitionChanged> changed() {
        return review.equals(before.review())
                        && epoch.equals(before.leaderEpoch())
                        && eligible.equals(before.eligibleLeaderReplicas())
                ? Optional.empty()
                : Optional.of(event(before.partitionEpoch() + 1));
    }

    private PartitionChanged event(long partitionEpoch) {
        if (epoch.isAfter(before.leaderEpoch())) {
            var next = epoch;
            epoch = lineage.epochFor(next, state.history());
            lineage = lineage.afterElection(next, state.history());
        }
        var election = new Election(review.isStopped() ? ElectionReason.LEADER_GONE : ElectionReason.NEW_LIFE, true);
        return new PartitionChanged(
                topic.id(),
                topic.name(),
                image(partitionEpoch),
                Optional.of(election).filter(_ -> epoch.isAfter(before.leaderEpoch())));
    }

    private PartitionImage image(long partitionEpoch) {
        Predicate<BrokerId> isTrusted =
                replica -> !review.isStopped() && !review.foreign().contains(replica);
        return new PartitionImage(
                before.partition(),
                replicas,
                BrokerLists.those(before.inSyncReplicas(), isTrusted),
                before.leader().filter(isTrusted),
                epoch,
                partitionEpoch,
                BrokerLists.those(eligible, isTrusted),
                reassignment,
                cleanSince,
                BrokerLists.those(before.lostPower(), isTrusted),
                review,
                lineage,
                before.creationIndex());
    }
}
