package io.weirlog.server.status;

import io.grpc.ServerServiceDefinition;
import io.weirlog.common.TopicId;
import io.weirlog.common.TopicPartition;
import io.weirlog.internal.v1.AwaitTopicRequest;
import io.weirlog.internal.v1.AwaitTopicResponse;
import io.weirlog.internal.v1.BrokerServiceGrpc;
import io.weirlog.internal.v1.Caller;
import io.weirlog.internal.v1.CountExpiringRequest;
import io.weirlog.internal.v1.CountExpiringResponse;
import io.weirlog.internal.v1.DescribeBrokerRequest;
import io.weirlog.internal.v1.DescribeBrokerResponse;
import io.weirlog.internal.v1.LogRef;
import io.weirlog.internal.v1.MoveReplicasRequest;
import io.weirlog.internal.v1.MoveReplicasResponse;
import io.weirlog.internal.v1.ObserveBrokerRequest;
import io.weirlog.internal.v1.ObserveBrokerResponse;
import io.weirlog.internal.v1.ReadForRepairRequest;
import io.weirlog.internal.v1.ReadForRepairResponse;
import io.weirlog.internal.v1.ReadHistoryRequest;
import io.weirlog.internal.v1.ReadHistoryResponse;
import io.weirlog.internal.v1.ScrubReplicasRequest;
import io.weirlog.internal.v1.ScrubReplicasResponse;
import io.weirlog.internal.v1.SkipLostRequest;
import io.weirlog.internal.v1.SkipLostResponse;
import io.weirlog.metadata.MetadataFeed;
import io.weirlog.replication.ReplicaManager;
import io.weirlog.server.Uuids;
import io.weirlog.server.partition.BrokerMetadataPublisher;
import io.weirlog.server.peer.NodeIdentity;
import io.weirlog.server.replication.RepairMessages;
import io.weirlog.server.request.ProblemException;
import io.weirlog.server.request.ServiceBuilder;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/// Implements `weirlog.internal.v1.BrokerService` by delegating to the broker's components.
public final class BrokerApi {
    private static final int WAIT_MILLIS_MAX = 30_000;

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

    public ServerServiceDefinition definition(
            UploadFlushes flushes,
            ReplicaDownloads downloads,
            Function<CountExpiringRequest, CountExpiringResponse> expiring) {
        return new ServiceBuilder(BrokerServiceGrpc.getServiceDescriptor())
                .unary(BrokerServiceGrpc.getAwaitTopicMethod(), this::awaitTopic)
                .unary(BrokerServiceGrpc.getDescribeBrokerMethod(), this::describeBroker)
                .unary(BrokerServiceGrpc.getObserveBrokerMethod(), this::observeBroker)
                .unary(BrokerServiceGrpc.getReadHistoryMethod(), this::readHistory)
                .unary(BrokerServiceGrpc.getScrubReplicasMethod(), this::scrubReplicas)
                .unary(BrokerServiceGrpc.getVerifyArchiveMethod(), request -> {
                    identity.require(request.getCaller());
                    return observations.archiveRepairs().answer(request);
                })
                .unary(BrokerServiceGrpc.getReadForRepairMethod(), this::readForRepair)
                .unary(BrokerServiceGrpc.getSkipLostMethod(), this::skipLost)
                .unary(BrokerServiceGrpc.getMoveReplicasMethod(), this::moveReplicas)
                .unary(BrokerServiceGrpc.getFlushUploadsMethod(), request -> {
                    identity.require(request.getCaller());
                    return flushes.answer(request);
                })
                .unary(BrokerServiceGrpc.getDescribeDownloadsMethod(), request -> {
                    identity.require(request.getCaller());
                    return downloads.answer(request);
                })
                .unary(BrokerServiceGrpc.getCountExpiringMethod(), request -> {
                    identity.require(request.getCaller());
                    return expiring.apply(request);
                })
                .unary(BrokerServiceGrpc.getProbeLogsMethod(), request -> {
                    identity.require(request.getCaller());
                    return LogProbes.answer(request, partitions, report);
                })
                .build();
    }

