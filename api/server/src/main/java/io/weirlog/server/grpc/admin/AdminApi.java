package io.weirlog.server.grpc.admin;

import com.google.protobuf.ByteString;
import io.grpc.stub.StreamObserver;
import io.weirlog.common.TopicId;
import io.weirlog.metadata.MetadataClient;
import io.weirlog.metadata.command.MetadataCommand;
import io.weirlog.metadata.command.MetadataReply;
import io.weirlog.metadata.command.NewTopic;
import io.weirlog.metadata.command.RequestId;
import io.weirlog.metadata.core.TopicConfigs;
import io.weirlog.replication.ReplicaManager;
import io.weirlog.server.InternalTopics;
import io.weirlog.server.ServerProblems;
import io.weirlog.server.config.NodeConfig;
import io.weirlog.server.grpc.auth.CallRights;
import io.weirlog.server.partition.TopicLookup;
import io.weirlog.server.peer.TopicOpenings;
import io.weirlog.server.status.BrokerObservations;
import io.weirlog.server.status.BrokerReports;
import io.weirlog.v1.AdminServiceGrpc;
import io.weirlog.v1.AlterReassignmentsRequest;
import io.weirlog.v1.AlterReassignmentsResponse;
import io.weirlog.v1.AlterTopicRequest;
import io.weirlog.v1.AlterTopicResponse;
import io.weirlog.v1.CreatePartitionsRequest;
import io.weirlog.v1.CreatePartitionsResponse;
import io.weirlog.v1.CreateTopicRequest;
import io.weirlog.v1.CreateTopicResponse;
import io.weirlog.v1.DeleteRecordsRequest;
import io.weirlog.v1.DeleteRecordsResponse;
import io.weirlog.v1.DeleteTopicRequest;
import io.weirlog.v1.DeleteTopicResponse;
import io.weirlog.v1.DescribeReplicasRequest;
import io.weirlog.v1.DescribeReplicasResponse;
import io.weirlog.v1.DescribeTopicRequest;
import io.weirlog.v1.DescribeTopicResponse;
import io.weirlog.v1.ElectLeadersRequest;
import io.weirlog.v1.ElectLeadersResponse;
import io.weirlog.v1.ListReassignmentsRequest;
import io.weirlog.v1.ListReassignmentsResponse;
import io.weirlog.v1.ListTopicConfigsRequest;
import io.weirlog.v1.ListTopicConfigsResponse;
import io.weirlog.v1.ListTopicsRequest;
import io.weirlog.v1.ListTopicsResponse;
import io.weirlog.v1.MeasureTopicsRequest;
import io.weirlog.v1.MeasureTopicsResponse;
import io.weirlog.v1.PlanReassignmentRequest;
import io.weirlog.v1.PlanReassignmentResponse;
import io.weirlog.v1.SkipLostRecordsRequest;
import io.weirlog.v1.SkipLostRecordsResponse;
import io.weirlog.v1.TopicSummary;
import java.util.List;
import java.util.OptionalInt;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.Executor;

/// `weirlog.v1.AdminService`: translates; the metadata machine decides.
public final class AdminApi extends AdminServiceGrpc.AdminServiceImplBase {
    private static final int PAGE_SIZE_DEFAULT = 500;
    private static final int PAGE_SIZE_MAX = 5000;

    /// What a topic of the cluster's own lives by: groups and transactions would be lost, or have no coordinator.
    private static final Set<String> KEEPING_CONFIGS = Set.of(TopicConfigs.CLEANUP_POLICY, TopicConfigs.IMPORTING);

    private final TopicLookup topics;
    private final MetadataRequests requests;
    private final TopicOpenings openings;
    private final TopicDescriptions descriptions;
    private final TopicChanges changes;
    private final Reassignments reassignments;
    private final DeleteRecordsCalls deletions;
    private final RecordSkips skips;
    private final TopicMeasures measures;
    private final NodeConfig.NewTopics newTopics;
    private final CreationQuota quota;

    /// @param newTopics defaults for new topics
    public AdminApi(
            TopicLookup topics,
            MetadataClient metadata,
            TopicOpenings openings,
            BrokerReports reports,
            BrokerObservations observations,
            ReplicaManager partitions,
            DeleteRecordsCalls deletions,
            RecordSkips skips,
            NodeConfig.NewTopics newTopics,
            Executor executor) {
        this.topics = topics;
        this.requests = new MetadataRequests(metadata, executor);
        this.openings = openings;
        this.descriptions = new TopicDescriptions(topics, partitions);
        this.reassignments = new Reassignments(topics, partitions);
        this.deletions = deletions;
        this.skips = skips;
        this.measures = new TopicMeasures(topics, observations);
        this.newTopics = newTopics;
        this.quota = new CreationQuota(topics);
        this.changes = new TopicChanges(topics, requests, openings, descriptions, reports, newTopics);
    }

