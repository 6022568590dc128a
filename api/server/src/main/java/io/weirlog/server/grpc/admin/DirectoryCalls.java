package io.weirlog.server.grpc.admin;

import io.grpc.Status;
import io.weirlog.common.DirectoryNames;
import io.weirlog.internal.v1.LogRef;
import io.weirlog.internal.v1.Observed;
import io.weirlog.internal.v1.ReplicaDirectory;
import io.weirlog.metadata.MetadataImage;
import io.weirlog.metadata.command.CordonAction;
import io.weirlog.metadata.command.MetadataCommand;
import io.weirlog.metadata.core.MetadataLimits;
import io.weirlog.metadata.image.BrokerImage;
import io.weirlog.server.ServerProblems;
import io.weirlog.server.Uuids;
import io.weirlog.server.config.Units;
import io.weirlog.server.partition.TopicLookup;
import io.weirlog.server.request.ProblemException;
import io.weirlog.server.status.BrokerObservations;
import io.weirlog.v1.AlterCordonRequest;
import io.weirlog.v1.AlterCordonResponse;
import io.weirlog.v1.AlterReplicaDirectoriesRequest;
import io.weirlog.v1.AlterReplicaDirectoriesResponse;
import io.weirlog.v1.DataDirectory;
import io.weirlog.v1.ErrorReason;
import io.weirlog.v1.NamedPartition;
import io.weirlog.v1.Problem;
import io.weirlog.wire.Problems;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongFunction;

/// Answers `AlterCordon` and `AlterReplicaDirectories`. Only a broker itself knows the paths of its data directories.
final class DirectoryCalls {
    private static final int PARTITIONS_MAX = 1_000;

    private final TopicLookup topics;
    private final BrokerObservations brokers;
    private final MetadataRequests requests;

    DirectoryCalls(TopicLookup topics, BrokerObservations brokers, MetadataRequests requests) {
        this.topics = topics;
        this.brokers = brokers;
        this.requests = requests;
    }

    CompletableFuture<AlterCordonResponse> alterCordon(AlterCordonRequest request) {
        var image = topics.image();
        var broker = Brokers.require(image, request.getBrokerId());
        var id = MetadataRequests.id(request.getRequestId());
        var action = switch (request.getAction()) {
            case CORDON_ACTION_CORDON -> CordonAction.CORDON;
            case CORDON_ACTION_UNCORDON -> CordonAction.UNCORDON;
            case CORDON_ACTION_EVACUATE -> CordonAction.EVACUATE;
            case CORDON_ACTION_REPLACE -> CordonAction.REPLACE;
            case CORDON_ACTION_UNSPECIFIED, UNRECOGNIZED -> throw ProblemException.invalid("name an `action`");
        };
        if (request.getDirectoriesCount() > MetadataLimits.DIRECTORIES_PER_BROKER_MAX) {
            throw ProblemException.invalid("at most " + MetadataLimits.DIRECTORIES_PER_BROKER_MAX
                    + " `directories`, not " + request.getDirectoriesCount());
        }
        LongFunction<AlterCordonResponse> answer = index ->
                AlterCordonResponse.newBuilder().setMetadataIndex(index).build();
        var names = request.getDirectoriesList();
        var ids = action == CordonAction.EVACUATE
                ? observe(image, broker).thenApply(known -> evacuable(broker, names, known))
                : ids(image, broker, names);
        return ids.thenCompose(directories -> {
            var command = new MetadataCommand.AlterCordon(id, broker.id(), action, directories);
            if (!request.getValidateOnly()) {
                return requests.propose(command, answer);
            }
            MetadataRequests.accepted(image.dryRun(command), "");
            return CompletableFuture.completedFuture(answer.apply(image.index()));
        });
    }

    CompletableFuture<AlterReplicaDirectoriesResponse> alterReplicaDirectories(AlterReplicaDirectoriesRequest request) {
        var image = topics.image();
        var broker = Brokers.require(image, request.getBrokerId());
        if (request.getPartitionsCount() > PARTITIONS_MAX) {
            throw ProblemException.invalid(
                    "at most " + PARTITIONS_MAX + " `partitions` at once, not " + request.getPartitionsCount());
        }
        var logs = request.getPartitionsList().stream()
                .filter(named -> problem(image, broker, named).isEmpty())
                .map(named -> LogRef.newBuilder()
                        .setTopicId(Uuids.bytes(
                                image.topic(named.getTopic()).orElseThrow().id()))
                        .setPartition(named.getPartition()))
                .toList();
        return ids(image, broker, List.of(request.getDirectory()))
                .thenCompose(target -> brokers.move(
                        image,
                        broker.id(),
                        logs.stream()
                                .map(log -> ReplicaDirectory.newBuilder()
                                        .setLog(log)
                                        .setPath(target.getFirst().toString())
                                        .build())
                                .toList()))
                .thenApply(given -> {
                    var results = given.orElseThrow(() -> silent(broker))
                            .getResultsList()
                            .iterator();
                    var answer = AlterReplicaDirectoriesResponse.newBuilder();
                    for (var named : request.getPartitionsList()) {
                        problem(image, broker, named)
                                .ifPresentOrElse(
                                        problem -> answer.addResultsBuilder().setProblem(problem),
                                        () -> answer.addResults(results.next()));
                    }
                    return answer.build();
                });
    }