    private AwaitTopicResponse awaitTopic(AwaitTopicRequest request) {
        identity.require(request.getCaller());
        if (request.getTopicId().size() != TopicId.BYTES) {
            throw ProblemException.invalid("a topic id has 16 bytes");
        }
        var wait = Duration.ofMillis(Math.clamp(request.getWaitMillisMax(), 0, WAIT_MILLIS_MAX));
        return AwaitTopicResponse.newBuilder().setOpen(isOpen(request, wait)).build();
    }

    private DescribeBrokerResponse describeBroker(DescribeBrokerRequest request) {
        identity.require(request.getCaller());
        return BrokerReports.response(report.of(partitions(request.getLogsList())));
    }

    static List<TopicPartition> partitions(List<LogRef> logs) {
        if (logs.size() > BrokerReports.LOGS_MAX) {
            throw ProblemException.invalid("at most " + BrokerReports.LOGS_MAX + " logs at once");
        }
        return logs.stream().flatMap(log -> partition(log).stream()).toList();
    }

    private ObserveBrokerResponse observeBroker(ObserveBrokerRequest request) {
        identity.require(request.getCaller());
        return observations.of(request);
    }

    private ReadHistoryResponse readHistory(ReadHistoryRequest request) {
        identity.require(request.getCaller());
        return observations.history(request);
    }

    private ScrubReplicasResponse scrubReplicas(ScrubReplicasRequest request) {
        identity.require(request.getCaller());
        if (request.getScrubId().size() != TopicId.BYTES
                || request.getTopicId().size() != TopicId.BYTES
                || request.getPartitionsList().stream().anyMatch(partition -> partition < 0)) {
            throw ProblemException.invalid("ids have 16 bytes, and partitions count from 0");
        }
        var scrub = observations.scrub(
                TopicId.fromBytes(request.getScrubId().toByteArray()).value(),
                TopicId.fromBytes(request.getTopicId().toByteArray()),
                request.getPartitionsList());
        return ScrubReplicasResponse.newBuilder().setScrub(scrub).build();
    }

    private MoveReplicasResponse moveReplicas(MoveReplicasRequest request) {
        identity.require(request.getCaller());
        if (request.getReplicasCount() > BrokerReports.LOGS_MAX) {
            throw ProblemException.invalid("at most " + BrokerReports.LOGS_MAX + " replicas at once");
        }
        return observations.directories().move(request.getReplicasList());
    }

    private ReadForRepairResponse readForRepair(ReadForRepairRequest request) {
        return answer(
                request.getCaller(),
                request.getLog(),
                id -> RepairMessages.read(request)
                        .map(wanted ->
                                RepairMessages.message(partitions.repairs().readForRepair(id, wanted))));
    }

    private SkipLostResponse skipLost(SkipLostRequest request) {
        return answer(
                request.getCaller(),
                request.getLog(),
                id -> RepairMessages.range(request.getWithin())
                        .map(within -> SkipLostResponse.newBuilder()
                                .addAllSkipped(RepairMessages.spans(
                                        partitions.repairs().skipLost(id, within)))
                                .build()));
    }

    /// @param answer empty if the request is invalid
    private <T> T answer(Caller caller, LogRef log, Function<TopicPartition, Optional<T>> answer) {
        identity.require(caller);
        return partition(log)
                .flatMap(answer)
                .orElseThrow(() -> ProblemException.invalid("the request names no partition, or no offsets"));
    }

    /// Returns empty if the topic id or the partition number is invalid.
    static Optional<TopicPartition> partition(LogRef log) {
        return Uuids.partition(log.getTopicId(), log.getPartition());
    }

    /// Waits until the topic's partitions are open. A topic that has been deleted meanwhile counts as open.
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
