package io.weirlog.server.grpc.admin;

import com.google.common.collect.Sets;
import com.google.protobuf.ByteString;
import io.grpc.ServerInterceptors;
import io.grpc.ServerServiceDefinition;
import io.weirlog.common.TopicId;
import io.weirlog.metadata.MetadataClient;
import io.weirlog.metadata.command.HistoryRequest;
import io.weirlog.metadata.command.MetadataCommand;
import io.weirlog.metadata.command.MetadataReply;
import io.weirlog.metadata.command.NewTopic;
import io.weirlog.metadata.command.RequestId;
import io.weirlog.metadata.core.TopicConfigs;
import io.weirlog.replication.ReplicaManager;
import io.weirlog.server.InternalTopics;
import io.weirlog.server.MirrorProblems;
import io.weirlog.server.ServerProblems;
import io.weirlog.server.balance.EvacuationPlans;
import io.weirlog.server.config.NodeConfig;
import io.weirlog.server.controller.OwnRoom;
import io.weirlog.server.delay.DelayedTopic;
import io.weirlog.server.partition.RestoredTopics;
import io.weirlog.server.partition.TopicLookup;
import io.weirlog.server.peer.TopicOpenings;
import io.weirlog.server.queue.HeldTopics;
import io.weirlog.server.request.ArchiveWaitLimit;
import io.weirlog.server.request.ProblemException;
import io.weirlog.server.request.ServiceBuilder;
import io.weirlog.server.security.CallRights;
import io.weirlog.server.status.BrokerObservations;
import io.weirlog.server.status.BrokerReports;
import io.weirlog.server.topic.ArchiveWaits;
import io.weirlog.server.topic.DeletionEstimates;
import io.weirlog.server.trash.TrashTableRoom;
import io.weirlog.v1.AdminServiceGrpc;
import io.weirlog.v1.AlterTopicRequest;
import io.weirlog.v1.AlterTopicResponse;
import io.weirlog.v1.CreatePartitionsRequest;
import io.weirlog.v1.CreatePartitionsResponse;
import io.weirlog.v1.CreateTopicRequest;
import io.weirlog.v1.CreateTopicResponse;
import io.weirlog.v1.CutRecordsRequest;
import io.weirlog.v1.CutRecordsResponse;
import io.weirlog.v1.DeleteTopicRequest;
import io.weirlog.v1.DeleteTopicResponse;
import io.weirlog.v1.DescribeTopicRequest;
import io.weirlog.v1.DescribeTopicResponse;
import io.weirlog.v1.ListTopicConfigsResponse;
import io.weirlog.v1.ListTopicsRequest;
import io.weirlog.v1.ListTopicsResponse;
import io.weirlog.v1.TopicSummary;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.Supplier;

/// Serves `weirlog.v1.AdminService`. It only translates messages; the metadata state machine decides.
public final class AdminApi {

    /// The configs that cannot be changed on internal topics. A change could lose groups and transactions, or leave
    /// them without a coordinator.
    private static final Set<String> KEEPING_CONFIGS = Set.of(
            TopicConfigs.CLEANUP_POLICY, TopicConfigs.IMPORTING, TopicConfigs.MIRROR, TopicConfigs.RETENTION_QUEUE);

    private final TopicLookup topics;
    private final MetadataRequests requests;
    private final TopicOpenings openings;
    private final TopicDescriptions descriptions;
    private final TopicChanges changes;
    private final Reassignments reassignments;
    private final Erasures erasures;
    private final RecordSkips skips;
    private final ArchiveWaits archive;
    private final DeletionEstimates estimates;
    private final TrashTableRoom room;
    private final TopicMeasures measures;
    private final Supplier<NodeConfig.NewTopics> newTopics;
    private final CreationQuota quota;

