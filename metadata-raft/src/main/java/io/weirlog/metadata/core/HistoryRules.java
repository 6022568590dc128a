package io.weirlog.metadata.core;

import io.weirlog.common.LeaderEpoch;
import io.weirlog.common.TopicPartition;
import io.weirlog.metadata.access.ReservedTopics;
import io.weirlog.metadata.command.HistoryRequest;
import io.weirlog.metadata.command.MetadataCommand;
import io.weirlog.metadata.command.MetadataEvent;
import io.weirlog.metadata.command.MetadataReply;
import io.weirlog.metadata.command.RejectReason;
import io.weirlog.metadata.command.RequestId;
import io.weirlog.metadata.image.BrokerImage;
import io.weirlog.metadata.image.BrokerLists;
import io.weirlog.metadata.image.HistoryPosition;
import io.weirlog.metadata.image.MetadataLineage;
import io.weirlog.metadata.image.PartitionImage;
import io.weirlog.metadata.image.PartitionLineage;
import io.weirlog.metadata.image.PartitionReview;
import io.weirlog.metadata.image.Recovery;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.stream.Stream;

/// Begins eras, and opens and ends recoveries (ADR 40).
///
/// A recovery must not repeat an id or an epoch (M5), although no surviving node may know the last ones. So the
/// counters jump to values that are derived from the time, and rise faster than a cluster uses them. If the clock is
/// behind, they jump by a fixed margin instead. From feature level 5 on, leader epochs also leap at random (ADR 66).
final class HistoryRules {
    /// Indexes stay below 2^53, so that JavaScript reads them exactly.
    private static final long IDS_PER_MILLI = 1_000;
    private static final long ID_MARGIN = 1L << 32;

    /// Leader epochs have only 31 bits, so a recovery derives them from the seconds between 2020 and 2080.
    private static final long CLOCK_MILLIS_MIN = 1_577_836_800_000L;
    private static final long CLOCK_MILLIS_MAX = 3_471_292_800_000L;
    /// A clock that is far ahead leaves half of the epochs for leaps.
    private static final int LEAP_CLOCK_SECONDS_MAX = 1 << 30;

    private static final int PRODUCER_ID_RANGES = 1 << 16;
    private static final long PRODUCER_IDS_PER_RANGE = 1L << 26;

    private HistoryRules() {}

    /// @param formerIndex the index of the command before this one
    static Decision alter(MetadataState state, MetadataCommand.AlterHistory command, long formerIndex) {
        var era = era(command.requestId(), formerIndex);
        return switch (command.request()) {
            case HistoryRequest.BeginEra(var cold) -> {
                var history = state.history().with(era, 0);
                yield done(state, List.of(new MetadataEvent.HistoryChanged(cold ? leaping(state, history) : history)));
            }
            case HistoryRequest.Open open -> open(state, open, era);
            case HistoryRequest.Report report -> LogAdoption.of(state, report);
            case HistoryRequest.Settle(var verdicts) -> settle(state, verdicts);
            case HistoryRequest.Proceed() -> proceed(state);
            case HistoryRequest.Choose(var id, var broker) ->
                ReviewChange.of(state, id)
                        .flatMap(change -> change.chosen(broker))
                        .map(event -> done(state, withForkNotice(state, List.of(event))))
                        .orElseGet(() -> invalid("no recovery has stopped the partition, or broker " + broker
                                + " has no replica of it in service"));
            case HistoryRequest.End() -> end(state);
            case HistoryRequest.Cut cut -> CutRules.cut(state, cut);
            case HistoryRequest.Save save -> CutRules.save(state, save);
        };
    }

    static MetadataLineage.Era era(RequestId request, long afterIndex) {
        return new MetadataLineage.Era(
                request.value().getMostSignificantBits() ^ request.value().getLeastSignificantBits(), afterIndex);
    }

    private static Decision open(MetadataState state, HistoryRequest.Open request, MetadataLineage.Era era) {
        var history = state.history();
        if (request.seen()
                .filter(seen -> history.relationTo(seen, era.afterIndex()).isPast())
                .isPresent()) {
            return done(state, List.of());
        }
        boolean forced = request.seen().isEmpty();
        long seenIndex = request.seen().map(HistoryPosition::index).orElse(0L);
        var last = history.recovery();
        boolean takesHeads = request.isForNewerHeads() || last.pausesWrites();
        if (last.open() && !forced && seenIndex < state.index()) {
            var was = last.cause();
            var cause = new Recovery.Cause(
                    was.forced(), was.atMillis(), was.formerIndex(), Math.max(was.seenIndex(), seenIndex), takesHeads);
            var next = new Recovery(true, cause, last.awaited(), last.excused(), last.adopted());
            return takesHeads == last.pausesWrites() ? changed(state, next) : pauseWrites(state, next);
        }
        var excused = BrokerLists.those(last.excused(), broker -> !forced && !state.isLive(broker));
        // A position from before the last jump is of a history for which the partitions have their forks already.
        boolean doubtsReaders = state.has(Feature.FORKS_FOR_ALL)
                && !request.isForNewerHeads()
                && (forced || seenIndex >= history.skipped());
        return jump(
                state,
                era,
                doubtsReaders,
                new Recovery(
                        true,
                        new Recovery.Cause(forced, request.nowMillis(), era.afterIndex(), seenIndex, takesHeads),
                        BrokerLists.those(state.brokers().keySet(), broker -> !excused.contains(broker)),
                        excused,
                        last.open() ? last.adopted() : Recovery.Adopted.NONE));
    }

