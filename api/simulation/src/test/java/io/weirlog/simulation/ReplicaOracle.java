package io.weirlog.simulation;

import static io.weirlog.simulation.ClusterOracle.check;

import io.weirlog.common.LeaderEpoch;
import io.weirlog.common.Offset;
import io.weirlog.common.TopicPartition;
import io.weirlog.log.PartitionLog;
import io.weirlog.metadata.MetadataImage;
import io.weirlog.metadata.core.MetadataState;
import io.weirlog.metadata.image.PartitionImage;
import io.weirlog.replication.HostPort;
import io.weirlog.replication.partition.PartitionHost;
import io.weirlog.replication.partition.PartitionView;
import io.weirlog.simulation.LogContent.Entry;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Learns from the watermarks of leaders what is committed, and checks the logs and watermarks of all replicas
/// against it.
final class ReplicaOracle {
    private final ClusterSim cluster;
    private final Map<Copy, Seen> seen = new HashMap<>();

    /// A partition in one life of a broker.
    record Copy(SimLife life, TopicPartition id) {
        /// Returns the partition in those states of the metadata in which this life was registered.
        Stream<PartitionImage> assignments(Predicate<MetadataState> wanted) {
            return IntStream.range(0, life.cluster.metadata.length())
                    .mapToObj(life.cluster.metadata::at)
                    .filter(wanted)
                    .filter(state -> Optional.ofNullable(state.brokers().get(life.id()))
                            .filter(broker -> broker.incarnation().equals(life.incarnation()))
                            .isPresent())
                    .flatMap(state -> state.topics().byId(id.topicId()).stream())
                    .flatMap(topic -> topic.partition(id.partition()).stream());
        }

        @Override
        public String toString() {
            return life + "/p" + id.partition();
        }
    }

    /// What was found when a copy was looked at last.
    private static final class Seen {
        PartitionView view = new PartitionView.Opening();
        /// The source of that view. It keeps its watermark after its broker has let it go.
        @Nullable
        PartitionHost host;
        /// Up to where its log has been compared, and how long the log was then: one that was cut is compared anew.
        long compared;
        long end;
    }

    ReplicaOracle(ClusterSim cluster) {
        this.cluster = cluster;
    }

    private PartitionTruth truth(TopicPartition id) {
        return cluster.oracle.truth(id);
    }

    /// To be called after everything that a broker does.
    void look(SimLife life) {
        for (var id : cluster.partitionIds()) {
            var view = life.view(id);
            if (cluster.tier.isPresent()) {
                view.flatMap(PartitionView::openLog)
                        .ifPresent(log -> cluster.tier.orElseThrow().look(life, id, log));
            }
            var wasCut = life.wasCut(id, view);
            // Hardly any event changes anything here.
            if (life.isNews(id, view)) {
                var copy = new Copy(life, id);
                view.ifPresentOrElse(news -> look(copy, news), () -> letGo(copy));
            }
            if (wasCut) {
                checkInSync(id);
            }
        }
    }

    /// To be called within the turn in which a broker has answered a request to delete records. A deletion
    /// publishes no view, and what it did outlasts a broker that dies before anybody looks: a refusal may be on
    /// its way to a reader, and the start of the log is the next life's watermark.
    void deletionAnswered(SimLife life, TopicPartition id) {
        if (life.isAlive()) {
            look(life);
            cluster.oracle.noteStarts(id);
        }
    }

    private void letGo(Copy copy) {
        var before = seen.remove(copy);
        if (before != null) {
            noteFinalWatermark(copy, before.host, before.view);
        }
    }

    /// A leader can commit in the event in which it closes its log or dies, and may even have begun to lead in it.
    /// No view shows that watermark, but followers and the leader's next life may get it.
    private void noteFinalWatermark(Copy copy, @Nullable PartitionHost host, PartitionView former) {
        if (host != null
                && (former instanceof PartitionView.Leading
                        || host.assignment().isLedBy(copy.life().id()))) {
            var truth = truth(copy.id());
            truth.finalWatermark =
                    Math.max(truth.finalWatermark, host.highWatermark().value());
            if (!HostPort.find(copy.life().partitions(), copy.id()).equals(Optional.of(host))) {
                truth.releasedLeaders.add(host);
            }
        }
    }

