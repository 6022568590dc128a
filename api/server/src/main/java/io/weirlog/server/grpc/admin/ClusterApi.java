package io.weirlog.server.grpc.admin;

import com.google.protobuf.ByteString;
import io.grpc.stub.StreamObserver;
import io.weirlog.common.BrokerId;
import io.weirlog.common.TopicPartition;
import io.weirlog.metadata.MetadataClient;
import io.weirlog.metadata.MetadataImage;
import io.weirlog.metadata.command.MetadataCommand;
import io.weirlog.metadata.command.MetadataReply;
import io.weirlog.metadata.command.RequestId;
import io.weirlog.metadata.controller.LeadershipsToMove;
import io.weirlog.metadata.core.Feature;
import io.weirlog.metadata.image.BrokerImage;
import io.weirlog.metadata.image.Endpoint;
import io.weirlog.metadata.image.FeatureRange;
import io.weirlog.metadata.image.TopicImage;
import io.weirlog.server.InternalTopics;
import io.weirlog.server.ListenerNames;
import io.weirlog.server.NodeFacts;
import io.weirlog.server.ServerProblems;
import io.weirlog.server.controller.Controllers;
import io.weirlog.server.explain.LeaderlessPartitions;
import io.weirlog.server.explain.Snapshot;
import io.weirlog.server.explain.StrayNotices;
import io.weirlog.server.explain.Voters;
import io.weirlog.server.grpc.auth.CallRights;
import io.weirlog.server.partition.TopicLookup;
import io.weirlog.server.status.BrokerObservations;
import io.weirlog.v1.Broker;
import io.weirlog.v1.CheckHealthRequest;
import io.weirlog.v1.CheckHealthResponse;
import io.weirlog.v1.CheckStopRequest;
import io.weirlog.v1.CheckStopResponse;
import io.weirlog.v1.ClusterServiceGrpc;
import io.weirlog.v1.ControllerNode;
import io.weirlog.v1.DescribeClusterRequest;
import io.weirlog.v1.DescribeClusterResponse;
import io.weirlog.v1.DrainBrokerRequest;
import io.weirlog.v1.DrainBrokerResponse;
import io.weirlog.v1.FeatureLevel;
import io.weirlog.v1.ListClientsRequest;
import io.weirlog.v1.ListClientsResponse;
import io.weirlog.v1.ListDirectoriesRequest;
import io.weirlog.v1.ListDirectoriesResponse;
import io.weirlog.v1.NamedPartition;
import io.weirlog.v1.PartitionLeader;
import io.weirlog.v1.ScrubTopicRequest;
import io.weirlog.v1.ScrubTopicResponse;
import io.weirlog.v1.TopicLeaders;
import io.weirlog.v1.UnregisterBrokerRequest;
import io.weirlog.v1.UnregisterBrokerResponse;
import io.weirlog.v1.UpgradeClusterRequest;
import io.weirlog.v1.UpgradeClusterResponse;
import io.weirlog.wire.Problems;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.LongFunction;
import java.util.stream.IntStream;

/// `weirlog.v1.ClusterService`.
public final class ClusterApi extends ClusterServiceGrpc.ClusterServiceImplBase {
    private static final int TOPICS_MAX = 1000;
    private static final int PARTITIONS_NAMED_MAX = 100;

    private final NodeFacts facts;
    private final TopicLookup topics;
    private final Controllers controllers;
    private final MetadataRequests requests;
    private final Snapshots snapshots;
    private final List<String> notices;
    private final ObservationCalls observations;
    private final TopicScrubs scrubs;

    /// @param notices what is good to know of this node
    /// @param executor may be blocked
    public ClusterApi(
            NodeFacts facts,
            MetadataClient metadata,
            Snapshots snapshots,
            List<String> notices,
            BrokerObservations observations,
            Executor executor) {
        this.facts = facts;
        this.topics = snapshots.topics();
        this.controllers = snapshots.controllers();
        this.requests = new MetadataRequests(metadata, executor);
        this.snapshots = snapshots;
        this.notices = List.copyOf(notices);
        this.observations = new ObservationCalls(topics, observations);
        this.scrubs = new TopicScrubs(topics, observations);
    }

    @Override
    public void describeCluster(DescribeClusterRequest request, StreamObserver<DescribeClusterResponse> response) {
        if (request.getTopicsCount() > TOPICS_MAX) {
            response.onError(Problems.toStatus(ServerProblems.invalidRequest(
                    "a request names at most " + TOPICS_MAX + " topics, not " + request.getTopicsCount())));
            return;
        }
        var image = topics.image();
        var rights = CallRights.current();
        if (request.getWithVersions()) {
            var _ = snapshots
                    .versions()
                    .ask(image)
                    .thenAccept(versions ->
                            MetadataRequests.answer(response, description(image, request, rights, versions)));
        } else {
            MetadataRequests.answer(response, description(image, request, rights, Map.of()));
        }
    }

