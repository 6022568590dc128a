package io.weirlog.metadata.balance;

import io.weirlog.metadata.MetadataImage;
import io.weirlog.metadata.command.MetadataCommand;
import io.weirlog.metadata.command.ReplicaMove;
import io.weirlog.metadata.command.RequestId;
import io.weirlog.metadata.image.RebalanceImage;
import java.util.List;
import java.util.Optional;

/// Reassignments that replace offline replicas.
///
/// @param planned the metadata that they were planned from
/// @param settled whether none of their partitions was moving. Otherwise all were, and get new targets
public record Replacements(MetadataImage planned, List<RebalanceImage.Move> moves, boolean settled) {
    /// Builds the command. It omits partitions that have changed since the plan, as a survey can take seconds.
    public Optional<MetadataCommand.AlterReassignments> command(MetadataImage latest, RequestId id) {
        var valid = moves.stream()
                .filter(move -> latest.partition(move.partition()).equals(planned.partition(move.partition())))
                .map(move -> ReplicaMove.planned(
                        move.partition(), planned.partition(move.partition()).orElseThrow(), move.to()))
                .toList();
        return valid.isEmpty()
                ? Optional.empty()
                : Optional.of(new MetadataCommand.AlterReassignments(id, valid, settled));
    }
}
