package io.weirlog.server.status;

import io.grpc.stub.StreamObserver;
import io.weirlog.common.TopicId;
import io.weirlog.common.TopicPartition;
import io.weirlog.internal.v1.AwaitTopicRequest;
import io.weirlog.internal.v1.AwaitTopicResponse;
import io.weirlog.internal.v1.BrokerServiceGrpc;
import io.weirlog.internal.v1.Caller;
import io.weirlog.internal.v1.DescribeBrokerRequest;
import io.weirlog.internal.v1.DescribeBrokerResponse;
import io.weirlog.internal.v1.LogRef;
import io.weirlog.internal.v1.ObserveBrokerRequest;
import io.weirlog.internal.v1.ObserveBrokerResponse;
import io.weirlog.internal.v1.ReadForRepairRequest;
import io.weirlog.internal.v1.ReadForRepairResponse;
import io.weirlog.internal.v1.ScrubReplicasRequest;
import io.weirlog.internal.v1.ScrubReplicasResponse;
import io.weirlog.internal.v1.SkipLostRequest;
import io.weirlog.internal.v1.SkipLostResponse;
import io.weirlog.metadata.MetadataFeed;
import io.weirlog.replication.ReplicaManager;
import io.weirlog.server.ServerProblems;
import io.weirlog.server.partition.BrokerMetadataPublisher;
import io.weirlog.server.peer.NodeIdentity;
import io.weirlog.server.replication.RepairMessages;
import io.weirlog.wire.Problems;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/// `weirlog.internal.v1.BrokerService`: translates.
public final class BrokerApi extends BrokerServiceGrpc.BrokerServiceImplBase {
    private static final int WAIT_MILLIS_MAX = 30_000;
    private static final int ID_BYTES = 16;

    private final NodeIdentity identity;
    private final MetadataFeed feed;
    private final BrokerMetadataPublisher broker;
    private final ReplicaManager partitions;
    private final BrokerReporter report;
    private final LocalObservations observations;

    public BrokerApi(
            NodeIdentity identity,
            MetadataFeed feed,
            BrokerMetadataPublisher broker,
            ReplicaManager partitions,
            BrokerReporter report,
            LocalObservations observations) {
        this.identity = identity;
        this.feed = feed;
        this.broker = broker;
        this.partitions = partitions;
        this.report = report;
        this.observations = observations;
    }

    @Override
    public void awaitTopic(AwaitTopicRequest request, StreamObserver<AwaitTopicResponse> response) {
        var problem = identity.check(request.getCaller());
        if (problem.isPresent() || request.getTopicId().size() != ID_BYTES) {
            response.onError(Problems.toStatus(
                    problem.orElseGet(() -> ServerProblems.invalidRequest("a topic id has 16 bytes"))));
            return;
        }
        var wait = Duration.ofMillis(Math.clamp(request.getWaitMillisMax(), 0, WAIT_MILLIS_MAX));
        response.onNext(
                AwaitTopicResponse.newBuilder().setOpen(isOpen(request, wait)).build());
        response.onCompleted();
    }

    @Override
    public void describeBroker(DescribeBrokerRequest request, StreamObserver<DescribeBrokerResponse> response) {
        var problem = identity.check(request.getCaller());
        if (problem.isPresent() || request.getLogsCount() > BrokerReports.LOGS_MAX) {
            response.onError(Problems.toStatus(problem.orElseGet(
                    () -> ServerProblems.invalidRequest("at most " + BrokerReports.LOGS_MAX + " logs at once"))));
            return;
        }
        var logs = request.getLogsList().stream()
                .flatMap(log -> partition(log).stream())
                .toList();
        response.onNext(BrokerReports.response(report.of(logs)));
        response.onCompleted();
    }

    @Override
    public void observeBroker(ObserveBrokerRequest request, StreamObserver<ObserveBrokerResponse> response) {
        var problem = identity.check(request.getCaller());
        if (problem.isPresent()) {
            response.onError(Problems.toStatus(problem.get()));
            return;
        }
        response.onNext(observations.of(request.getObserved()));
        response.onCompleted();
    }

    @Override
    public void scrubReplicas(ScrubReplicasRequest request, StreamObserver<ScrubReplicasResponse> response) {
        var problem = identity.check(request.getCaller());
        if (problem.isPresent()
                || request.getScrubId().size() != ID_BYTES
                || request.getTopicId().size() != ID_BYTES
                || request.getPartitionsList().stream().anyMatch(partition -> partition < 0)) {
            response.onError(Problems.toStatus(problem.orElseGet(
                    () -> ServerProblems.invalidRequest("ids have 16 bytes, and partitions count from 0"))));
            return;
        }
        var scrub = observations.scrub(
                TopicId.fromBytes(request.getScrubId().toByteArray()).value(),
                TopicId.fromBytes(request.getTopicId().toByteArray()),
                request.getPartitionsList());
        response.onNext(ScrubReplicasResponse.newBuilder().setScrub(scrub).build());
        response.onCompleted();
    }

    @Override
    public void readForRepair(ReadForRepairRequest request, StreamObserver<ReadForRepairResponse> response) {
        answer(
                request.getCaller(),
                request.getLog(),
                response,
                id -> RepairMessages.read(request)
                        .map(wanted -> RepairMessages.message(partitions.readForRepair(id, wanted))));
    }

    @Override
    public void skipLost(SkipLostRequest request, StreamObserver<SkipLostResponse> response) {
        answer(
                request.getCaller(),
                request.getLog(),
                response,
                id -> RepairMessages.range(request.getWithin())
                        .map(within -> SkipLostResponse.newBuilder()
                                .addAllSkipped(RepairMessages.spans(partitions.skipLost(id, within)))
                                .build()));
    }

    /// @param answer empty if the request is invalid
    private <T> void answer(
            Caller caller, LogRef log, StreamObserver<T> response, Function<TopicPartition, Optional<T>> answer) {
        var problem = identity.check(caller);
        var found = partition(log).filter(_ -> problem.isEmpty()).flatMap(answer);
        if (found.isPresent()) {
            response.onNext(found.get());
            response.onCompleted();
        } else {
            response.onError(Problems.toStatus(problem.orElseGet(
                    () -> ServerProblems.invalidRequest("the request names no partition, or no offsets"))));
        }
    }

    /// Empty if it names none.
    static Optional<TopicPartition> partition(LogRef log) {
        return log.getTopicId().size() == ID_BYTES && log.getPartition() >= 0
                ? Optional.of(
                        new TopicPartition(TopicId.fromBytes(log.getTopicId().toByteArray()), log.getPartition()))
                : Optional.empty();
    }

    /// A topic that is gone again by then is as open as it will ever be.
    private boolean isOpen(AwaitTopicRequest request, Duration wait) {
        var id = TopicId.fromBytes(request.getTopicId().toByteArray());
        try {
            long deadlineNanos = System.nanoTime() + wait.toNanos();
            if (!broker.awaitOpen(List.of(), request.getMetadataIndex(), wait)) {
                return false;
            }
            var topic = feed.image().topic(id);
            return topic.isEmpty()
                    || broker.awaitOpen(
                            List.of(topic.get()),
                            request.getMetadataIndex(),
                            Duration.ofNanos(Math.max(0, deadlineNanos - System.nanoTime())));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }
}