    private static Optional<Problem> problem(MetadataImage image, BrokerImage broker, NamedPartition named) {
        var topic = image.topic(named.getTopic());
        if (topic.isEmpty()) {
            return Optional.of(ServerProblems.unknownTopic(named.getTopic()));
        }
        var partition = topic.get().partition(named.getPartition());
        if (partition.isEmpty()) {
            return Optional.of(ServerProblems.unknownPartition(
                    named.getTopic(),
                    named.getPartition(),
                    topic.get().partitions().size()));
        }
        return partition.get().replicas().contains(broker.id())
                ? Optional.empty()
                : Optional.of(ServerProblems.invalidRequest("broker " + broker.id() + " has no replica of it"));
    }

    /// Resolves directory names to ids. Asks the broker unless all names are already ids.
    private CompletableFuture<List<UUID>> ids(MetadataImage image, BrokerImage broker, List<String> names) {
        if (broker.directories().stream().map(UUID::toString).toList().containsAll(names)) {
            return CompletableFuture.completedFuture(
                    names.stream().map(UUID::fromString).toList());
        }
        return observe(image, broker)
                .thenApply(known ->
                        names.stream().map(name -> id(broker, name, known)).toList());
    }

    private CompletableFuture<List<DataDirectory>> observe(MetadataImage image, BrokerImage broker) {
        return brokers.ask(image, Observed.OBSERVED_DIRECTORIES, broker.id()::equals)
                .thenApply(answers -> Optional.ofNullable(answers.given().get(broker.id()))
                        .orElseThrow(() -> silent(broker))
                        .getDirectoriesList());
    }

    /// Returns the ids of the directories, if the others can take their replicas. The metadata refuse an
    /// evacuation that has no other directory at all.
    private static List<UUID> evacuable(BrokerImage broker, List<String> names, List<DataDirectory> known) {
        var ids = names.stream().map(name -> id(broker, name, known)).toList();
        var free = new LongSummaryStatistics();
        long neededBytes = 0;
        for (var directory : known) {
            if (!directory.getFailure().isEmpty()) {
                throw ProblemException.invalid("no replica moves while " + directory.getPath() + " is offline");
            } else if (directory.getEvacuating() || ids.contains(UUID.fromString(directory.getDirectoryId()))) {
                neededBytes += directory.getReplicaBytes()
                        - directory.getMovesList().stream()
                                .mapToLong(move -> move.getCopiedBytes())
                                .sum();
            } else if (!directory.getCordoned()) {
                free.accept(directory.getFull() ? 0 : directory.getUsableBytes());
            }
        }
        if (free.getCount() > 0 && neededBytes > free.getSum()) {
            throw ProblemException.invalid("the replicas need %s, and the other disks of broker %s have %s free"
                    .formatted(Units.showSize(neededBytes), broker.id(), Units.showSize(free.getSum())));
        }
        return ids;
    }

    private static UUID id(BrokerImage broker, String name, List<DataDirectory> known) {
        return known.stream()
                .filter(directory -> !directory.getDirectoryId().isEmpty())
                .filter(directory -> DirectoryNames.matches(name, directory.getPath(), directory.getDirectoryId()))
                .map(directory -> UUID.fromString(directory.getDirectoryId()))
                .findFirst()
                .orElseThrow(() ->
                        ProblemException.invalid("broker %s cannot use a data directory of that name; it has %s"
                                .formatted(
                                        broker.id(),
                                        known.stream()
                                                .map(DataDirectory::getPath)
                                                .toList())));
    }

    private ProblemException silent(BrokerImage broker) {
        return new ProblemException(Problems.problem(
                Status.Code.UNAVAILABLE,
                ErrorReason.ERROR_REASON_METADATA_UNAVAILABLE,
                "broker " + broker.id() + " does not answer, and only it knows its data directories"
                        + brokers.contacts(topics.image(), List.of(broker.id())),
                Map.of()));
    }
}