    @Override
    public void alterTopic(AlterTopicRequest request, StreamObserver<AlterTopicResponse> response) {
        if (isInternal(request.getName()) && KEEPING_CONFIGS.stream().anyMatch(key -> names(request, key))) {
            MetadataRequests.fail(response, ServerProblems.internalTopic(request.getName()));
            return;
        }
        changes.alterTopic(request, response);
    }

    private static boolean names(AlterTopicRequest request, String config) {
        return request.containsSetConfigs(config)
                || request.getDeleteConfigsList().contains(config);
    }

    private boolean isInternal(String topic) {
        return InternalTopics.isInternal(topic, topics.image().featureLevel());
    }

    @Override
    public void createPartitions(CreatePartitionsRequest request, StreamObserver<CreatePartitionsResponse> response) {
        if (isInternal(request.getName())) {
            // The number says where each group and transactional id lies: all would be looked for elsewhere.
            MetadataRequests.fail(response, ServerProblems.internalTopic(request.getName()));
            return;
        }
        changes.createPartitions(request, response);
    }

    @Override
    public void electLeaders(ElectLeadersRequest request, StreamObserver<ElectLeadersResponse> response) {
        changes.electLeaders(request, response);
    }

    @Override
    public void alterReassignments(
            AlterReassignmentsRequest request, StreamObserver<AlterReassignmentsResponse> response) {
        changes.alterReassignments(request, response);
    }

    @Override
    public void listReassignments(
            ListReassignmentsRequest request, StreamObserver<ListReassignmentsResponse> response) {
        MetadataRequests.answer(response, reassignments.list());
    }

    @Override
    public void planReassignment(PlanReassignmentRequest request, StreamObserver<PlanReassignmentResponse> response) {
        reassignments.plan(request, response);
    }

    @Override
    public void describeReplicas(DescribeReplicasRequest request, StreamObserver<DescribeReplicasResponse> response) {
        reassignments.describeReplicas(request, response);
    }

    @Override
    public void deleteRecords(DeleteRecordsRequest request, StreamObserver<DeleteRecordsResponse> response) {
        deletions.deleteRecords(request, response);
    }

    @Override
    public void skipLostRecords(SkipLostRecordsRequest request, StreamObserver<SkipLostRecordsResponse> response) {
        skips.skip(request, response);
    }

    @Override
    public void measureTopics(MeasureTopicsRequest request, StreamObserver<MeasureTopicsResponse> response) {
        measures.measure(request, response);
    }

    @Override
    public void listTopicConfigs(ListTopicConfigsRequest request, StreamObserver<ListTopicConfigsResponse> response) {
        var answer = ListTopicConfigsResponse.newBuilder();
        for (var key : TopicConfigs.keys().values()) {
            if (key.since() <= topics.image().featureLevel()) {
                answer.addConfigsBuilder()
                        .setKey(key.name())
                        .setDefaultValue(newTopics.configs().getOrDefault(key.name(), key.defaultValue()))
                        .setDescription(key.description())
                        .setAllowed(key.type().words());
            }
        }
        MetadataRequests.answer(response, answer.build());
    }

    @Override
    public void createTopic(CreateTopicRequest request, StreamObserver<CreateTopicResponse> response) {
        if (InternalTopics.isReserved(request.getName())) {
            MetadataRequests.fail(response, ServerProblems.internalTopic(request.getName()));
            return;
        }
        if (TopicChanges.refused(request.getReplicasList(), response)) {
            return;
        }
        MetadataRequests.id(request.getRequestId(), response).ifPresent(id -> createTopic(id, request, response));
    }

    private void createTopic(
            RequestId requestId, CreateTopicRequest request, StreamObserver<CreateTopicResponse> response) {
        var configs = new RequestedConfigs(topics.image(), newTopics);
        var command = createCommand(requestId, request, configs);
        var problem = configs.problem(request, command);
        if (problem.isPresent()) {
            MetadataRequests.fail(response, problem.get());
            return;
        }
        if (request.getValidateOnly()) {
            var reply = topics.image().dryRun(command);
            if (reply instanceof MetadataReply.Rejected rejected) {
                MetadataRequests.fail(response, Rejections.problem(rejected, request.getName()));
            } else {
                MetadataRequests.answer(response, CreateTopicResponse.getDefaultInstance());
            }
            return;
        }
        if (quota.refuses(command, command.topic().partitions(), response)) {
            return;
        }
        requests.propose(
                command,
                MetadataReply.TopicCreated.class,
                request.getName(),
                response,
                created -> created(request.getName(), created, response));
    }