    /// @param newTopics defaults for new topics
    public AdminApi(
            TopicLookup topics,
            MetadataClient metadata,
            OwnRoom ownRoom,
            TopicOpenings openings,
            BrokerReports reports,
            BrokerObservations observations,
            ReplicaManager partitions,
            EvacuationPlans evacuations,
            DeleteRecordsCalls deletions,
            RecordSkips skips,
            ArchiveWaits archive,
            DeletionEstimates estimates,
            TrashTableRoom room,
            Supplier<NodeConfig.NewTopics> newTopics,
            Executor executor) {
        this.topics = topics;
        this.requests = new MetadataRequests(metadata, executor);
        this.openings = openings;
        this.descriptions = new TopicDescriptions(topics, partitions);
        this.reassignments = new Reassignments(topics, partitions, evacuations);
        this.erasures = new Erasures(topics, requests, deletions);
        this.skips = skips;
        this.archive = archive;
        this.estimates = estimates;
        this.room = room;
        this.measures = new TopicMeasures(topics, observations);
        this.newTopics = newTopics;
        this.quota = new CreationQuota(topics, ownRoom);
        this.changes = new TopicChanges(topics, requests, openings, descriptions, reports, newTopics, quota);
    }

    public ServerServiceDefinition definition() {
        var service = new ServiceBuilder(AdminServiceGrpc.getServiceDescriptor())
                .async(
                        AdminServiceGrpc.getCreateTopicMethod(),
                        request -> createTopic(RequestedConfigs.parsed(request)))
                .async(
                        AdminServiceGrpc.getDeleteTopicMethod(),
                        request -> request.hasIfMirror()
                                ? topics.onceNewest(() -> deleteCopy(request))
                                : deleteTopic(request))
                .async(AdminServiceGrpc.getAlterTopicMethod(), request -> alterTopic(RequestedConfigs.parsed(request)))
                .async(AdminServiceGrpc.getCreatePartitionsMethod(), this::createPartitions)
                .async(
                        AdminServiceGrpc.getListTopicsMethod(),
                        request -> request.getNewest()
                                ? topics.onceNewest(() -> CompletableFuture.completedFuture(listTopics(request)))
                                : CompletableFuture.completedFuture(listTopics(request)))
                .unary(AdminServiceGrpc.getDescribeTopicMethod(), this::describeTopic)
                .unary(AdminServiceGrpc.getListTopicConfigsMethod(), _ -> listTopicConfigs())
                .async(AdminServiceGrpc.getMeasureTopicsMethod(), measures::measure)
                .async(AdminServiceGrpc.getElectLeadersMethod(), changes::electLeaders)
                .async(AdminServiceGrpc.getAlterReassignmentsMethod(), changes::alterReassignments)
                .unary(AdminServiceGrpc.getListReassignmentsMethod(), _ -> reassignments.list())
                .async(AdminServiceGrpc.getPlanReassignmentMethod(), reassignments::plan)
                .unary(AdminServiceGrpc.getDescribeReplicasMethod(), reassignments::describeReplicas)
                .async(AdminServiceGrpc.getDeleteRecordsMethod(), erasures::deleteRecords)
                .async(AdminServiceGrpc.getCutRecordsMethod(), this::cutRecords)
                .async(AdminServiceGrpc.getSkipLostRecordsMethod(), skips::skip)
                .build();
        return ServerInterceptors.intercept(service, new ArchiveWaitLimit());
    }

    private CompletableFuture<CutRecordsResponse> cutRecords(CutRecordsRequest request) {
        var cut = new HistoryRequest.Cut(request.getTopic(), request.getIfMirror(), request.getEndOffsetsList());
        return requests.propose(
                new MetadataCommand.AlterHistory(MetadataRequests.id(request.getRequestId()), cut),
                MetadataReply.Done.class,
                request.getTopic(),
                done -> CutRecordsResponse.newBuilder()
                        .setMetadataIndex(done.index())
                        .build());
    }

    private CompletableFuture<AlterTopicResponse> alterTopic(AlterTopicRequest request) {
        var fixed = request.getName().equals(InternalTopics.DELAYED)
                ? Sets.union(KEEPING_CONFIGS, DelayedTopic.FIXED_CONFIGS.keySet())
                : KEEPING_CONFIGS;
        if (InternalTopics.isReadOnly(request.getName()) && fixed.stream().anyMatch(key -> names(request, key))) {
            throw new ProblemException(ServerProblems.internalTopic(request.getName()));
        }
        if (removesHolds(request)) {
            throw ProblemException.invalid("retention.holds protects unfinished jobs, and stays on its topic. To end a"
                    + " hold, delete its queue or run weirlog queue alter --no-hold");
        }
        return request.hasIfMirror()
                ? onceMarked(
                        request.getName(), request.getIfMirror(), () -> changes.alterTopic(request, archive, estimates))
                : changes.alterTopic(request, archive, estimates);
    }

