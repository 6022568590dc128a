package io.weirlog.server.grpc.group;

import io.micrometer.core.instrument.MeterRegistry;
import io.weirlog.common.TopicPartition;
import io.weirlog.coordinator.group.GroupConfig;
import io.weirlog.coordinator.group.GroupReply;
import io.weirlog.coordinator.group.GroupRequest;
import io.weirlog.internal.v1.LaggingGroup;
import io.weirlog.metadata.MetadataClient;
import io.weirlog.replication.ReplicaManager;
import io.weirlog.server.Timers;
import io.weirlog.server.Uuids;
import io.weirlog.server.config.LagDetail;
import io.weirlog.server.coordinator.CoordinatorCalls;
import io.weirlog.server.coordinator.CoordinatorPartitions;
import io.weirlog.server.coordinator.Coordinators;
import io.weirlog.server.coordinator.TopicCreation;
import io.weirlog.server.explain.LaggingGroups;
import io.weirlog.server.group.GroupKind;
import io.weirlog.server.group.GroupLags;
import io.weirlog.server.group.GroupListing;
import io.weirlog.server.group.GroupMeters;
import io.weirlog.server.group.GroupPort;
import io.weirlog.server.group.GroupRequests;
import io.weirlog.server.group.GroupRpcs;
import io.weirlog.server.group.KnownEnds;
import io.weirlog.server.group.LocalGroups;
import io.weirlog.server.group.LogEnds;
import io.weirlog.server.group.NegativeOffsets;
import io.weirlog.server.group.OffsetCommits;
import io.weirlog.server.group.OffsetResets;
import io.weirlog.server.group.OffsetsTopic;
import io.weirlog.server.group.TransactionConfirmations;
import io.weirlog.server.history.RecentMetrics;
import io.weirlog.server.partition.OpenTransactions;
import io.weirlog.server.partition.TopicLookup;
import io.weirlog.server.peer.TopicOpenings;
import io.weirlog.server.relay.Relay;
import io.weirlog.server.relay.RelayedRpc;
import io.weirlog.server.request.RequestOrigin;
import io.weirlog.v1.CommitOffsetsRequest;
import io.weirlog.v1.CommitOffsetsResponse;
import io.weirlog.v1.FetchOffsetsRequest;
import io.weirlog.v1.FetchOffsetsResponse;
import io.weirlog.v1.HeartbeatRequest;
import io.weirlog.v1.HeartbeatResponse;
import io.weirlog.v1.LeaveRequest;
import io.weirlog.v1.LeaveResponse;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.Supplier;

/// Wires consumer groups: this broker's coordinators, the routes to all others, and the services in front of them.
public final class GroupServices implements AutoCloseable {
    private final ScheduledExecutorService timers = Timers.named("weirlog-groups-timer");
    private final Executor executor;
    private final TopicLookup topics;
    private final Coordinators<GroupRequest, GroupReply> coordinators;
    private final TransactionConfirmations confirmations;
    private final LocalGroups local;
    private final CoordinatorCalls<GroupRequest, GroupReply> calls;
    private final GroupListing listing;
    private final GroupLags lags;
    private final LaggingGroups lagging = new LaggingGroups();
    private final OffsetCommits commits;
    private final GroupsApi api;

    /// @param config applies to the groups that this broker coordinates
    /// @param executor runs blocking tasks
    /// @param transactions confirms that a transaction is open before offsets are committed in it
    public GroupServices(
            GroupConfig config,
            TopicLookup topics,
            ReplicaManager partitions,
            MetadataClient metadata,
            TopicOpenings openings,
            Remote remote,
            Executor executor,
            OpenTransactions transactions) {
        this.executor = executor;
        this.topics = topics;
        this.coordinators = new Coordinators<>(
                topics.self(),
                new GroupKind(config),
                new Coordinators.Dependencies(
                        CoordinatorPartitions.of(partitions),
                        executor,
                        timers,
                        partitions.account(),
                        topics::image,
                        topics::surelyNewest));
        var creation = new TopicCreation(OffsetsTopic.TOPIC, topics, metadata, openings::await, executor);
        this.confirmations = new TransactionConfirmations(transactions, topics, creation::attempt);
        this.local = new LocalGroups(coordinators, creation::attempt, confirmations, remote.ends());
        this.calls =
                new CoordinatorCalls<>(topics, coordinators, creation, remote.relay(), RelayedRpc.GROUPS, executor);
        this.listing = new GroupListing(topics, coordinators, remote.relay());
        InstantSource clock = () -> Instant.ofEpochMilli(partitions.clock().wallMillis());
        this.lags = new GroupLags(remote.ends(), clock);
        this.commits = new OffsetCommits(
                commit -> OffsetCommits.place(commit, topics.image()),
                KnownEnds.of(partitions),
                // A commit may arrive on a network thread, and a lookup may read a log.
                request -> offThread(() -> remote.ends().list(request)),
                coordinator(),
                OffsetCommits.ASK_MILLIS_MAX);
        this.api = new GroupsApi(
                calls,
                listing,
                lags,
                new NegativeOffsets(remote.ends()),
                commits,
                new OffsetResets(topics, calls, remote.ends(), clock));
    }