    private MetadataCommand.CreateTopic createCommand(
            RequestId requestId, CreateTopicRequest request, RequestedConfigs configs) {
        var live = (int) topics.image().brokers().stream()
                .filter(broker -> !broker.fenced())
                .count();
        var replicas = TopicChanges.replicas(request.getReplicasList());
        int usualFactor = replicas.isEmpty()
                ? newTopics.replicationFactor(live)
                : replicas.getFirst().size();
        int factor = request.hasReplicationFactor() ? request.getReplicationFactor() : usualFactor;
        int partitions = replicas.isEmpty() ? newTopics.partitions() : replicas.size();
        return new MetadataCommand.CreateTopic(
                requestId,
                new NewTopic(
                        request.getName(),
                        new TopicId(UUID.randomUUID()),
                        request.hasPartitions() ? request.getPartitions() : partitions,
                        factor,
                        replicas,
                        configs.ofNewTopic(request, factor)));
    }

    /// Answers once the new topic's partitions can be used wherever they are led, so that a client may write at once.
    private void created(
            String name, MetadataReply.TopicCreated created, StreamObserver<CreateTopicResponse> response) {
        var topic = topics.image().topic(created.id());
        if (topic.isEmpty()) {
            // A retry under the same request id, after somebody has deleted the topic again.
            MetadataRequests.fail(response, ServerProblems.unknownTopic(name));
            return;
        }
        openings.await(topic.get());
        MetadataRequests.answer(
                response,
                CreateTopicResponse.newBuilder()
                        .setTopic(descriptions.describe(topic.get()))
                        .setMetadataIndex(topics.image().index())
                        .build());
    }

    @Override
    public void deleteTopic(DeleteTopicRequest request, StreamObserver<DeleteTopicResponse> response) {
        if (isInternal(request.getName())) {
            MetadataRequests.fail(response, ServerProblems.internalTopic(request.getName()));
            return;
        }
        MetadataRequests.id(request.getRequestId(), response).ifPresent(id -> deleteTopic(id, request, response));
    }

    private void deleteTopic(
            RequestId requestId, DeleteTopicRequest request, StreamObserver<DeleteTopicResponse> response) {
        MetadataCommand command;
        if (request.hasTopicId() && request.getTopicId().isEmpty()) {
            MetadataRequests.fail(
                    response,
                    ServerProblems.invalidRequest("`topic_id` is empty: give the topic's own, or leave it out"));
            return;
        }
        if (request.hasTopicId()) {
            var found = topics.find(request.getName(), request.getTopicId(), OptionalInt.empty());
            if (found instanceof TopicLookup.Found.Nothing(var problem)) {
                MetadataRequests.fail(response, problem);
                return;
            }
            command = new MetadataCommand.DeleteTopic(
                    requestId, TopicId.fromBytes(request.getTopicId().toByteArray()));
        } else {
            command = new MetadataCommand.DeleteTopic(requestId, request.getName());
        }
        requests.propose(
                command,
                MetadataReply.TopicDeleted.class,
                request.getName(),
                response,
                deleted -> MetadataRequests.answer(
                        response,
                        DeleteTopicResponse.newBuilder()
                                .setMetadataIndex(deleted.index())
                                .build()));
    }

    @Override
    public void listTopics(ListTopicsRequest request, StreamObserver<ListTopicsResponse> response) {
        if (request.getPageSize() < 0 || request.getPageSize() > PAGE_SIZE_MAX) {
            MetadataRequests.fail(
                    response, ServerProblems.invalidRequest("`page_size` must be between 0 and " + PAGE_SIZE_MAX));
            return;
        }
        var size = request.getPageSize() == 0 ? PAGE_SIZE_DEFAULT : request.getPageSize();
        var image = topics.image();
        // The token is the last name of the page before: pages stay right while topics come and go.
        var rights = CallRights.current();
        List<TopicSummary> page = image.topicsAfter(request.getPageToken()).stream()
                .filter(topic -> rights.seesTopic(topic.name()))
                .limit(size + 1L)
                .map(TopicDescriptions::summarize)
                .toList();
        var answer = ListTopicsResponse.newBuilder().setMetadataIndex(image.index());
        if (page.size() > size) {
            page = page.subList(0, size);
            answer.setNextPageToken(page.getLast().getName());
        }
        MetadataRequests.answer(response, answer.addAllTopics(page).build());
    }

    @Override
    public void describeTopic(DescribeTopicRequest request, StreamObserver<DescribeTopicResponse> response) {
        if (request.getSkipPartitions() < 0 || request.getMaxPartitions() < 0) {
            MetadataRequests.fail(
                    response,
                    ServerProblems.invalidRequest("`skip_partitions` and `max_partitions` must be at least 0"));
            return;
        }
        int max = request.hasMaxPartitions() ? request.getMaxPartitions() : Integer.MAX_VALUE;
        var index = topics.image().index();
        switch (topics.find(request.getName(), ByteString.EMPTY, OptionalInt.empty())) {
            case TopicLookup.Found.Nothing(var problem) -> MetadataRequests.fail(response, problem);
            case TopicLookup.Found.Topic(var topic) ->
                MetadataRequests.answer(
                        response,
                        DescribeTopicResponse.newBuilder()
                                .setTopic(descriptions.describe(topic, request.getSkipPartitions(), max))
                                .setMetadataIndex(index)
                                .build());
        }
    }
}