    /// Pauses tiered topics and bumps their leader epochs, so a reply in the new epoch proves that a leader has paused.
    private static Decision pauseWrites(MetadataState state, Recovery recovery) {
        var events = new ArrayList<MetadataEvent>();
        events.add(new MetadataEvent.HistoryChanged(state.history().with(recovery)));
        for (var topic : state.topics().byNames()) {
            if (TopicConfigs.effective(topic.configs()).isTiered()) {
                topic.partitions()
                        .forEach(partition -> events.add(new ReviewChange(state, topic, partition).renewed()));
            }
        }
        return done(state, events);
    }

    /// Moves the counters past any values that the lost history may have used. The index's jump also covers broker
    /// epochs and archive head versions, which are indexes, and the indexes that coordinators and clients wait for.
    private static Decision jump(
            MetadataState state, MetadataLineage.Era era, boolean doubtsReaders, Recovery recovery) {
        var cause = recovery.cause();
        long index = idAfter(Math.max(state.index(), cause.seenIndex()), cause);
        var events = new ArrayList<MetadataEvent>();
        events.add(new MetadataEvent.HistoryChanged(
                leaping(state, state.history().with(era, index - state.index()).with(recovery))));
        var opened = state.evolve(events.getFirst());
        events.add(new MetadataEvent.ProducerIdsAllocated(producerIdAfter(state.nextProducerId(), cause, era)));
        events.addAll(IdRules.reservedUpTo(state, IdRules.schemaIdAfter(state.nextSchemaId(), cause.atMillis())));
        for (var topic : state.topics().byNames()) {
            for (var partition : topic.partitions()) {
                events.add(new ReviewChange(opened, topic, partition).jumped(index, cause.forced(), doubtsReaders));
            }
        }
        return new Decision(events, new MetadataReply.Done(index));
    }

    /// With a wrong clock, all recoveries of one copy would jump to the same producer id, so a random offset is added.
    private static long producerIdAfter(long known, Recovery.Cause cause, MetadataLineage.Era era) {
        long id = idAfter(known, cause);
        boolean isByClock = id / IDS_PER_MILLI == cause.atMillis();
        return isByClock ? id : id + Math.floorMod(era.id(), PRODUCER_ID_RANGES) * PRODUCER_IDS_PER_RANGE;
    }

    private static long idAfter(long known, Recovery.Cause cause) {
        long byClock = millis(cause) * IDS_PER_MILLI;
        return byClock > known ? byClock : known + ID_MARGIN;
    }

    private static MetadataLineage leaping(MetadataState state, MetadataLineage history) {
        return state.has(Feature.UNIQUE_EPOCHS) ? history.leaping() : history;
    }

    /// Returns the last recovery's leader epoch for a partition that has used `known`.
    static LeaderEpoch epochAfter(MetadataState state, int known, PartitionLineage lineage) {
        int byClock = seconds(state.history().recovery().cause().atMillis());
        if (state.history().leap() != 0) {
            return lineage.epochBeyond(Math.max(known, Math.min(byClock, LEAP_CLOCK_SECONDS_MAX)), state.history());
        }
        // Elections can come faster than one a second, so a clock that is only just ahead does not suffice.
        return new LeaderEpoch(Math.max(byClock, Math.addExact(known, Recovery.EPOCH_MARGIN)));
    }

    /// Returns the seconds since 2020, which fit 31 bits.
    static int seconds(long millis) {
        return (int) ((Math.clamp(millis, CLOCK_MILLIS_MIN, CLOCK_MILLIS_MAX) - CLOCK_MILLIS_MIN) / 1_000);
    }

    private static long millis(Recovery.Cause cause) {
        return Math.clamp(cause.atMillis(), CLOCK_MILLIS_MIN, CLOCK_MILLIS_MAX);
    }

    private static Decision settle(MetadataState state, List<HistoryRequest.ReviewVerdict> verdicts) {
        if (verdicts.size() > HistoryRequest.ITEMS_MAX) {
            return tooMany();
        }
        var events = new LinkedHashMap<TopicPartition, MetadataEvent>();
        for (var verdict : verdicts) {
            ReviewChange.of(state, verdict.id())
                    .flatMap(change -> change.settled(verdict))
                    .ifPresent(event -> events.putIfAbsent(verdict.id(), event));
        }
        return done(state, withForkNotice(state, List.copyOf(events.values())));
    }

