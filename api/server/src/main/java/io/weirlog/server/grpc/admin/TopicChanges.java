package io.weirlog.server.grpc.admin;

import io.grpc.stub.StreamObserver;
import io.weirlog.common.BrokerId;
import io.weirlog.common.TopicId;
import io.weirlog.common.TopicPartition;
import io.weirlog.metadata.command.ElectionKind;
import io.weirlog.metadata.command.ElectionResult;
import io.weirlog.metadata.command.ItemResult;
import io.weirlog.metadata.command.MetadataCommand;
import io.weirlog.metadata.command.MetadataReply;
import io.weirlog.metadata.command.RejectReason;
import io.weirlog.metadata.command.ReplicaMove;
import io.weirlog.metadata.command.RequestId;
import io.weirlog.metadata.command.TopicRef;
import io.weirlog.metadata.core.Feature;
import io.weirlog.metadata.core.TopicConfigs;
import io.weirlog.server.ServerProblems;
import io.weirlog.server.config.NodeConfig;
import io.weirlog.server.explain.LeaderlessPartitions;
import io.weirlog.server.partition.TopicLookup;
import io.weirlog.server.peer.TopicOpenings;
import io.weirlog.server.status.BrokerReports;
import io.weirlog.v1.AlterReassignmentsRequest;
import io.weirlog.v1.AlterReassignmentsResponse;
import io.weirlog.v1.AlterTopicRequest;
import io.weirlog.v1.AlterTopicResponse;
import io.weirlog.v1.CreatePartitionsRequest;
import io.weirlog.v1.CreatePartitionsResponse;
import io.weirlog.v1.ElectLeadersRequest;
import io.weirlog.v1.ElectLeadersResponse;
import io.weirlog.v1.ElectionOutcome;
import io.weirlog.v1.MoveResult;
import io.weirlog.v1.PartitionMove;
import io.weirlog.v1.Replicas;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Function;

/// Changes of topics that exist: their configs, their partitions, who holds and who leads these.
final class TopicChanges {
    private final TopicLookup topics;
    private final MetadataRequests requests;
    private final TopicOpenings openings;
    private final TopicDescriptions descriptions;
    private final BrokerReports reports;
    private final NodeConfig.NewTopics defaults;
    private final CreationQuota quota;

    /// @param defaults what new topics have
    TopicChanges(
            TopicLookup topics,
            MetadataRequests requests,
            TopicOpenings openings,
            TopicDescriptions descriptions,
            BrokerReports reports,
            NodeConfig.NewTopics defaults) {
        this.topics = topics;
        this.requests = requests;
        this.openings = openings;
        this.descriptions = descriptions;
        this.reports = reports;
        this.defaults = defaults;
        this.quota = new CreationQuota(topics);
    }

    void alterTopic(AlterTopicRequest request, StreamObserver<AlterTopicResponse> response) {
        MetadataRequests.id(request.getRequestId(), response).ifPresent(requestId -> {
            var configs = new RequestedConfigs(topics.image(), defaults);
            var command = configs.command(requestId, request);
            var problem = configs.problem(request, command);
            if (problem.isPresent()) {
                MetadataRequests.fail(response, problem.get());
                return;
            }
            change(command, request.getValidateOnly(), request.getName(), response, done -> {
                var answer = AlterTopicResponse.newBuilder();
                if (done) {
                    if (namesImporting(request)) {
                        // Writers come as soon as this is answered: a leader that is behind would refuse them for good.
                        topics.image().topic(request.getName()).ifPresent(openings::await);
                    }
                    answer.setMetadataIndex(topics.image().index());
                    topics.image()
                            .topic(request.getName())
                            .ifPresent(topic -> answer.setTopic(descriptions.describe(topic)));
                }
                return answer.build();
            });
        });
    }

    private static boolean namesImporting(AlterTopicRequest request) {
        return request.containsSetConfigs(TopicConfigs.IMPORTING)
                || request.getDeleteConfigsList().contains(TopicConfigs.IMPORTING);
    }