    @SuppressWarnings("ReferenceEquality") // Another view is another object.
    private void look(Copy copy, PartitionView view) {
        var before = seen.computeIfAbsent(copy, first -> new Seen());
        if (before.view == view) {
            return;
        }
        var former = before.view;
        var formerHost = before.host;
        before.view = view;
        before.host = HostPort.find(copy.life().partitions(), copy.id()).orElseThrow();
        switch (view) {
            case PartitionView.Leading leading -> {
                noteEnd(before, leading.log());
                if (!(former instanceof PartitionView.Leading same)
                        || !same.epoch().equals(leading.epoch())) {
                    cluster.oracle.elections.leads(copy, leading);
                }
                leaderWatermark(copy, leading.epoch(), leading.log(), leading.highWatermark());
            }
            case PartitionView.Following following -> {
                noteEnd(before, following.log());
                if (former instanceof PartitionView.Leading leading) {
                    // Its last steps as a leader may belong to the same event.
                    leaderWatermark(copy, leading.epoch(), following.log(), following.highWatermark());
                }
                followerWatermark(copy, former, following);
                if (former instanceof PartitionView.Opening) {
                    checkInSync(copy.id());
                }
            }
            case PartitionView.Failed(var _, var message) -> {
                cluster.world.count("partition out of service");
                noteFinalWatermark(copy, formerHost, former);
                check(
                        !copy.life().isAlive()
                                || !(message.startsWith("contradicts itself") || message.startsWith("failed: ")),
                        "%s: %s",
                        copy,
                        message);
            }
            case PartitionView.Opening _, PartitionView.Closed _ -> noteFinalWatermark(copy, formerHost, former);
        }
    }

    private static void noteEnd(Seen before, PartitionLog log) {
        var end = log.logEndOffset().value();
        if (end < before.end) {
            before.compared = Math.min(before.compared, end);
        }
        before.end = end;
    }

    void gone(SimLife life) {
        cluster.partitionIds().forEach(id -> letGo(new Copy(life, id)));
    }

    /// An unclean election has changed the truth from this offset on.
    void compareAnew(TopicPartition id, long from) {
        seen.forEach((each, found) -> {
            if (each.id().equals(id)) {
                found.compared = Math.min(found.compared, from);
            }
        });
    }

    static void forEach(Copy copy, PartitionLog log, long from, long upTo, LogContent.Visitor visitor) {
        var start = Math.max(from, log.logStartOffset().value());
        var end = Math.min(upTo, log.logEndOffset().value());
        copy.life().forEachBatch(log, start, end, batch -> LogContent.visit(batch, start, end, visitor));
    }

    /// R2 for one replica that is to hold everything committed.
    void checkComplete(Copy copy, PartitionLog log, LeaderEpoch epoch, String why) {
        var truth = truth(copy.id());
        if (truth.isOverruled(epoch) || truth.committed.isEmpty()) {
            return;
        }
        var end = log.logEndOffset().value();
        check(
                end >= truth.committed.size(),
                "R2: %s %s but ends at %s before %s",
                copy,
                why,
                end,
                truth.committed.size());
        forEach(
                copy,
                log,
                truth.committed.size() - 1L,
                truth.committed.size(),
                (offset, entry) -> check(
                        truth.committed.get((int) offset).agreesWith(entry),
                        "R2: %s %s but has %s at %s instead of %s",
                        copy,
                        why,
                        entry,
                        offset,
                        truth.committed.get((int) offset)));
    }

    void leaderWatermark(Copy copy, LeaderEpoch epoch, PartitionLog log, Offset highWatermark) {
        var truth = truth(copy.id());
        if (truth.isOverruled(epoch)) {
            return;
        }
        var end = highWatermark.value();
        cluster.oracle.noteStart(copy.id(), log);
        compare(copy, log, truth, Math.min(end, truth.committed.size()));
        commit(copy, log, truth, end);
    }

    private void commit(Copy copy, PartitionLog log, PartitionTruth truth, long end) {
        if (end > truth.committed.size()) {
            cluster.world.note("watermark", copy.life().number(), copy.id().partition(), end);
            if (log.logStartOffset().value() == end && isArchiveEndAfterRecovery(copy.id(), end)) {
                truth.takenHeadEnd = end;
            }
            // Some may have been deleted in the same event.
            while (truth.committed.size() < Math.min(end, log.logStartOffset().value())) {
                truth.committed.add(Entry.UNKNOWN);
            }
            forEach(copy, log, truth.committed.size(), end, (offset, entry) -> {
                fillGap(truth, offset);
                check(offset == truth.committed.size(), "R1: a gap at %s", truth.committed.size());
                truth.committed.add(entry);
            });
            fillGap(truth, end);
            check(truth.committed.size() == end, "R7: %s announces %s without records", copy, end);
            seenOf(copy).compared = end;
            checkInSync(copy.id());
        }
    }