    private DescribeClusterResponse description(
            MetadataImage image, DescribeClusterRequest request, CallRights rights, Map<BrokerId, String> versions) {
        var answer = DescribeClusterResponse.newBuilder()
                .setClusterId(facts.clusterId())
                .setNodeId(facts.nodeId().value())
                .setVersion(facts.version())
                .setMetadataIndex(image.index())
                .setFeatureLevel(image.featureLevel());
        var counts = ReplicaCounts.of(image);
        image.brokers()
                .forEach(broker ->
                        answer.addBrokers(broker(broker, counts).setVersion(versions.getOrDefault(broker.id(), ""))));
        controllers
                .addresses()
                .forEach((id, address) -> answer.addControllers(
                        controller(image, id, address).setVersion(versions.getOrDefault(id, ""))));
        controllers.active().ifPresent(id -> answer.setActiveControllerId(id.value()));
        request.getTopicsList().stream()
                .distinct()
                .filter(rights::seesTopic)
                .flatMap(name -> image.topic(name).stream())
                .map(this::leaders)
                .forEach(answer::addTopics);
        return answer.build();
    }

    private static ControllerNode.Builder controller(MetadataImage image, BrokerId id, Endpoint address) {
        var controller = ControllerNode.newBuilder().setNodeId(id.value()).setAddress(address.toString());
        image.controller(id)
                .ifPresent(known -> controller
                        .setFeatureLevelMin(known.features().min())
                        .setFeatureLevelMax(known.features().max()));
        return controller;
    }

    private static Broker.Builder broker(BrokerImage broker, ReplicaCounts counts) {
        var internal = broker.endpoints().get(ListenerNames.INTERNAL);
        return Broker.newBuilder()
                .setBrokerId(broker.id().value())
                .setAddress(TopicLookup.clientAddress(broker))
                .setRack(broker.rack().orElse(""))
                .setFenced(broker.fenced())
                .setDraining(broker.draining())
                .setBrokerEpoch(broker.epoch().value())
                .setInternalAddress(internal == null ? "" : internal.toString())
                .setLedPartitions(counts.led(broker.id()))
                .setReplicas(counts.replicas(broker.id()))
                .setFeatureLevelMin(broker.features().min())
                .setFeatureLevelMax(broker.features().max());
    }

    @Override
    public void checkHealth(CheckHealthRequest request, StreamObserver<CheckHealthResponse> response) {
        var leaderless = LeaderlessPartitions.in(topics.image(), ClusterHealth.EXPLAINED_MAX);
        MetadataRequests.answerWhen(
                snapshots.take(leaderless), response, snapshot -> MetadataRequests.answer(response, health(snapshot)));
    }

    private CheckHealthResponse health(Snapshot snapshot) {
        var answer = CheckHealthResponse.newBuilder()
                .addAllProblems(ClusterHealth.problems(snapshot, Instant.now()))
                .addAllNotices(notices)
                .addAllNotices(StrayNotices.of(snapshot))
                .setMetadataIndex(snapshot.image().index());
        snapshot.voters().flatMap(Voters::problem).ifPresent(answer::addProblems);
        return answer.build();
    }

    @Override
    public void listDirectories(ListDirectoriesRequest request, StreamObserver<ListDirectoriesResponse> response) {
        observations.listDirectories(response);
    }

    @Override
    public void listClients(ListClientsRequest request, StreamObserver<ListClientsResponse> response) {
        observations.listClients(request, response);
    }

    @Override
    public void scrubTopic(ScrubTopicRequest request, StreamObserver<ScrubTopicResponse> response) {
        scrubs.scrub(request, response);
    }

    @Override
    public void checkStop(CheckStopRequest request, StreamObserver<CheckStopResponse> response) {
        var image = topics.image();
        var broker = find(image, request.getBrokerId());
        if (broker.isEmpty()) {
            response.onError(Problems.toStatus(ServerProblems.unknownBroker(request.getBrokerId())));
            return;
        }
        MetadataRequests.answerWhen(
                snapshots.voters().get(),
                response,
                quorum -> answer(
                        image,
                        broker.get(),
                        quorum.map(known -> known.againstStopOf(request.getBrokerId())),
                        response));
    }

    /// @param silentControllers empty if no active controller answers: then the next stop could be the one too many
    private static void answer(
            MetadataImage image,
            BrokerImage broker,
            Optional<List<Integer>> silentControllers,
            StreamObserver<CheckStopResponse> response) {
        var check = image.canStop(broker.id());
        response.onNext(CheckStopResponse.newBuilder()
                .setSafe(check.isSafe() && silentControllers.equals(Optional.of(List.of())))
                .addAllSilentControllers(silentControllers.orElse(List.of()))
                .addAllUnavailable(named(image, check.unavailable()))
                .addAllUnderMinInSync(named(image, check.underMinInSync()))
                .setLeadershipsToMove(LeadershipsToMove.of(image, broker.id()))
                .setDraining(broker.draining())
                .setFenced(broker.fenced())
                .setMetadataIndex(image.index())
                .build());
        response.onCompleted();
    }