    void createPartitions(CreatePartitionsRequest request, StreamObserver<CreatePartitionsResponse> response) {
        if (refused(request.getReplicasList(), response)) {
            return;
        }
        MetadataRequests.id(request.getRequestId(), response).ifPresent(requestId -> {
            var command = new MetadataCommand.CreatePartitions(
                    requestId,
                    new TopicRef.ByName(request.getName()),
                    request.getPartitions(),
                    replicas(request.getReplicasList()));
            var before = topics.image()
                    .topic(request.getName())
                    .map(topic -> topic.partitions().size())
                    .orElse(0);
            if (!request.getValidateOnly() && quota.refuses(command, request.getPartitions() - before, response)) {
                return;
            }
            change(command, request.getValidateOnly(), request.getName(), response, done -> {
                var answer = CreatePartitionsResponse.newBuilder();
                if (done) {
                    topics.image().topic(request.getName()).ifPresent(openings::await);
                    answer.setMetadataIndex(topics.image().index());
                    topics.image()
                            .topic(request.getName())
                            .ifPresent(topic -> answer.setTopic(descriptions.describe(topic)));
                }
                return answer.build();
            });
        });
    }

    void electLeaders(ElectLeadersRequest request, StreamObserver<ElectLeadersResponse> response) {
        MetadataRequests.id(request.getRequestId(), response).ifPresent(requestId -> {
            var kind = switch (request.getKind()) {
                case ELECTION_KIND_UNSPECIFIED, ELECTION_KIND_PREFERRED -> Optional.of(ElectionKind.PREFERRED);
                case ELECTION_KIND_UNCLEAN -> Optional.of(ElectionKind.UNCLEAN);
                case UNRECOGNIZED -> Optional.<ElectionKind>empty();
            };
            if (kind.isEmpty()) {
                MetadataRequests.fail(
                        response, ServerProblems.invalidRequest("`kind` is one that this version does not know"));
                return;
            }
            var partitions = request.getPartitionsList().stream()
                    .map(partition -> partition(partition.getTopic(), partition.getPartition()))
                    .toList();
            if (kind.get() == ElectionKind.PREFERRED) {
                elect(new MetadataCommand.ElectLeaders(requestId, kind.get(), partitions), response);
                return;
            }
            electUnclean(requestId, partitions, response);
        });
    }

    /// Whoever is in service and does not say how far its log goes may have the most complete one: nobody is
    /// elected before it answers or is out of service.
    private void electUnclean(
            RequestId requestId, List<TopicPartition> partitions, StreamObserver<ElectLeadersResponse> response) {
        var image = topics.image();
        MetadataRequests.answerWhen(reports.ask(image, partitions), response, answers -> {
            var silent = LeaderlessPartitions.silentReplicas(image, partitions, answers);
            var loss = Feature.ELECTIONS_NAME_CANDIDATES.isIn(image.featureLevel())
                    ? Optional.<String>empty()
                    : LeaderlessPartitions.avoidableLoss(image, partitions, answers);
            if (loss.isPresent()) {
                MetadataRequests.fail(response, ServerProblems.avoidableLoss(loss.get()));
            } else if (silent.isEmpty()) {
                var candidates = LeaderlessPartitions.candidates(image, partitions, answers);
                elect(
                        new MetadataCommand.ElectLeaders(requestId, ElectionKind.UNCLEAN, partitions, candidates),
                        response);
            } else {
                MetadataRequests.fail(response, ServerProblems.silentReplicas(silent));
            }
        });
    }

    private void elect(MetadataCommand.ElectLeaders command, StreamObserver<ElectLeadersResponse> response) {
        requests.propose(
                command,
                MetadataReply.LeadersElected.class,
                "",
                response,
                elected -> MetadataRequests.answer(
                        response,
                        ElectLeadersResponse.newBuilder()
                                .addAllOutcomes(elected.results().stream()
                                        .map(TopicChanges::outcome)
                                        .toList())
                                .setMetadataIndex(elected.index())
                                .build()));
    }

