package io.weirlog.client;

import io.weirlog.common.BrokerId;
import io.weirlog.v1.AlterCordonRequest;
import io.weirlog.v1.AlterReplicaDirectoriesRequest;
import io.weirlog.v1.ClusterServiceGrpc;
import io.weirlog.v1.CordonAction;
import io.weirlog.v1.DataDirectory;
import io.weirlog.v1.DescribeClusterRequest;
import io.weirlog.v1.ListDirectoriesRequest;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/// Cordons brokers and their data directories, and moves replicas between the directories of one broker.
/// A directory is named by its entry in `data.dirs`, or by the path or id that [#list] returns.
///
/// Every call blocks for at most the client's request timeout and throws a [WeirlogException] if it fails. Thread-safe.
public final class Disks {
    private final UnaryCalls calls;
    private final MetadataCache metadata;
    private final Duration timeout;

    Disks(UnaryCalls calls, MetadataCache metadata) {
        this.calls = calls;
        this.metadata = metadata;
        this.timeout = calls.connections().config().requestTimeout();
    }

    /// The data directories of the brokers in service that answer in time. The figures are up to a second old.
    public List<DiskDescription> list() {
        return calls
                .call(
                        ClusterServiceGrpc.getListDirectoriesMethod(),
                        ListDirectoriesRequest.getDefaultInstance(),
                        timeout)
                .getDirectoriesList()
                .stream()
                .map(Disks::description)
                .toList();
    }

    /// The brokers that get no new replicas, because they or all their directories are cordoned.
    public Set<BrokerId> cordonedBrokers() {
        return calls
                .call(
                        ClusterServiceGrpc.getDescribeClusterMethod(),
                        DescribeClusterRequest.getDefaultInstance(),
                        timeout)
                .getBrokersList()
                .stream()
                .filter(broker -> broker.getCordoned())
                .map(broker -> new BrokerId(broker.getBrokerId()))
                .collect(Collectors.toUnmodifiableSet());
    }

    /// Keeps new replicas off a broker. Its replicas and leaders stay.
    public void cordon(BrokerId broker) {
        alter(broker, CordonAction.CORDON_ACTION_CORDON, List.of());
    }

    /// Keeps new replicas out of a directory. Its replicas stay, so this also stops an evacuation.
    public void cordon(BrokerId broker, String directory) {
        alter(broker, CordonAction.CORDON_ACTION_CORDON, List.of(directory));
    }

    /// Lifts the broker's own cordon, and not those of its directories.
    public void uncordon(BrokerId broker) {
        alter(broker, CordonAction.CORDON_ACTION_UNCORDON, List.of());
    }

    /// Lifts the directory's cordon, and stops its evacuation.
    public void uncordon(BrokerId broker, String directory) {
        alter(broker, CordonAction.CORDON_ACTION_UNCORDON, List.of(directory));
    }

    /// Cordons a directory and starts moving its replicas to the broker's other directories, without waiting.
    ///
    /// @throws WeirlogException `INVALID_REQUEST` if the broker has no other directory without a cordon, or too
    ///     little space in them
    public void evacuate(BrokerId broker, String directory) {
        alter(broker, CordonAction.CORDON_ACTION_EVACUATE, List.of(directory));
    }

    /// Throws what [#evacuate] would, and changes nothing.
    public void checkEvacuation(BrokerId broker, String directory) {
        var request = AlterCordonRequest.newBuilder()
                .setBrokerId(broker.value())
                .setAction(CordonAction.CORDON_ACTION_EVACUATE)
                .addDirectories(directory)
                .setValidateOnly(true)
                .build();
        calls.call(ClusterServiceGrpc.getAlterCordonMethod(), request, timeout);
    }

    /// Starts moving a replica to another directory of its broker. Naming its current directory cancels a move. The
    /// move does not survive a broker restart, so repeat the call until it returns true.
    ///
    /// @return whether the replica is in the directory
    public boolean move(BrokerId broker, PartitionRef partition, String directory) {
        var request = AlterReplicaDirectoriesRequest.newBuilder()
                .setBrokerId(broker.value())
                .setDirectory(directory);
        request.addPartitionsBuilder().setTopic(partition.topic()).setPartition(partition.partition());
        var result = calls.call(ClusterServiceGrpc.getAlterReplicaDirectoriesMethod(), request.build(), timeout)
                .getResults(0);
        if (result.hasProblem()) {
            throw WeirlogException.of(result.getProblem());
        }
        return result.getDone();
    }

    private void alter(BrokerId broker, CordonAction action, List<String> directories) {
        var request = AlterCordonRequest.newBuilder()
                .setBrokerId(broker.value())
                .setAction(action)
                .addAllDirectories(directories)
                .setRequestId(ToProto.newRequestId())
                .build();
        metadata.saw(calls.call(ClusterServiceGrpc.getAlterCordonMethod(), request, timeout)
                .getMetadataIndex());
    }

    private static DiskDescription description(DataDirectory directory) {
        var moves = directory.getMovesList().stream()
                .map(move -> new DiskDescription.Move(
                        new PartitionRef(move.getTopic(), move.getPartition()),
                        given(move.getTargetPath()),
                        move.getCopiedBytes(),
                        given(move.getProblem())))
                .toList();
        return new DiskDescription(
                new BrokerId(directory.getBrokerId()),
                directory.getPath(),
                directory.getDirectoryId(),
                given(directory.getFailure()),
                directory.getCordoned(),
                directory.getEvacuating(),
                directory.getReplicas(),
                directory.getReplicaBytes(),
                directory.getUsableBytes(),
                directory.getTotalBytes(),
                moves);
    }

    private static Optional<String> given(String text) {
        return text.isEmpty() ? Optional.empty() : Optional.of(text);
    }
}
