package io.weirlog.simulation;

import com.google.errorprone.annotations.FormatMethod;
import io.weirlog.common.LeaderEpoch;
import io.weirlog.common.Offset;
import io.weirlog.common.TopicPartition;
import io.weirlog.log.PartitionLog;
import io.weirlog.log.ProducerTable;
import io.weirlog.log.TransactionMarker;
import io.weirlog.replication.AppendRefusal;
import io.weirlog.replication.PartitionView;
import io.weirlog.server.consume.ReadPort;
import io.weirlog.simulation.LogContent.Entry;
import io.weirlog.v1.Problem;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/// Knows what was ever committed, and checks all that brokers show against it. The names are those of the
/// invariants.
final class ClusterOracle {
    private final ClusterSim cluster;
    private final List<Truth> truths = new ArrayList<>();
    private final Map<Copy, Seen> seen = new HashMap<>();

    /// A partition in one life of a broker.
    record Copy(SimLife life, TopicPartition id) {
        @Override
        public String toString() {
            return life + "/p" + id.partition();
        }
    }

    /// What was found when a copy was looked at last.
    private static final class Seen {
        PartitionView view = new PartitionView.Opening();
        /// Up to where its log has been compared, and how long the log was then: one that was cut is compared anew.
        long compared;
        long end;
    }

    /// What is true of one partition.
    private static final class Truth {
        final ArrayList<Entry> committed = new ArrayList<>();
        final Map<Integer, String> leaders = new HashMap<>();
        /// By value, the offset that was told.
        final TreeMap<Long, Long> acknowledged = new TreeMap<>();
        /// Values whose writers were told that they are not in the log, and never will be.
        final Set<Long> notAppended = new HashSet<>();
        final AcknowledgedMarkers markers = new AcknowledgedMarkers();
        /// Of the last unclean election: what older leaders say does not count any more.
        int uncleanEpoch = -1;
        boolean uncleanTakenOver = true;
        long deletedUpTo;
        /// Of the last leader whose end nobody saw: its log failed, or its broker let the partition go. In the same
        /// event its watermark may have risen, and then only its followers tell.
        int silencedEpoch = -1;
    }

    /// Ends the run, even where the code under test catches it.
    static final class Violation extends RuntimeException {
        private static final long serialVersionUID = 1;

        Violation(String message) {
            super(message);
            LoggedErrors.world().ifPresent(world -> world.fail(this));
        }
    }

    ClusterOracle(ClusterSim cluster) {
        this.cluster = cluster;
        for (var i = 0; i < cluster.plan.partitions(); i++) {
            truths.add(new Truth());
        }
    }

    @FormatMethod
    static void check(boolean condition, String message, Object... arguments) {
        if (!condition) {
            throw new Violation(message.formatted(arguments));
        }
    }

    private Truth truth(TopicPartition id) {
        return truths.get(id.partition());
    }

    private long deletedUpTo(TopicPartition id) {
        return truth(id).deletedUpTo;
    }

    private boolean hadUncleanElection(TopicPartition id) {
        return truth(id).uncleanEpoch >= 0;
    }

    /// Whether a partition may have lost the ends of transactions, or what it knew of its producers.
    boolean isForgetful(TopicPartition id) {
        return hadUncleanElection(id);
    }

    /// Whether an unclean election has lost the marker that ended this producer's open transaction.
    boolean hasLostMarker(TopicPartition id, ProducerTable.Entry producer) {
        var truth = truth(id);
        var uncleanEpoch = hadUncleanElection(id) ? OptionalInt.of(truth.uncleanEpoch) : OptionalInt.empty();
        return truth.markers.isLost(producer.producerId(), producer.coordinatorEpoch(), uncleanEpoch);
    }

    /// The latest epoch that a leader has begun.
    int newestEpoch(TopicPartition id) {
        return truth(id).leaders.keySet().stream().max(Integer::compare).orElse(0);
    }

    // What brokers show.

    /// To be called after everything that a broker does.
    void look(SimLife life) {
        for (var id : cluster.partitionIds()) {
            var view = life.view(id);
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
            noteStarts(id);
        }
    }