    private static ElectionOutcome outcome(ElectionResult result) {
        return switch (result) {
            case ELECTED -> ElectionOutcome.ELECTION_OUTCOME_ELECTED;
            case LEADS_ALREADY -> ElectionOutcome.ELECTION_OUTCOME_LEADS_ALREADY;
            case UNKNOWN_PARTITION -> ElectionOutcome.ELECTION_OUTCOME_UNKNOWN_PARTITION;
            case NOT_AVAILABLE -> ElectionOutcome.ELECTION_OUTCOME_NOT_AVAILABLE;
        };
    }

    void alterReassignments(AlterReassignmentsRequest request, StreamObserver<AlterReassignmentsResponse> response) {
        if (refused(
                request.getMovesList().stream().map(PartitionMove::getTarget).toList(), response)) {
            return;
        }
        MetadataRequests.id(request.getRequestId(), response).ifPresent(requestId -> {
            var moves = new ArrayList<ReplicaMove>(request.getMovesCount());
            for (var move : request.getMovesList()) {
                moves.add(new ReplicaMove(
                        partition(move.getTopic(), move.getPartition()),
                        move.hasTarget() ? Optional.of(brokers(move.getTarget())) : Optional.empty()));
            }
            var command = new MetadataCommand.AlterReassignments(requestId, moves, request.getOnlySettled());
            requests.propose(command, MetadataReply.Batch.class, "", response, batch -> {
                var answer = AlterReassignmentsResponse.newBuilder().setMetadataIndex(batch.index());
                for (int i = 0; i < moves.size(); i++) {
                    answer.addResults(result(batch.results().get(i), request.getMoves(i)));
                }
                MetadataRequests.answer(response, answer.build());
            });
        });
    }

    private MoveResult result(ItemResult result, PartitionMove move) {
        var answer = MoveResult.newBuilder();
        if (result instanceof ItemResult.Refused(var reason, var message)) {
            var problem = reason == RejectReason.PARTITION_NOT_FOUND
                    ? topics.unknown(move.getTopic(), move.getPartition())
                    : Rejections.problem(new MetadataReply.Rejected(reason, message), move.getTopic());
            answer.setProblem(problem);
        }
        return answer.build();
    }

    /// What cannot be found gets an id that no topic has: the machine then says so, in its place of the answer.
    private TopicPartition partition(String topic, int partition) {
        return topics.image()
                .topic(topic)
                .filter(_ -> partition >= 0)
                .map(known -> new TopicPartition(known.id(), partition))
                .orElseGet(() -> new TopicPartition(new TopicId(UUID.randomUUID()), 0));
    }

    /// Whether a list of replicas names what can be no broker; the request has been refused for it then.
    static boolean refused(List<Replicas> replicas, StreamObserver<?> response) {
        boolean wrong = replicas.stream()
                .flatMap(each -> each.getBrokerIdsList().stream())
                .anyMatch(id -> id < 0);
        if (wrong) {
            MetadataRequests.fail(response, ServerProblems.invalidRequest("`broker_ids` are not negative"));
        }
        return wrong;
    }

    static List<List<BrokerId>> replicas(List<Replicas> replicas) {
        return replicas.stream().map(TopicChanges::brokers).toList();
    }

    private static List<BrokerId> brokers(Replicas replicas) {
        return replicas.getBrokerIdsList().stream().map(BrokerId::new).toList();
    }

    static List<Integer> numbers(List<BrokerId> brokers) {
        return brokers.stream().map(BrokerId::value).toList();
    }

    private <T> void change(
            MetadataCommand command,
            boolean validateOnly,
            String topic,
            StreamObserver<T> response,
            Function<Boolean, T> answer) {
        if (!validateOnly) {
            requests.propose(
                    command,
                    MetadataReply.Done.class,
                    topic,
                    response,
                    _ -> MetadataRequests.answer(response, answer.apply(true)));
        } else if (topics.image().dryRun(command) instanceof MetadataReply.Rejected rejected) {
            MetadataRequests.fail(response, Rejections.problem(rejected, topic));
        } else {
            MetadataRequests.answer(response, answer.apply(false));
        }
    }
}
