package io.weirlog.server.grpc.admin;

import io.grpc.ServerServiceDefinition;
import io.grpc.stub.ServerCalls;
import io.weirlog.common.BrokerId;
import io.weirlog.common.TopicPartition;
import io.weirlog.metadata.MetadataClient;
import io.weirlog.metadata.MetadataImage;
import io.weirlog.metadata.command.MetadataCommand;
import io.weirlog.metadata.controller.LeadershipsToMove;
import io.weirlog.metadata.core.Feature;
import io.weirlog.metadata.image.BrokerImage;
import io.weirlog.metadata.image.Endpoint;
import io.weirlog.metadata.image.TopicImage;
import io.weirlog.server.ListenerNames;
import io.weirlog.server.NodeFacts;
import io.weirlog.server.SiteStates;
import io.weirlog.server.Uuids;
import io.weirlog.server.config.LiveConfig;
import io.weirlog.server.config.NodeKeys;
import io.weirlog.server.controller.Controllers;
import io.weirlog.server.explain.ArchiveCauses;
import io.weirlog.server.explain.CutRecords;
import io.weirlog.server.explain.HealCauses;
import io.weirlog.server.explain.LayoutNotices;
import io.weirlog.server.explain.LeaderlessPartitions;
import io.weirlog.server.explain.ProductionChecks;
import io.weirlog.server.explain.QuotaCauses;
import io.weirlog.server.explain.RoomCauses;
import io.weirlog.server.explain.SetupChecks;
import io.weirlog.server.explain.Snapshot;
import io.weirlog.server.explain.StrayNotices;
import io.weirlog.server.explain.TlsCauses;
import io.weirlog.server.explain.TokenCauses;
import io.weirlog.server.grpc.queue.QueueServices;
import io.weirlog.server.health.ClusterHealth;
import io.weirlog.server.health.ClusterStateCollector;
import io.weirlog.server.health.ReplicaCounts;
import io.weirlog.server.partition.TopicLookup;
import io.weirlog.server.request.ProblemException;
import io.weirlog.server.request.ServiceBuilder;
import io.weirlog.server.security.CallRights;
import io.weirlog.server.status.BrokerObservations;
import io.weirlog.server.status.NodeReport;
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
import io.weirlog.v1.NamedPartition;
import io.weirlog.v1.PartitionLeader;
import io.weirlog.v1.ProductionCheck;
import io.weirlog.v1.TopicLeaders;
import io.weirlog.v1.UnregisterBrokerRequest;
import io.weirlog.v1.UnregisterBrokerResponse;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Supplier;

/// `weirlog.v1.ClusterService`.
public final class ClusterApi {
    private static final int TOPICS_MAX = 1000;
    private static final int PARTITIONS_NAMED_MAX = 100;

    private final NodeFacts facts;
    private final TopicLookup topics;
    private final Controllers controllers;
    private final MetadataRequests requests;
    private final ClusterStateCollector collector;
    private final Supplier<CompletableFuture<List<String>>> notices;
    private final HistoryCalls history;
    private final ObservationCalls observations;
    private final TopicScrubs scrubs;
    private final ArchiveRepairs archiveRepairs;
    private final DirectoryCalls directories;

    /// @param notices messages about this node and the queues, for health reports
    /// @param executor runs blocking tasks
    public ClusterApi(
            NodeFacts facts,
            MetadataClient metadata,
            ClusterStateCollector collector,
            Supplier<CompletableFuture<List<String>>> notices,
            BrokerObservations observations,
            Executor executor) {
        this.facts = facts;
        this.topics = collector.topics();
        this.controllers = collector.controllers();
        this.requests = new MetadataRequests(metadata, executor);
        this.collector = collector;
        this.notices = notices;
        this.history = new HistoryCalls(topics, observations);
        this.observations = new ObservationCalls(topics, observations);
        this.directories = new DirectoryCalls(topics, observations, requests);
        this.scrubs = new TopicScrubs(topics, observations);
        this.archiveRepairs = new ArchiveRepairs(topics, observations);
    }