    /// Announces new forks as a change of the history. Coordinators do not look at each change of a partition.
    static List<MetadataEvent> withForkNotice(MetadataState state, List<MetadataEvent> events) {
        boolean hasForked = events.stream()
                .anyMatch(event -> event instanceof MetadataEvent.PartitionChanged changed
                        && changed.partition().lineage().forks().stream()
                                .anyMatch(fork -> fork.metadataIndex() == state.index()));
        return hasForked
                ? Stream.concat(events.stream(), Stream.of(new MetadataEvent.HistoryChanged(state.history())))
                        .toList()
                : events;
    }

    /// Stops waiting for fenced brokers. An unfenced broker reports within a second, or is fenced within a session.
    private static Decision proceed(MetadataState state) {
        if (!state.history().hasHadRecovery()) {
            return invalid("no recovery is open");
        }
        var now = state.history().recovery();
        return changed(
                state,
                new Recovery(
                        now.open(),
                        now.cause(),
                        BrokerLists.those(now.awaited(), state::isLive),
                        BrokerLists.those(state.brokers().keySet(), broker -> !state.isLive(broker)),
                        now.adopted()));
    }

    private static Decision end(MetadataState state) {
        var now = state.history().recovery();
        if (!now.awaited().isEmpty()) {
            return invalid("the brokers " + now.awaited()
                    + " have not reported their logs: start them, or go on without them");
        }
        for (var topic : state.topics().byNames()) {
            for (var partition : topic.partitions()) {
                if (partition.review().stage() == PartitionReview.Stage.CONFLICT) {
                    return invalid("two histories have written " + topic.name() + "-" + partition.partition()
                            + ": choose one of its logs first");
                }
                // A foreign log may still conflict. One that wins may begin after the archive's head, and readers
                // would skip the gap (A7).
                var uncompared = BrokerLists.those(partition.review().foreign(), state::isLive);
                if (!uncompared.isEmpty()) {
                    return invalid("the logs of " + topic.name() + "-" + partition.partition() + " on the brokers "
                            + uncompared + " are not compared yet" + remedy(state, partition));
                }
                // Retention would delete the records that the readers have yet to go back to (M7).
                if (partition.lineage().awaitsFork() && !partition.review().isStopped()) {
                    return invalid("the readers of " + topic.name() + "-" + partition.partition()
                            + " have not been moved to its fork yet: try again, or see weirlog recovery status");
                }
            }
        }
        var absent = BrokerLists.those(now.excused(), broker -> !state.isLive(broker));
        return changed(state, new Recovery(false, now.cause(), List.of(), absent, now.adopted()));
    }

    private static String remedy(MetadataState state, PartitionImage partition) {
        var absent = BrokerLists.those(
                partition.replicas(),
                replica -> partition.isHostedBy(replica)
                        && !state.isLive(replica)
                        && !state.history().recovery().excused().contains(replica));
        return partition.review().isStopped() && !absent.isEmpty()
                ? ". The comparison waits for the brokers " + absent + ": start them, or go on without them"
                : ": try again, or stop these brokers if that lasts";
    }

    /// A broker is excused for one absence only: until it reports its logs or, after the recovery, is unfenced.
    static MetadataLineage afterChangeOf(BrokerImage broker, MetadataLineage history) {
        var recovery = history.recovery();
        return broker.fenced() || recovery.open() || !recovery.excused().contains(broker.id())
                ? history
                : history.with(recovery.without(broker.id()));
    }

    /// Refuses a new internal topic while a recovery awaits brokers. Running clients trigger its creation, and it
    /// would take the name of the topic that is still to be adopted, which holds the offsets or transactions.
    static void checkNewTopic(MetadataState state, String name, CommandProblems problems) {
        var awaited = state.history().recovery().awaited();
        if (!awaited.isEmpty() && ReservedTopics.contains(name)) {
            problems.addPassing(
                    RejectReason.INVALID_RECOVERY,
                    "a recovery waits for the brokers %s, which may have %s",
                    awaited,
                    name);
        }
    }

    private static Decision changed(MetadataState state, Recovery recovery) {
        var history = state.history().with(recovery);
        return done(
                state,
                history.equals(state.history()) ? List.of() : List.of(new MetadataEvent.HistoryChanged(history)));
    }

    static Decision done(MetadataState state, List<MetadataEvent> events) {
        return new Decision(events, new MetadataReply.Done(state.index()));
    }

    static Decision invalid(String message) {
        return Decision.reject(RejectReason.INVALID_RECOVERY, message);
    }

    static Decision tooMany() {
        return Decision.reject(
                RejectReason.LIMIT_EXCEEDED,
                "a step of a recovery names at most " + HistoryRequest.ITEMS_MAX + " logs");
    }
}
