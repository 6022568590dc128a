package io.weirlog.server.grpc.admin;

import io.weirlog.common.BrokerId;
import io.weirlog.metadata.MetadataImage;
import io.weirlog.metadata.balance.BalancePlan;
import io.weirlog.metadata.balance.BalancePlan.Outcome;
import io.weirlog.metadata.balance.BalancePlan.Share;
import io.weirlog.metadata.balance.ClusterLoad;
import io.weirlog.metadata.balance.Survey;
import io.weirlog.metadata.image.PartitionImage;
import io.weirlog.metadata.image.RebalanceImage.Move;
import io.weirlog.server.ProtoTimes;
import io.weirlog.v1.BalanceSpread;
import io.weirlog.v1.BrokerShare;
import io.weirlog.v1.DescribeRebalanceResponse;
import io.weirlog.v1.PlanRebalanceResponse;
import io.weirlog.v1.RebalanceMove;
import io.weirlog.v1.RebalanceState;
import java.time.Instant;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.OptionalLong;
import java.util.function.Function;

/// Translates plans and rebalances for [BalanceApi].
final class BalanceMessages {
    private static final int MOVES_MAX = 1_000;

    private BalanceMessages() {}

    static PlanRebalanceResponse plan(MetadataImage image, Survey survey, ClusterLoad load, BalancePlan.Planned plan) {
        var sent = new HashMap<BrokerId, Long>();
        plan.moves()
                .forEach(move -> sent.merge(
                        image.partition(move.partition())
                                .flatMap(PartitionImage::leader)
                                .orElse(move.from().getFirst()),
                        move.copiedBytes(),
                        Long::sum));
        var copiedLocally = new HashMap<BrokerId, Long>();
        plan.diskMoves().forEach(move -> copiedLocally.merge(move.broker(), move.sizeBytes(), Long::sum));
        var response = PlanRebalanceResponse.newBuilder()
                .setMetadataIndex(image.index())
                .setMoveCount(plan.moves().size())
                .setCopiedBytes(sent.values().stream().reduce(0L, Long::sum))
                .setDiskMoveCount(plan.diskMoves().size())
                .setDiskCopiedBytes(copiedLocally.values().stream().reduce(0L, Long::sum))
                .setMinDuration(ProtoTimes.duration(millis(sent, survey) + millis(copiedLocally, survey)))
                .setSkippedPartitions((int)
                        load.partitions().stream().filter(one -> !one.movable()).count())
                .setSpreadBefore(spread(plan, Outcome::before))
                .setSpreadAfter(spread(plan, Outcome::after));
        for (var broker : plan.brokers()) {
            boolean full = broker.role() == ClusterLoad.Role.OPEN && survey.isFull(broker.broker(), load.diskPercent());
            response.addBrokersBuilder()
                    .setBrokerId(broker.broker().value())
                    .setRole(full ? "full" : broker.role().name().toLowerCase(Locale.ROOT))
                    .setBefore(share(broker.before()))
                    .setAfter(share(broker.after()));
        }
        plan.moves().stream()
                .sorted(Comparator.comparingLong(Move::copiedBytes).reversed())
                .limit(MOVES_MAX)
                .forEach(move -> response.addMoves(move(image, move)));
        return response.build();
    }

    /// Returns the time that the slowest broker needs for its bytes.
    private static long millis(Map<BrokerId, Long> bytes, Survey survey) {
        return survey.reports().entrySet().stream()
                .mapToLong(broker -> (long) (1e3
                        * bytes.getOrDefault(broker.getKey(), 0L)
                        / broker.getValue().moveBytesPerSecond().orElse(Long.MAX_VALUE)))
                .max()
                .orElse(0);
    }

    private static BalanceSpread.Builder spread(BalancePlan.Planned plan, Function<Outcome, Share> when) {
        return BalanceSpread.newBuilder()
                .setReplicas(plan.spread(when, Share::replicas))
                .setLeaders(plan.spread(when, Share::leaders))
                .setSize(plan.spread(when, Share::sizeBytes))
                .setTraffic(plan.spread(when, Share::trafficBytesPerSecond));
    }

    private static BrokerShare.Builder share(Share share) {
        return BrokerShare.newBuilder()
                .setReplicas(share.replicas())
                .setLeaders(share.leaders())
                .setSizeBytes(share.sizeBytes())
                .setTrafficBytesPerSecond(share.trafficBytesPerSecond());
    }

    private static RebalanceMove.Builder move(MetadataImage image, Move move) {
        return RebalanceMove.newBuilder()
                .setTopic(image.topicName(move.partition().topicId()))
                .setPartition(move.partition().partition())
                .addAllCurrentBrokerIds(Brokers.numbers(move.from()))
                .addAllTargetBrokerIds(Brokers.numbers(move.to()))
                .setCopiedBytes(move.copiedBytes());
    }

    static DescribeRebalanceResponse status(MetadataImage image) {
        var response = DescribeRebalanceResponse.newBuilder().setMetadataIndex(image.index());
        image.state().rebalance().ifPresent(rebalance -> {
            var progress = rebalance.progress();
            var message = response.getRebalanceBuilder()
                    .setId(rebalance.id())
                    .setState(RebalanceState.valueOf(
                            "REBALANCE_STATE_" + rebalance.state().name()))
                    .addAllRemovedBrokerIds(Brokers.numbers(rebalance.goal().removed()))
                    .setTrigger(rebalance.goal().trigger())
                    .setStartTime(ProtoTimes.timestamp(
                            Instant.ofEpochMilli(rebalance.goal().startedMillis())))
                    .setMovesDone(progress.done().moves())
                    .setMovesLeft(progress.left().moves())
                    .setBytesDone(progress.done().bytes())
                    .setBytesLeft(progress.left().bytes())
                    .setNote(progress.note());
            rebalance.limit(OptionalLong.empty()).ifPresent(message::setSlowedBytesPerSecond);
            rebalance.inFlight().stream()
                    .filter(move -> image.partition(move.partition()).isPresent())
                    .forEach(move -> message.addMovesInFlight(move(image, move)));
        });
        return response.build();
    }
}