    public ServerServiceDefinition definition(BrokerWatches watches, LiveConfig config, QueueServices queues) {
        var site = new SiteCalls(topics, requests);
        return new ServiceBuilder(ClusterServiceGrpc.getServiceDescriptor())
                .async(ClusterServiceGrpc.getDescribeClusterMethod(), request -> describeCluster(request, config))
                .add(
                        ClusterServiceGrpc.getWatchBrokersMethod(),
                        ServerCalls.asyncServerStreamingCall((_, responses) -> watches.open(responses)))
                .async(ClusterServiceGrpc.getCheckHealthMethod(), this::checkHealth)
                .async(ClusterServiceGrpc.getCheckStopMethod(), this::checkStop)
                .async(ClusterServiceGrpc.getDescribeHistoryMethod(), history::describeHistory)
                .async(ClusterServiceGrpc.getListGroupLagsMethod(), history::listGroupLags)
                .async(ClusterServiceGrpc.getListDirectoriesMethod(), _ -> observations.listDirectories())
                .async(
                        ClusterServiceGrpc.getDescribeArchiveMethod(),
                        new ArchiveDescriptions(topics, collector.reports())::describe)
                .async(ClusterServiceGrpc.getListClientsMethod(), observations::listClients)
                .async(ClusterServiceGrpc.getScrubTopicMethod(), scrubs::scrub)
                .async(ClusterServiceGrpc.getRepairArchiveMethod(), archiveRepairs::repair)
                .async(ClusterServiceGrpc.getAlterSiteMethod(), site::alter)
                .async(ClusterServiceGrpc.getReportSiteMethod(), site::report)
                .async(ClusterServiceGrpc.getDrainBrokerMethod(), this::drainBroker)
                .async(ClusterServiceGrpc.getAlterCordonMethod(), directories::alterCordon)
                .async(ClusterServiceGrpc.getAlterReplicaDirectoriesMethod(), directories::alterReplicaDirectories)
                .async(ClusterServiceGrpc.getUnregisterBrokerMethod(), this::unregisterBroker)
                .async(
                        ClusterServiceGrpc.getUpgradeClusterMethod(),
                        new ClusterUpgrades(topics, requests, queues)::upgrade)
                .build();
    }

    private CompletableFuture<DescribeClusterResponse> describeCluster(
            DescribeClusterRequest request, LiveConfig config) {
        if (request.getTopicsCount() > TOPICS_MAX) {
            throw ProblemException.invalid(
                    "a request names at most " + TOPICS_MAX + " topics, not " + request.getTopicsCount());
        }
        var image = topics.image();
        var rights = CallRights.current();
        var nodes = request.getWithVersions()
                ? collector.nodes().ask(image)
                : CompletableFuture.completedFuture(Map.<BrokerId, NodeReport>of());
        return nodes.thenApply(known -> description(image, request, rights, known)
                .setClusterName(config.find(NodeKeys.CLUSTER_NAME).orElse(""))
                .build());
    }