    private void letGo(Copy copy) {
        var before = seen.remove(copy);
        if (before != null) {
            noteSilence(copy, before.view);
        }
    }

    private void noteSilence(Copy copy, PartitionView former) {
        if (former instanceof PartitionView.Leading leading) {
            truth(copy.id()).silencedEpoch = leading.epoch().value();
        }
    }

    @SuppressWarnings("ReferenceEquality") // Another view is another object.
    private void look(Copy copy, PartitionView view) {
        var before = seen.computeIfAbsent(copy, first -> new Seen());
        if (before.view == view) {
            return;
        }
        var former = before.view;
        before.view = view;
        switch (view) {
            case PartitionView.Leading leading -> {
                noteEnd(before, leading.log());
                if (!(former instanceof PartitionView.Leading same)
                        || !same.epoch().equals(leading.epoch())) {
                    leads(copy, leading);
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
            case PartitionView.Failed(var message) -> {
                cluster.world.count("partition out of service");
                noteSilence(copy, former);
                check(
                        !copy.life().isAlive()
                                || !(message.startsWith("contradicts itself") || message.startsWith("failed: ")),
                        "%s: %s",
                        copy,
                        message);
            }
            case PartitionView.Opening _, PartitionView.Closed _ -> {}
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
        cluster.partitionIds().forEach(id -> seen.remove(new Copy(life, id)));
    }

    void uncleanElection(int partition, LeaderEpoch epoch) {
        cluster.world.count("unclean election");
        var truth = truths.get(partition);
        truth.uncleanEpoch = epoch.value();
        truth.uncleanTakenOver = false;
    }

    private void leads(Copy copy, PartitionView.Leading view) {
        var truth = truth(copy.id());
        var epoch = view.epoch();
        var name = copy.life().toString();
        cluster.world.say(() -> copy + " leads epoch " + epoch + " from "
                + view.log().logEndOffset() + ", watermark " + view.highWatermark());
        var other = truth.leaders.putIfAbsent(epoch.value(), name);
        check(other == null || other.equals(name), "R3: %s and %s lead in epoch %s", other, name, epoch);
        if (!truth.uncleanTakenOver && epoch.value() >= truth.uncleanEpoch) {
            takeOver(copy, view.log(), truth);
        }
        // Who learns of an election late may have missed what the leaders after that have committed.
        if (!cluster.latestPartition(copy.id()).leaderEpoch().isAfter(epoch)) {
            checkComplete(copy, view.log(), epoch, "is elected");
        }
    }

    /// An unclean election has given up what its leader does not have.
    private void takeOver(Copy copy, PartitionLog log, Truth truth) {
        truth.uncleanTakenOver = true;
        var agreed = commonPrefix(copy, log, truth);
        while (truth.committed.size() > agreed) {
            truth.committed.removeLast();
        }
        // What its log no longer has may never have been committed to anybody else, or may have been another
        // record: its line is not the one that was committed so far. The batch that its log begins in goes to
        // followers as a whole, and replicas of its line may still have those before.
        var start = Math.toIntExact(log.logStartOffset().value());
        Collections.fill(truth.committed.subList(0, Math.min(start, truth.committed.size())), Entry.UNKNOWN);
        while (truth.committed.size() < start) {
            truth.committed.add(Entry.UNKNOWN);
        }
        truth.acknowledged.values().removeIf(offset -> offset >= agreed);
        seen.forEach((each, found) -> {
            if (each.id().equals(copy.id())) {
                found.compared = Math.min(found.compared, agreed);
            }
        });
    }

    private static long commonPrefix(Copy copy, PartitionLog log, Truth truth) {
        var agreed = new long[] {log.logStartOffset().value()};
        forEach(copy, log, agreed[0], truth.committed.size(), (offset, entry) -> {
            if (offset == agreed[0] && truth.committed.get((int) offset).agreesWith(entry)) {
                agreed[0]++;
            }
        });
        return Math.min(agreed[0], truth.committed.size());
    }

    private static void forEach(Copy copy, PartitionLog log, long from, long upTo, LogContent.Visitor visitor) {
        var faults = copy.life().disk().faults();
        faults.spare(true);
        try {
            var start = Math.max(from, log.logStartOffset().value());
            LogContent.forEach(log, start, Math.min(upTo, log.logEndOffset().value()), visitor);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } finally {
            faults.spare(false);
        }
    }

    /// Whether an unclean election has overruled the leader of that epoch: what it says does not count any more.
    boolean isOverruled(TopicPartition id, LeaderEpoch epoch) {
        return isOverruled(epoch, truth(id));
    }

    private static boolean isOverruled(LeaderEpoch epoch, Truth truth) {
        return !truth.uncleanTakenOver || epoch.value() < truth.uncleanEpoch;
    }

    /// R2 for one replica that is to hold everything committed.
    private void checkComplete(Copy copy, PartitionLog log, LeaderEpoch epoch, String why) {
        var truth = truth(copy.id());
        if (isOverruled(epoch, truth) || truth.committed.isEmpty()) {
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

    private void leaderWatermark(Copy copy, LeaderEpoch epoch, PartitionLog log, Offset highWatermark) {
        var truth = truth(copy.id());
        if (isOverruled(epoch, truth)) {
            return;
        }
        var end = highWatermark.value();
        truth.deletedUpTo = Math.max(truth.deletedUpTo, log.logStartOffset().value());
        compare(copy, log, truth, Math.min(end, truth.committed.size()));
        commit(copy, log, truth, end);
    }

    private void commit(Copy copy, PartitionLog log, Truth truth, long end) {
        if (end > truth.committed.size()) {
            cluster.world.note("watermark", copy.life().number(), copy.id().partition(), end);
            // Some may have been deleted in the same event.
            while (truth.committed.size() < Math.min(end, log.logStartOffset().value())) {
                truth.committed.add(Entry.UNKNOWN);
            }
            forEach(copy, log, truth.committed.size(), end, (offset, entry) -> {
                check(offset == truth.committed.size(), "R1: a gap at %s", truth.committed.size());
                truth.committed.add(entry);
            });
            check(truth.committed.size() == end, "R7: %s announces %s without records", copy, end);
            seenOf(copy).compared = end;
            checkInSync(copy.id());
        }
    }

    private Seen seenOf(Copy copy) {
        return seen.computeIfAbsent(copy, first -> new Seen());
    }

    /// R2 for all that could be elected cleanly.
    void checkInSync(TopicPartition id) {
        var brokers = cluster.metadata.latest().brokers();
        var image = cluster.latestPartition(id);
        for (var replica : image.replicas()) {
            var eligible = image.inSyncReplicas().contains(replica)
                    || image.eligibleLeaderReplicas().contains(replica);
            var life = cluster.node(replica.value()).life();
            var broker = Optional.ofNullable(brokers.get(replica));
            if (!eligible || life.isEmpty() || !life.get().epoch().equals(broker.map(found -> found.epoch()))) {
                continue;
            }
            switch (life.get().view(id).orElse(new PartitionView.Closed())) {
                case PartitionView.Leading(var epoch, var _, var _, var log) ->
                    checkComplete(new Copy(life.get(), id), log, epoch, "is in sync or eligible");
                case PartitionView.Following(var _, var epoch, var _, var log) ->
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
        return IntStream.range(0, cluster.metadata.length())
                .mapToObj(cluster.metadata::at)
                .filter(state -> Optional.ofNullable(
                                state.brokers().get(copy.life().id()))
                        .filter(broker ->
                                broker.incarnation().equals(copy.life().incarnation()))
                        .isPresent())
                .flatMap(state -> state.topics().byId(copy.id().topicId()).stream())
                .map(topic -> topic.partitions().get(copy.id().partition()))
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
        if (truth.silencedEpoch == view.epoch().value()
                || (end.value() > truth.committed.size() && hasLedMeanwhile(copy, former, view))) {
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
    private void compare(Copy copy, PartitionLog log, Truth truth, long upTo) {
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

    // What brokers tell writers.

    /// @param first where the batch is said to begin; empty: somewhere in the log, long ago
    void acknowledged(SimLife life, TopicPartition id, SimProducers.Batch batch, Optional<Offset> first) {
        look(life); // What it acknowledges it has announced.
        var truth = truth(id);
        if (!(life.view(id).orElse(null) instanceof PartitionView.Leading leading)
                || isOverruled(leading.epoch(), truth)) {
            return;
        }
        cluster.world.count("batch acknowledged by all");
        if (first.isEmpty()) {
            check(
                    truth.committed.contains(Entry.UNKNOWN)
                            || truth.committed.stream().anyMatch(entry -> entry.value() == batch.firstValue),
                    "P1: %s says that %s is in its log, and it is not committed",
                    life,
                    batch.firstValue);
            return;
        }
        for (var i = 0; i < batch.records; i++) {
            var offset = first.get().value() + i;
            var value = batch.firstValue + i;
            check(
                    offset < truth.committed.size() && hasValue(truth.committed.get((int) offset), value),
                    "R7: %s acknowledges %s at %s, which is not committed there",
                    life,
                    value,
                    offset);
            truth.acknowledged.put(value, offset);
        }
    }

    /// A leader has given its final answer to a marker. It may have lost its role in the same event.
    void markerAcknowledged(SimLife life, TopicPartition id, TransactionMarker marker) {
        var truth = truth(id);
        var epoch = life.view(id).orElse(null) instanceof PartitionView.Leading leading
                ? leading.epoch().value()
                : truth.leaders.entrySet().stream()
                        .filter(leader -> leader.getValue().equals(life.toString()))
                        .mapToInt(Map.Entry::getKey)
                        .max()
                        .orElse(0);
        truth.markers.add(marker.producerId(), marker.coordinatorEpoch(), epoch);
    }

    void notAppended(TopicPartition id, SimProducers.Batch batch) {
        for (var i = 0; i < batch.records; i++) {
            truth(id).notAppended.add(batch.firstValue + i);
        }
    }

    /// P1: no batch is missing in what was committed.
    void sequenceRefused(SimLife life, TopicPartition id, AppendRefusal refusal) {
        check(hadUncleanElection(id), "P1: %s says of a right sequence: %s", life, refusal);
    }

    /// P1: the leader has forgotten a producer of which there still are records in the log.
    ///
    /// @param committed the end when it said so
    void producerForgotten(SimLife life, TopicPartition id, SimProducers.Batch batch, long committed) {
        noteStarts(id);
        var truth = truth(id);
        var end = Math.min(Math.toIntExact(committed), truth.committed.size());
        var from = Math.min(Math.toIntExact(truth.deletedUpTo), end);
        var producers = cluster.producers.idempotentValues(id.partition());
        var left = truth.committed.subList(from, end).stream()
                .filter(entry -> Objects.equals(producers.get(entry.value()), batch.producer))
                .findFirst();
        check(
                left.isEmpty() || hadUncleanElection(id),
                "P1: %s does not know producer %s of p%s, whose %s it has",
                life,
                batch.producer,
                id.partition(),
                left);
    }

    private static boolean hasValue(Entry entry, long value) {
        return entry.value() == value || entry.equals(Entry.UNKNOWN);
    }

    // What brokers tell readers.

    /// Logs may begin later than when they were looked at.
    private void noteStarts(TopicPartition id) {
        for (var node : cluster.nodes()) {
            if (node.life().flatMap(life -> life.view(id)).orElse(null) instanceof PartitionView.Leading leading) {
                truth(id).deletedUpTo = Math.max(
                        truth(id).deletedUpTo, leading.log().logStartOffset().value());
            }
        }
    }

    void consumed(SimLife life, TopicPartition id, long offset, Entry entry) {
        look(life);
        consumed(id, offset, entry);
    }

    /// What a client got from a broker some time ago.
    void consumed(TopicPartition id, long offset, Entry entry) {
        var truth = truth(id);
        if (!isOverruled(new LeaderEpoch(entry.epoch()), truth)) {
            check(
                    offset < truth.committed.size()
                            && truth.committed.get((int) offset).agreesWith(entry),
                    "R7: a reader of p%s is shown %s at %s, which is not committed",
                    id.partition(),
                    entry,
                    offset);
        }
    }

    /// Offsets have no gaps: nothing is compacted.
    void skipped(TopicPartition id, long from, long to) {
        noteStarts(id);
        check(
                deletedUpTo(id) >= to || hadUncleanElection(id) || areMarkers(id, from, to),
                "consumer: a reader of p%s is shown the records from %s on after those up to %s",
                id.partition(),
                to,
                from);
    }

    /// The ends of transactions are shown to nobody.
    private boolean areMarkers(TopicPartition id, long from, long to) {
        var committed = truth(id).committed;
        return to <= committed.size()
                && committed.subList((int) from, (int) to).stream().allMatch(Entry::isMarker);
    }

    /// A reader of committed records has gone on from one offset to another, and was shown nothing between the two.
    void passedCommitted(TopicPartition id, long from, long to) {
        noteStarts(id);
        var truth = truth(id);
        if (hadUncleanElection(id) || cluster.plan.compacted()) {
            return;
        }
        for (var offset = Math.max(from, truth.deletedUpTo); offset < to; offset++) {
            var entry = truth.committed.get((int) offset);
            check(
                    entry.equals(Entry.UNKNOWN) || entry.isMarker() || cluster.transactions.isAborted(entry.value()),
                    "P3: a reader of committed records of p%s passes over %s at %s, %s",
                    id.partition(),
                    entry,
                    offset,
                    cluster.transactions.describe(entry.value()));
        }
    }

    /// All that the reader has got was committed: only what was deleted, or given up by an unclean election, can be
    /// refused.
    void readerRefused(TopicPartition id, long position, Problem problem) {
        noteStarts(id);
        check(
                deletedUpTo(id) > position || hadUncleanElection(id),
                "consumer: offset %s of p%s is refused, committed are [%s, %s): %s",
                position,
                id.partition(),
                deletedUpTo(id),
                truth(id).committed.size(),
                problem.getMessage());
    }

    /// One past the last record of which any leader has said that it is committed.
    long committedEnd(TopicPartition id) {
        return truth(id).committed.size();
    }

    /// @param committed the end when the question was asked
    void latestTold(SimLife life, TopicPartition id, ReadPort.Latest answer, long committed) {
        check(
                answer.offset() >= committed || hadUncleanElection(id),
                "consumer: %s says that p%s ends at %s, committed are %s",
                life,
                id.partition(),
                answer.offset(),
                committed);
    }

    // The end.

    /// Why the cluster is not at rest; empty if it is.
    Optional<String> unrest(TopicPartition id) {
        var image = cluster.latestPartition(id);
        if (image.leader().isEmpty()) {
            return Optional.of("no leader of " + id.partition() + ": " + image);
        }
        if (image.reassignment().isPresent()) {
            return Optional.of("replicas are moving: " + image);
        }
        if (image.inSyncReplicas().size() < image.replicas().size()) {
            return Optional.of("not all are in sync: " + image);
        }
        var leaderLife = cluster.node(image.leader().get().value()).life();
        if (leaderLife.isEmpty()
                || !(leaderLife.get().view(id).orElse(null) instanceof PartitionView.Leading leading)) {
            return Optional.of("broker " + image.leader().get() + " does not lead: " + image);
        }
        var start = leading.log().logStartOffset();
        var end = leading.log().logEndOffset();
        if (!leading.highWatermark().equals(end)) {
            return Optional.of("the watermark of the leader of " + id.partition() + " is " + leading.highWatermark()
                    + ", its log ends at " + end);
        }
        for (var node : cluster.nodes()) {
            if (!image.replicas().contains(node.id())
                    && node.life().flatMap(life -> life.view(id)).isPresent()) {
                return Optional.of("broker " + node.id() + " keeps " + id.partition() + ", which was moved away");
            }
        }
        for (var replica : image.replicas()) {
            if (replica.equals(image.leader().get())) {
                continue;
            }
            var view = cluster.node(replica.value()).life().flatMap(life -> life.view(id));
            if (!(view.orElse(null) instanceof PartitionView.Following following)) {
                return Optional.of("broker " + replica + " does not follow " + id.partition() + ": " + view);
            }
            var log = following.log();
            if (!log.logEndOffset().equals(end) || !following.highWatermark().equals(end)) {
                return Optional.of("broker " + replica + " follows " + id.partition() + " to " + log.logEndOffset()
                        + " with watermark " + following.highWatermark() + ", its leader ends at " + end);
            }
            if (log.logStartOffset().isBefore(start)) {
                return Optional.of("broker " + replica + " still has what was deleted: it begins at "
                        + log.logStartOffset() + ", its leader at " + start);
            }
        }
        return Optional.empty();
    }

    /// All replicas hold the same, and all that was acknowledged.
    void checkEnd(TopicPartition id) {
        var truth = truth(id);
        for (var replica : cluster.latestPartition(id).replicas()) {
            var life = cluster.node(replica.value()).life().orElseThrow();
            var copy = new Copy(life, id);
            var log = switch (life.view(id).orElseThrow()) {
                case PartitionView.Leading leading -> leading.log();
                case PartitionView.Following following -> following.log();
                case PartitionView other -> throw new Violation(copy + " is " + other);
            };
            seenOf(copy).compared = 0;
            check(
                    truth.committed.size() == log.logEndOffset().value(),
                    "R1: %s ends at %s, committed are %s",
                    copy,
                    log.logEndOffset(),
                    truth.committed.size());
            compare(copy, log, truth, truth.committed.size());
            if (cluster.plan.compacted()) {
                checkKeys(
                        copy, log, truth, entry -> !entry.isMarker() && !cluster.transactions.isAborted(entry.value()));
            }
            if (!hadUncleanElection(id)) {
                EpochCheck.check(copy, log, truth.committed);
            }
        }
        truth.acknowledged.forEach((value, offset) -> check(
                hasValue(truth.committed.get(Math.toIntExact(offset)), value),
                "lost: %s was acknowledged at %s, there is %s",
                value,
                offset,
                truth.committed.get(Math.toIntExact(offset))));
        truth.committed.forEach(entry -> check(
                !truth.notAppended.contains(entry.value()),
                "%s is committed, and its writer was told that it is not in the log",
                entry));
        checkOrder(truth, cluster.producers.idempotentValues(id.partition()));
    }

    /// C1, C3: the latest record of each key is there, and what a tombstone deleted does not come back.
    ///
    /// @param counts whether a record replaces others of its key
    private static void checkKeys(Copy copy, PartitionLog log, Truth truth, Predicate<Entry> counts) {
        var expected = new TreeMap<Integer, Entry>();
        var start = log.logStartOffset().value();
        for (var offset = (int) start; offset < truth.committed.size(); offset++) {
            var entry = truth.committed.get(offset);
            if (counts.test(entry)) {
                expected.put(entry.key(), entry);
            }
        }
        var found = new TreeMap<Integer, Entry>();
        forEach(copy, log, start, truth.committed.size(), (offset, entry) -> {
            if (counts.test(entry)) {
                found.put(entry.key(), entry);
            }
        });
        expected.forEach((key, latest) -> {
            var has = found.get(key);
            check(
                    latest.equals(has) || (has == null && latest.deletes()),
                    "C1: the latest of key %s on %s is %s instead of %s",
                    key,
                    copy,
                    String.valueOf(has),
                    latest);
        });
    }

    private void checkOrder(Truth truth, Map<Long, Long> producerOfValue) {
        // A producer of which nothing is left in the log is not known any more.
        var from = Math.min(Math.toIntExact(truth.deletedUpTo), truth.committed.size());
        OrderCheck.check(
                truth.committed.subList(from, truth.committed.size()),
                producerOfValue,
                cluster.transactions::transactionOf);
    }
}
