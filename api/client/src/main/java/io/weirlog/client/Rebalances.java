package io.weirlog.client;

import io.weirlog.client.RebalancePlan.Work;
import io.weirlog.common.BrokerId;
import io.weirlog.v1.AlterRebalanceRequest;
import io.weirlog.v1.BalanceServiceGrpc;
import io.weirlog.v1.BalanceSpread;
import io.weirlog.v1.BrokerShare;
import io.weirlog.v1.DescribeRebalanceRequest;
import io.weirlog.v1.PlanRebalanceRequest;
import io.weirlog.v1.RebalanceAction;
import io.weirlog.v1.RebalanceMove;
import io.weirlog.v1.StartRebalanceRequest;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/// Evens out replicas, leaders, bytes and traffic over the brokers and their disks. The cluster carries a rebalance out
/// by itself, from feature level 3 on. Every call blocks for at most the client's request timeout and throws a
/// [WeirlogException] if it fails. Thread-safe.
public final class Rebalances {
    private final UnaryCalls calls;
    private final Duration timeout;

    Rebalances(UnaryCalls calls) {
        this.calls = calls;
        this.timeout = calls.connections().config().requestTimeout();
    }

    /// Returns what a rebalance would do now. Changes nothing.
    ///
    /// @param removed the brokers to empty
    /// @throws WeirlogException `UNKNOWN_BROKER`; `INVALID_REPLICAS` if brokers, racks or disks do not suffice;
    ///     `REASSIGNMENT_IN_PROGRESS` if a rebalance is active
    public RebalancePlan plan(Collection<BrokerId> removed) {
        var request = PlanRebalanceRequest.newBuilder();
        removed.forEach(broker -> request.addRemovedBrokerIds(broker.value()));
        var plan = calls.call(BalanceServiceGrpc.getPlanRebalanceMethod(), request.build(), timeout);
        return new RebalancePlan(
                plan.getBrokersList().stream()
                        .map(broker -> new RebalancePlan.Broker(
                                new BrokerId(broker.getBrokerId()),
                                broker.getRole(),
                                share(broker.getBefore()),
                                share(broker.getAfter())))
                        .toList(),
                moves(plan.getMovesList()),
                new Work(plan.getMoveCount(), plan.getCopiedBytes()),
                new Work(plan.getDiskMoveCount(), plan.getDiskCopiedBytes()),
                FromProto.duration(plan.getMinDuration()),
                plan.getSkippedPartitions(),
                spread(plan.getSpreadBefore()),
                spread(plan.getSpreadAfter()));
    }

    /// Starts a rebalance and returns its id. It fails as [#plan] does.
    ///
    /// @param removed the brokers to empty; they are cordoned and remain cordoned
    public long start(Collection<BrokerId> removed) {
        var request = StartRebalanceRequest.newBuilder().setRequestId(ToProto.newRequestId());
        removed.forEach(broker -> request.addRemovedBrokerIds(broker.value()));
        return calls.call(BalanceServiceGrpc.getStartRebalanceMethod(), request.build(), timeout)
                .getMetadataIndex();
    }

    /// Lets no further move start. Moves in flight finish.
    ///
    /// @throws WeirlogException `NO_REASSIGNMENT` if no rebalance is active; also from [#resume] and [#cancel]
    public void pause() {
        alter(RebalanceAction.REBALANCE_ACTION_PAUSE);
    }

    public void resume() {
        alter(RebalanceAction.REBALANCE_ACTION_RESUME);
    }

    /// Ends the rebalance and cancels its moves in flight. Finished moves stay.
    public void cancel() {
        alter(RebalanceAction.REBALANCE_ACTION_CANCEL);
    }

    /// Returns the active rebalance, or else the last one, as the answering broker knows it.
    public Optional<RebalanceStatus> status() {
        var answer = calls.call(
                BalanceServiceGrpc.getDescribeRebalanceMethod(),
                DescribeRebalanceRequest.getDefaultInstance(),
                timeout);
        if (!answer.hasRebalance()) {
            return Optional.empty();
        }
        var last = answer.getRebalance();
        return Optional.of(new RebalanceStatus(
                last.getId(),
                last.getState(),
                FromProto.brokerIds(last.getRemovedBrokerIdsList()),
                last.getTrigger(),
                FromProto.instant(last.getStartTime()),
                new Work(last.getMovesDone(), last.getBytesDone()),
                new Work(last.getMovesLeft(), last.getBytesLeft()),
                last.hasSlowedBytesPerSecond() ? OptionalLong.of(last.getSlowedBytesPerSecond()) : OptionalLong.empty(),
                last.getNote(),
                moves(last.getMovesInFlightList())));
    }

    private void alter(RebalanceAction action) {
        var request = AlterRebalanceRequest.newBuilder().setAction(action).setRequestId(ToProto.newRequestId());
        calls.call(BalanceServiceGrpc.getAlterRebalanceMethod(), request.build(), timeout);
    }

    private static RebalancePlan.Share share(BrokerShare share) {
        return new RebalancePlan.Share(
                share.getReplicas(), share.getLeaders(), share.getSizeBytes(), share.getTrafficBytesPerSecond());
    }

    private static RebalancePlan.Spread spread(BalanceSpread spread) {
        return new RebalancePlan.Spread(
                spread.getReplicas(), spread.getLeaders(), spread.getSize(), spread.getTraffic());
    }

    private static List<ReplicaMove> moves(List<RebalanceMove> moves) {
        return moves.stream()
                .map(move -> new ReplicaMove(
                        new PartitionRef(move.getTopic(), move.getPartition()),
                        FromProto.brokerIds(move.getCurrentBrokerIdsList()),
                        FromProto.brokerIds(move.getTargetBrokerIdsList())))
                .toList();
    }
}