    private static List<NamedPartition> named(MetadataImage image, List<TopicPartition> partitions) {
        return partitions.stream()
                .limit(PARTITIONS_NAMED_MAX)
                .flatMap(id -> image.topic(id.topicId()).stream()
                        .map(topic -> NamedPartition.newBuilder()
                                .setTopic(topic.name())
                                .setPartition(id.partition())
                                .build()))
                .toList();
    }

    private static Optional<BrokerImage> find(MetadataImage image, int id) {
        return id < 0 ? Optional.empty() : image.broker(new BrokerId(id));
    }

    @Override
    public void drainBroker(DrainBrokerRequest request, StreamObserver<DrainBrokerResponse> response) {
        var broker = find(topics.image(), request.getBrokerId());
        if (broker.isEmpty()) {
            response.onError(Problems.toStatus(ServerProblems.unknownBroker(request.getBrokerId())));
            return;
        }
        var epoch = broker.get().epoch();
        propose(
                request.getRequestId(),
                id -> request.getCancel()
                        ? cancelOfDrain(id, broker.get())
                        : new MetadataCommand.DrainBroker(id, broker.get().id(), epoch),
                index ->
                        DrainBrokerResponse.newBuilder().setMetadataIndex(index).build(),
                response);
    }

    private MetadataCommand cancelOfDrain(RequestId id, BrokerImage broker) {
        return Feature.DRAINS_ARE_CANCELLED_IN_THE_LOG.isIn(topics.image().featureLevel())
                ? new MetadataCommand.CancelDrain(id, broker.id(), broker.epoch())
                : new MetadataCommand.UnfenceBroker(id, broker.id(), broker.epoch());
    }

    @Override
    public void unregisterBroker(UnregisterBrokerRequest request, StreamObserver<UnregisterBrokerResponse> response) {
        var broker = find(topics.image(), request.getBrokerId());
        if (broker.isEmpty()) {
            response.onError(Problems.toStatus(ServerProblems.unknownBroker(request.getBrokerId())));
            return;
        }
        propose(
                request.getRequestId(),
                id -> new MetadataCommand.UnregisterBroker(
                        id, broker.get().id(), broker.get().epoch()),
                index -> UnregisterBrokerResponse.newBuilder()
                        .setMetadataIndex(index)
                        .build(),
                response);
    }

    @Override
    public void upgradeCluster(UpgradeClusterRequest request, StreamObserver<UpgradeClusterResponse> response) {
        var image = topics.image();
        int level = request.hasFeatureLevel() ? request.getFeatureLevel() : image.featureLevelMax();
        var taken = InternalTopics.taken(image, level);
        if (taken.isPresent()) {
            MetadataRequests.fail(response, ServerProblems.nameTaken(taken.get(), level));
            return;
        }
        var answer = UpgradeClusterResponse.newBuilder()
                .setFeatureLevelBefore(image.featureLevel())
                .setFeatureLevel(level)
                .addAllNewerLevels(newerThan(image.featureLevel()));
        if (request.getDryRun()) {
            var command = new MetadataCommand.FinalizeFeatureLevel(new RequestId(UUID.randomUUID()), level);
            answer(
                    image.dryRun(command),
                    _ -> answer.setMetadataIndex(image.index()).build(),
                    response);
            return;
        }
        propose(
                request.getRequestId(),
                id -> new MetadataCommand.FinalizeFeatureLevel(id, level),
                index -> answer.setMetadataIndex(index).build(),
                response);
    }

    private static List<FeatureLevel> newerThan(int featureLevel) {
        return IntStream.rangeClosed(featureLevel + 1, FeatureRange.SUPPORTED.max())
                .mapToObj(level -> FeatureLevel.newBuilder()
                        .setLevel(level)
                        .addAllChanges(Feature.changesOf(level))
                        .build())
                .toList();
    }

    private <R> void propose(
            ByteString requestId,
            Function<RequestId, MetadataCommand> command,
            LongFunction<R> answer,
            StreamObserver<R> response) {
        MetadataRequests.id(requestId, response)
                .ifPresent(id -> requests.propose(
                        command.apply(id),
                        MetadataReply.Done.class,
                        "",
                        response,
                        done -> MetadataRequests.answer(response, answer.apply(done.index()))));
    }

    private static <R> void answer(MetadataReply reply, LongFunction<R> answer, StreamObserver<R> response) {
        if (reply instanceof MetadataReply.Done(var index)) {
            response.onNext(answer.apply(index));
            response.onCompleted();
        } else {
            response.onError(Problems.toStatus(
                    reply instanceof MetadataReply.Rejected rejected
                            ? Rejections.problem(rejected, "")
                            : ServerProblems.internal("unexpected reply: " + reply)));
        }
    }

    private TopicLeaders leaders(TopicImage topic) {
        var leaders = TopicLeaders.newBuilder().setTopic(topic.name()).setTopicId(TopicLookup.bytes(topic.id()));
        for (var partition : topic.partitions()) {
            var entry = PartitionLeader.newBuilder().setPartition(partition.partition());
            topics.leader(partition).ifPresent(entry::setLeader);
            leaders.addPartitions(entry);
        }
        return leaders.build();
    }
}