    private <T> CompletableFuture<T> offThread(Supplier<CompletableFuture<T>> call) {
        return CompletableFuture.completedFuture(call).thenComposeAsync(Supplier::get, RequestOrigin.keptBy(executor));
    }

    private OffsetCommits.Coordinator coordinator() {
        return new OffsetCommits.Coordinator() {
            @Override
            public CompletableFuture<CommitOffsetsResponse> commit(CommitOffsetsRequest request, long waitMillisMax) {
                // Add a request id, because the commit may be retried on its way to the coordinator.
                var named = request.hasRequestId()
                        ? request
                        : request.toBuilder()
                                .setRequestId(Uuids.bytes(UUID.randomUUID()))
                                .build();
                if (named.hasTransaction()) {
                    return offThread(() -> confirmations.confirmed(named))
                            .thenComposeAsync(
                                    confirmed -> calls.call(GroupRpcs.COMMIT_OFFSETS, confirmed, waitMillisMax),
                                    RequestOrigin.keptBy(Runnable::run));
                }
                return named.getOffsetsCount() <= GroupConfig.SHORT_COMMIT_OFFSETS_MAX
                        ? calls.callShort(GroupRpcs.COMMIT_OFFSETS, named, waitMillisMax)
                        : calls.call(GroupRpcs.COMMIT_OFFSETS, named, waitMillisMax);
            }

            @Override
            public CompletableFuture<CommitOffsetsResponse> checkMember(
                    CommitOffsetsRequest request, long waitMillisMax) {
                var question = GroupRequests.memberCheck(request);
                return calls.call(GroupRpcs.FETCH_OFFSETS, question, waitMillisMax)
                        .thenApply(fetched -> CommitOffsetsResponse.newBuilder()
                                .setCoordinator(fetched.getCoordinator())
                                .build());
            }
        };
    }

    /// The dependencies that reach other brokers.
    public record Remote(Relay relay, LogEnds ends) {}

    /// Returns this broker's coordinators, which follow the partition leadership in the metadata.
    public Coordinators<GroupRequest, GroupReply> coordinators() {
        return coordinators;
    }

    /// Returns the access to groups for callers in this process.
    public LocalGroups local() {
        return local;
    }

    public GroupsApi api() {
        return api;
    }

    /// Returns the access to groups for Consume streams.
    public GroupPort port() {
        return new GroupPort() {
            @Override
            public CompletableFuture<HeartbeatResponse> heartbeat(HeartbeatRequest request, long waitMillisMax) {
                return calls.call(GroupRpcs.HEARTBEAT, request, waitMillisMax);
            }

            @Override
            public CompletableFuture<LeaveResponse> leave(LeaveRequest request, long waitMillisMax) {
                return calls.call(GroupRpcs.LEAVE, request, waitMillisMax);
            }

            @Override
            public CompletableFuture<CommitOffsetsResponse> commit(CommitOffsetsRequest request, long waitMillisMax) {
                // The answer may come on a sync thread, and a stream then goes on with all the commits that wait.
                return commits.commit(request, waitMillisMax).whenCompleteAsync((_, _) -> {}, executor);
            }

            @Override
            public void reached(TopicPartition partition, long end) {
                commits.reached(partition, end);
            }

            @Override
            public CompletableFuture<FetchOffsetsResponse> offsets(FetchOffsetsRequest request, long waitMillisMax) {
                return calls.call(GroupRpcs.FETCH_OFFSETS, request, waitMillisMax);
            }
        };
    }

    /// Returns the groups that [#meters] last found stuck or far behind.
    public List<LaggingGroup> lagging() {
        return lagging.worst();
    }

    /// Starts the lag metrics of the groups that this broker coordinates.
    public GroupMeters meters(MeterRegistry registry, RecentMetrics history, LagDetail detail, Duration interval) {
        return new GroupMeters(
                new GroupMeters.Sources(calls, listing, lags, lagging, topics::image),
                registry,
                history,
                detail,
                interval,
                timers,
                executor);
    }

    @Override
    public void close() {
        coordinators.close();
        timers.shutdownNow();
    }
}