    /// A closed topic may lose the mark, because no queue works it.
    private boolean removesHolds(AlterTopicRequest request) {
        return names(request, TopicConfigs.RETENTION_HOLDS)
                && !request.getSetConfigsOrDefault(TopicConfigs.RETENTION_HOLDS, "")
                        .equals("true")
                && topics.image().topic(request.getName()).stream()
                        .anyMatch(topic -> HeldTopics.isMarked(topic) && !RestoredTopics.isClosed(topic));
    }

    /// The metadata machine applies the guard. This broker's own checks and dry runs must not see older metadata.
    private <T> CompletableFuture<T> onceMarked(String topic, String mark, Supplier<CompletableFuture<T>> next) {
        return MirrorProblems.mismatch(topics.image(), Map.of(topic, mark)).isEmpty()
                ? next.get()
                : topics.onceNewest(next);
    }

    private static boolean names(AlterTopicRequest request, String config) {
        return request.containsSetConfigs(config)
                || request.getDeleteConfigsList().contains(config);
    }

    private CompletableFuture<CreatePartitionsResponse> createPartitions(CreatePartitionsRequest request) {
        if (InternalTopics.isReadOnly(request.getName())) {
            // The partition count maps groups and transactional ids to partitions, so a change would misplace them.
            throw new ProblemException(ServerProblems.internalTopic(request.getName()));
        }
        return request.hasIfMirror()
                ? onceMarked(request.getName(), request.getIfMirror(), () -> changes.createPartitions(request))
                : changes.createPartitions(request);
    }

    private ListTopicConfigsResponse listTopicConfigs() {
        var answer = ListTopicConfigsResponse.newBuilder();
        // The defaults reveal this broker's settings and the configs of most topics.
        var showsDefaults = CallRights.current().seesSettings();
        for (var key : TopicConfigs.keys().values()) {
            if (key.since() <= topics.image().featureLevel()) {
                answer.addConfigsBuilder()
                        .setKey(key.name())
                        .setDefaultValue(
                                showsDefaults
                                        ? newTopics.get().configs().getOrDefault(key.name(), key.defaultValue())
                                        : "")
                        .setDescription(key.description())
                        .setAllowed(key.type().words());
            }
        }
        return answer.build();
    }

    private CompletableFuture<CreateTopicResponse> createTopic(CreateTopicRequest request) {
        if (InternalTopics.isInternal(request.getName())) {
            throw new ProblemException(ServerProblems.internalTopic(request.getName()));
        }
        TopicChanges.checkBrokerIds(request.getReplicasList());
        var configs = new RequestedConfigs(topics.image(), newTopics.get());
        var command = createCommand(MetadataRequests.id(request.getRequestId()), request, configs);
        ProblemException.throwIfPresent(configs.problem(request, command));
        archive.beforeCreation(command);
        if (request.getValidateOnly()) {
            MetadataRequests.accepted(quota.dryRun(command), request.getName());
            return CompletableFuture.completedFuture(CreateTopicResponse.newBuilder()
                    .putAllParsedConfigs(request.getConfigsMap())
                    .build());
        }
        quota.charge(command, command.topic().partitions());
        var rights = CallRights.current();
        return requests.propose(
                command,
                MetadataReply.TopicCreated.class,
                request.getName(),
                created -> created(request.getName(), created, rights));
    }

    private MetadataCommand.CreateTopic createCommand(
            RequestId requestId, CreateTopicRequest request, RequestedConfigs configs) {
        var replicas = TopicChanges.replicas(request.getReplicasList());
        int usualFactor = replicas.isEmpty()
                ? configs.defaultReplicationFactor()
                : replicas.getFirst().size();
        int factor = request.hasReplicationFactor() ? request.getReplicationFactor() : usualFactor;
        int partitions = replicas.isEmpty() ? newTopics.get().partitions() : replicas.size();
        return new MetadataCommand.CreateTopic(
                requestId,
                new NewTopic(
                        request.getName(),
                        new TopicId(UUID.randomUUID()),
                        request.hasPartitions() ? request.getPartitions() : partitions,
                        factor,
                        replicas,
                        configs.ofNewTopic(request)));
    }