    private DescribeClusterResponse.Builder description(
            MetadataImage image, DescribeClusterRequest request, CallRights rights, Map<BrokerId, NodeReport> nodes) {
        var answer = DescribeClusterResponse.newBuilder()
                .setClusterId(facts.clusterId())
                .setClusterIdentity(image.clusterIdentity())
                .setNodeId(facts.nodeId().value())
                .setVersion(facts.version())
                .setMetadataIndex(image.index())
                .setFeatureLevel(image.featureLevel());
        if (Feature.SITES.isIn(image.featureLevel())) {
            answer.setSite(SiteStates.of(image.site()));
        }
        var counts = ReplicaCounts.of(image);
        for (var broker : image.brokers()) {
            var report = report(nodes, broker.id());
            var entry = broker(broker, counts)
                    .setVersion(report.facts().getVersion())
                    .setConsoleUrl(report.facts().getConsoleUrl())
                    .addAllListeners(report.listeners(broker));
            var internal = broker.endpoints().get(ListenerNames.INTERNAL);
            if (request.getWithVersions() && !nodes.containsKey(broker.id()) && internal != null) {
                entry.setError(collector.nodes().contact(broker.id(), internal).outcome());
            }
            answer.addBrokers(entry);
        }
        controllers
                .addresses()
                .forEach((id, address) -> answer.addControllers(controller(image, id, address)
                        .setVersion(report(nodes, id).facts().getVersion())));
        controllers.active().ifPresent(id -> answer.setActiveControllerId(id.value()));
        request.getTopicsList().stream()
                .distinct()
                .filter(rights::seesTopic)
                .flatMap(name -> image.topic(name).stream())
                .map(this::leaders)
                .forEach(answer::addTopics);
        return answer;
    }

    /// @param route the address that this node calls, which is a loopback address for the node itself
    private static ControllerNode.Builder controller(MetadataImage image, BrokerId id, Endpoint route) {
        var address = image.controller(id)
                .map(known -> known.endpoints().get(ListenerNames.INTERNAL))
                .orElse(route);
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
                .setDraining(broker.isDrainingInService())
                .setCordoned(broker.isCordoned())
                .setBrokerEpoch(broker.epoch().value())
                .setInternalAddress(internal == null ? "" : internal.toString())
                .setLedPartitions(counts.led(broker.id()))
                .setReplicas(counts.replicas(broker.id()))
                .setFeatureLevelMin(broker.features().min())
                .setFeatureLevelMax(broker.features().max());
    }

    private static NodeReport report(Map<BrokerId, NodeReport> nodes, BrokerId id) {
        return nodes.getOrDefault(id, NodeReport.UNKNOWN);
    }

    private CompletableFuture<CheckHealthResponse> checkHealth(CheckHealthRequest request) {
        var rights = CallRights.current();
        var leaderless = LeaderlessPartitions.in(topics.image(), ClusterHealth.EXPLAINED_MAX);
        return collector
                .takeWithLiveNodes(leaderless)
                .thenCombine(
                        notices.get(),
                        (snapshot, known) -> health(snapshot, known)
                                .addAllNotices(LayoutNotices.of(
                                        snapshot.image(),
                                        topic -> rights.seesTopic(topic) && rights.seesTopicConfigs(topic)))
                                .addAllNotices(LayoutNotices.ofCompactions(
                                        snapshot.image(),
                                        topic -> rights.seesTopic(topic) && rights.seesTopicConfigs(topic)))
                                .addAllNotices(rights.seesSettings() ? SetupChecks.notices(snapshot) : List.of())
                                .addAllProductionChecks(
                                        request.getProduction() ? productionChecks(snapshot, rights) : List.of()))
                .thenCombine(collector.separate().find(topics.image()), (answer, separate) -> {
                    separate.ifPresent(problem -> answer.addProblems(0, problem));
                    return answer.build();
                });
    }

    private List<ProductionCheck> productionChecks(Snapshot snapshot, CallRights rights) {
        return new ProductionChecks(
                        snapshot,
                        topic -> rights.seesTopic(topic) && rights.seesTopicConfigs(topic),
                        rights.seesSettings())
                .run(
                        ReplicaCounts.of(snapshot.image())::replicas,
                        collector.clock().instant());
    }

