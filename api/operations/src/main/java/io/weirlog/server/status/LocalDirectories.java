package io.weirlog.server.status;

import io.weirlog.internal.v1.MoveReplicasResponse;
import io.weirlog.internal.v1.ReplicaDirectory;
import io.weirlog.replication.MoveStatus;
import io.weirlog.replication.ReplicaManager;
import io.weirlog.replication.partition.PartitionStatus;
import io.weirlog.server.ServerProblems;
import io.weirlog.v1.DataDirectory;
import io.weirlog.v1.DirectoryMove;
import io.weirlog.v1.DirectoryMoveResult;
import io.weirlog.v1.Problem;
import java.nio.file.Path;
import java.util.List;

/// Translates requests and reports about the replicas in this broker's data directories.
record LocalDirectories(ReplicaManager partitions) {
    private static final int MOVES_NAMED_MAX = 100;

    void describe(Path folder, DataDirectory.Builder directory) {
        partitions
                .disks()
                .find(folder.toString())
                .flatMap(found -> found.id())
                .ifPresent(id -> directory.setDirectoryId(id.toString()));
        var replicas = partitions.hosted().in(folder);
        directory
                .setCordoned(partitions.disks().isCordoned(folder))
                .setEvacuating(partitions.moves().isEvacuated(folder))
                .setReplicas(replicas.size())
                .setReplicaBytes(replicas.stream()
                        .flatMap(id -> partitions.status(id).stream())
                        .mapToLong(PartitionStatus::sizeBytes)
                        .sum());
        partitions.moves().statuses().stream()
                .filter(move -> move.source().equals(folder))
                .limit(MOVES_NAMED_MAX)
                .map(LocalDirectories::message)
                .forEach(directory::addMoves);
    }

    /// Describes the directories that are no longer in `data.dirs`, while replicas wait for them.
    List<DataDirectory> leftOut() {
        var configured = partitions.disks().dataDirectories().keySet().stream()
                .map(folder -> folder.toAbsolutePath().normalize())
                .toList();
        return partitions.disks().absentDirectories().entrySet().stream()
                .filter(absent -> absent.getValue().isPresent() && !configured.contains(absent.getKey()))
                .map(absent -> DataDirectory.newBuilder()
                        .setPath(absent.getKey().toString())
                        .setFailure(absent.getValue().orElseThrow())
                        .build())
                .toList();
    }

    private static DirectoryMove message(MoveStatus move) {
        return DirectoryMove.newBuilder()
                .setTopic(move.replica().topic())
                .setPartition(move.replica().id().partition())
                .setTargetPath(move.target().map(Path::toString).orElse(""))
                .setCopiedBytes(move.copiedBytes())
                .setProblem(move.problem().orElse(""))
                .build();
    }

    MoveReplicasResponse move(List<ReplicaDirectory> replicas) {
        return MoveReplicasResponse.newBuilder()
                .addAllResults(replicas.stream().map(this::move).toList())
                .build();
    }

    private DirectoryMoveResult move(ReplicaDirectory replica) {
        var id = BrokerApi.partition(replica.getLog());
        var target = partitions.disks().find(replica.getPath());
        if (id.isEmpty() || target.isEmpty()) {
            return refused(ServerProblems.invalidRequest("the broker has no such partition or data directory"));
        }
        var path = target.get().path();
        return switch (partitions.moves().request(id.get(), path)) {
            case DONE -> DirectoryMoveResult.newBuilder().setDone(true).build();
            case MOVING, NO_REPLICA -> DirectoryMoveResult.getDefaultInstance();
            case CORDONED -> refused(ServerProblems.invalidRequest(path + " is cordoned and gets no new replicas"));
            case OFFLINE ->
                refused(ServerProblems.storageFailed(
                        "no replica moves while a data directory of the broker is offline"));
            case NO_SPACE -> refused(ServerProblems.invalidRequest(path + " has too little space for the replica"));
            case TOO_MANY -> refused(ServerProblems.overloaded("moves of replicas that the broker does not have"));
        };
    }

    private static DirectoryMoveResult refused(Problem problem) {
        return DirectoryMoveResult.newBuilder().setProblem(problem).build();
    }
}