    /// Answers once the new topic's partitions can be used wherever they are led, so that a client may write at once.
    private CreateTopicResponse created(String name, MetadataReply.TopicCreated created, CallRights rights) {
        var topic = topics.image().topic(created.id());
        if (topic.isEmpty()) {
            // The request is a retry with the same id, and the topic was deleted after the first attempt.
            throw new ProblemException(ServerProblems.unknownTopic(name));
        }
        openings.await(topic.get());
        return CreateTopicResponse.newBuilder()
                .setTopic(descriptions.describe(topic.get(), rights))
                .setMetadataIndex(topics.image().index())
                .build();
    }

    /// A person may open an orphaned copy after a promotion, which leaves its mark as it is.
    private CompletableFuture<DeleteTopicResponse> deleteCopy(DeleteTopicRequest request) {
        var name = request.getName();
        var topic = topics.require(name, request.getTopicId(), OptionalInt.empty());
        ProblemException.throwIfPresent(MirrorProblems.mismatch(topics.image(), Map.of(name, request.getIfMirror())));
        if (!RestoredTopics.isClosed(topic)) {
            throw new ProblemException(MirrorProblems.mismatch(name, "topic '" + name + "' is open to writers"));
        }
        return deleteTopic(request);
    }

    private CompletableFuture<DeleteTopicResponse> deleteTopic(DeleteTopicRequest request) {
        if (InternalTopics.isInternal(request.getName())) {
            throw new ProblemException(ServerProblems.internalTopic(request.getName()));
        }
        var requestId = MetadataRequests.id(request.getRequestId());
        if (request.hasTopicId() && request.getTopicId().isEmpty()) {
            throw ProblemException.invalid("`topic_id` is empty: give the topic's id, or omit the field");
        }
        var command = request.hasTopicId()
                ? new MetadataCommand.DeleteTopic(
                        requestId,
                        topics.require(request.getName(), request.getTopicId(), OptionalInt.empty())
                                .id())
                : new MetadataCommand.DeleteTopic(requestId, request.getName());
        if (!request.getErase()) {
            return deleteTopic(request, command, deleted -> CompletableFuture.completedFuture(deleted.index()));
        }
        return deleteTopic(request, command, deleted -> erasures.ofTopic(deleted.id(), deleted.index()));
    }

    /// @param then completes with the metadata index of the response
    private CompletableFuture<DeleteTopicResponse> deleteTopic(
            DeleteTopicRequest request,
            MetadataCommand.DeleteTopic command,
            Function<MetadataReply.TopicDeleted, CompletableFuture<Long>> then) {
        return archive.beforeDeletion(
                        request.getName(), command, !request.getRequestId().isEmpty())
                .thenCompose(problem -> room.admit(
                                request.getName(),
                                () -> requests.propose(
                                        command,
                                        MetadataReply.TopicDeleted.class,
                                        request.getName(),
                                        deleted -> deleted))
                        .thenCompose(then)
                        .thenApply(index -> DeleteTopicResponse.newBuilder()
                                .setMetadataIndex(index)
                                .setArchiveProblem(problem)
                                .build()));
    }

    private ListTopicsResponse listTopics(ListTopicsRequest request) {
        Page.checkSize(request.getPageSize());
        var image = topics.image();
        var rights = CallRights.current();
        var rest = image.topicsAfter(request.getPageToken()).stream()
                .filter(topic -> rights.seesTopic(topic.name()))
                .map(TopicDescriptions::summarize);
        var page = Page.of(rest, request.getPageSize(), TopicSummary::getName);
        return ListTopicsResponse.newBuilder()
                .addAllTopics(page.items())
                .setNextPageToken(page.nextToken())
                .addAllFates(request.getWithFates() ? TopicFates.of(image, rights) : List.of())
                .setMetadataIndex(image.index())
                .build();
    }

    private DescribeTopicResponse describeTopic(DescribeTopicRequest request) {
        if (request.getSkipPartitions() < 0 || request.getMaxPartitions() < 0) {
            throw ProblemException.invalid("`skip_partitions` and `max_partitions` must be at least 0, not "
                    + request.getSkipPartitions() + " and " + request.getMaxPartitions());
        }
        int max = request.hasMaxPartitions() ? request.getMaxPartitions() : Integer.MAX_VALUE;
        var index = topics.image().index();
        var topic = topics.require(request.getName(), ByteString.EMPTY, OptionalInt.empty());
        return DescribeTopicResponse.newBuilder()
                .setTopic(descriptions.describe(topic, CallRights.current(), request.getSkipPartitions(), max))
                .setMetadataIndex(index)
                .build();
    }
}