    private boolean isArchiveEndAfterRecovery(TopicPartition id, long offset) {
        var image = MetadataImage.of(cluster.metadata.latest());
        return image.history().hasHadRecovery()
                && image.topic(id.topicId())
                        .flatMap(topic -> topic.archiveHead(id.partition()))
                        .filter(head -> head.end().value() == offset)
                        .isPresent();
    }

    /// An unclean leader may have compacted records of its own history before its election.
    private void fillGap(PartitionTruth truth, long upTo) {
        while (cluster.plan.compacted() && truth.committed.size() < Math.min(upTo, truth.takenOverEnd)) {
            truth.committed.add(Entry.UNKNOWN);
        }
    }

    private Seen seenOf(Copy copy) {
        return seen.computeIfAbsent(copy, first -> new Seen());
    }

    /// R2 for all that could be elected cleanly.
    void checkInSync(TopicPartition id) {
        cluster.comparisons.forgetCompared();
        // Only the archive has the records of a taken head. Any replica begins at its end when it is elected (A5).
        if (truth(id).takenHeadEnd > 0
                && truth(id).takenHeadEnd == truth(id).committed.size()) {
            return;
        }
        var brokers = cluster.metadata.latest().brokers();
        var image = cluster.latestPartition(id);
        for (var replica : image.replicas()) {
            var eligible = image.inSyncReplicas().contains(replica)
                    || image.eligibleLeaderReplicas().contains(replica);
            var life = cluster.node(replica.value()).life();
            var broker = Optional.ofNullable(brokers.get(replica));
            if (!eligible
                    || life.isEmpty()
                    || !life.get().epoch().equals(broker.map(found -> found.epoch()))
                    || cluster.comparisons.mayBeShort(broker.orElseThrow(), id)) {
                continue;
            }
            switch (life.get().view(id).orElse(new PartitionView.Closed())) {
                case PartitionView.Leading(var epoch, var _, var _, var log) ->
                    checkComplete(new Copy(life.get(), id), log, epoch, "is in sync or eligible");
                case PartitionView.Following(var epoch, var _, var log) ->
                    checkComplete(new Copy(life.get(), id), log, epoch, "is in sync or eligible");
                case PartitionView.Opening _, PartitionView.Failed _, PartitionView.Closed _ -> {}
            }
        }
    }

    /// Whether the replica has led since, and only in the event that ends now: its metadata came late, several
    /// changes at once. Only it can tell what it has committed then.
    private boolean hasLedMeanwhile(Copy copy, PartitionView former, PartitionView.Following view) {
        var since = switch (former) {
            case PartitionView.Leading leading -> leading.epoch().value();
            // It may know the epoch that it is to lead in.
            case PartitionView.Following following -> following.epoch().value() - 1;
            case PartitionView.Opening _, PartitionView.Failed _, PartitionView.Closed _ -> -1;
        };
        return copy.assignments(_ -> true)
                .anyMatch(image -> image.leader().equals(Optional.of(copy.life().id()))
                        && image.leaderEpoch().value() > since
                        && !image.leaderEpoch().isAfter(view.epoch()));
    }

    private void followerWatermark(Copy copy, PartitionView former, PartitionView.Following view) {
        var truth = truth(copy.id());
        var end = view.highWatermark();
        // What an unclean election has given up a follower holds until divergence has been dealt with.
        if (truth.uncleanEpoch >= 0) {
            return;
        }
        if (end.value() > truth.committed.size()
                && (truth.wasReachedUnseen(end.value()) || hasLedMeanwhile(copy, former, view))) {
            commit(copy, view.log(), truth, end.value());
        }
        check(end.value() <= truth.committed.size(), "R7: %s follows to watermark %s, nobody announced it", copy, end);
        check(
                !end.isAfter(view.log().logEndOffset()),
                "R7: the watermark %s of %s is outside of its log, which ends at %s",
                end,
                copy,
                view.log().logEndOffset());
        compare(copy, view.log(), truth, Math.min(end.value(), truth.committed.size()));
    }

    /// R1.
    private void compare(Copy copy, PartitionLog log, PartitionTruth truth, long upTo) {
        var found = seenOf(copy);
        if (upTo <= found.compared) {
            return;
        }
        forEach(
                copy,
                log,
                found.compared,
                upTo,
                (offset, entry) -> check(
                        truth.committed.get((int) offset).agreesWith(entry),
                        "R1: %s has %s at %s below its watermark, committed was %s",
                        copy,
                        entry,
                        offset,
                        truth.committed.get((int) offset)));
        found.compared = upTo;
    }

    /// R1 for the whole log, whatever was compared before.
    void compareAll(Copy copy, PartitionLog log) {
        var truth = truth(copy.id());
        seenOf(copy).compared = 0;
        compare(copy, log, truth, truth.committed.size());
    }
}