    private CheckHealthResponse.Builder health(Snapshot snapshot, List<String> notices) {
        return CheckHealthResponse.newBuilder()
                .addAllProblems(
                        ClusterHealth.problems(snapshot, collector.clock().instant()))
                .addAllNotices(notices)
                .addAllNotices(CutRecords.notices(snapshot))
                .addAllNotices(LayoutNotices.ofClocks(snapshot.nodes()))
                .addAllNotices(TlsCauses.notices(snapshot, collector.clock().instant()))
                .addAllNotices(TokenCauses.notices(snapshot, collector.clock().instant()))
                .addAllNotices(LayoutNotices.ofListeners(snapshot))
                .addAllNotices(LayoutNotices.ofFeatureLevel(snapshot.image()))
                .addAllNotices(StrayNotices.of(snapshot))
                .addAllNotices(HealCauses.notices(snapshot))
                .addAllNotices(QuotaCauses.notices(snapshot))
                .addAllNotices(RoomCauses.notices(snapshot))
                .addAllNotices(ArchiveCauses.notices(snapshot))
                .setMetadataIndex(snapshot.image().index());
    }

    private CompletableFuture<CheckStopResponse> checkStop(CheckStopRequest request) {
        var image = topics.image();
        var broker = Brokers.require(image, request.getBrokerId());
        return collector
                .voters()
                .get()
                .thenApply(quorum ->
                        answer(image, broker, quorum.map(known -> known.againstStopOf(request.getBrokerId()))));
    }

    /// @param silentControllers absent if no active controller answers; stopping another node is then unsafe
    private static CheckStopResponse answer(
            MetadataImage image, BrokerImage broker, Optional<List<Integer>> silentControllers) {
        var check = image.canStop(broker.id());
        return CheckStopResponse.newBuilder()
                .setSafe(check.isSafe() && silentControllers.equals(Optional.of(List.of())))
                .addAllSilentControllers(silentControllers.orElse(List.of()))
                .addAllUnavailable(named(image, check.unavailable(), PARTITIONS_NAMED_MAX))
                .addAllUnderMinInSync(named(image, check.underMinInSync(), PARTITIONS_NAMED_MAX))
                .setLeadershipsToMove(LeadershipsToMove.of(image, broker.id()))
                .setDraining(broker.isDrainingInService())
                .setFenced(broker.fenced())
                .setMetadataIndex(image.index())
                .build();
    }

    static List<NamedPartition> named(MetadataImage image, List<TopicPartition> partitions, int max) {
        return partitions.stream()
                .limit(max)
                .flatMap(id -> image.topic(id.topicId()).stream()
                        .map(topic -> NamedPartition.newBuilder()
                                .setTopic(topic.name())
                                .setPartition(id.partition())
                                .build()))
                .toList();
    }

    private CompletableFuture<DrainBrokerResponse> drainBroker(DrainBrokerRequest request) {
        var broker = Brokers.require(topics.image(), request.getBrokerId());
        var id = MetadataRequests.id(request.getRequestId());
        return requests.propose(
                request.getCancel()
                        ? new MetadataCommand.CancelDrain(id, broker.id(), broker.epoch())
                        : new MetadataCommand.DrainBroker(id, broker.id(), broker.epoch()),
                index ->
                        DrainBrokerResponse.newBuilder().setMetadataIndex(index).build());
    }

    private CompletableFuture<UnregisterBrokerResponse> unregisterBroker(UnregisterBrokerRequest request) {
        var broker = Brokers.require(topics.image(), request.getBrokerId());
        var id = MetadataRequests.id(request.getRequestId());
        return requests.propose(
                new MetadataCommand.UnregisterBroker(id, broker.id(), broker.epoch()),
                index -> UnregisterBrokerResponse.newBuilder()
                        .setMetadataIndex(index)
                        .build());
    }

    private TopicLeaders leaders(TopicImage topic) {
        var leaders = TopicLeaders.newBuilder().setTopic(topic.name()).setTopicId(Uuids.bytes(topic.id()));
        for (var partition : topic.partitions()) {
            var entry = PartitionLeader.newBuilder().setPartition(partition.partition());
            topics.leader(partition).ifPresent(entry::setLeader);
            leaders.addPartitions(entry);
        }
        return leaders.build();
    }
}
