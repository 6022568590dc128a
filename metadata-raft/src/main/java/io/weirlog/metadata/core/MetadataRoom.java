package io.weirlog.metadata.core;

import io.weirlog.metadata.access.ReservedTopics;
import io.weirlog.metadata.command.ArchiveRequest;
import io.weirlog.metadata.command.HistoryRequest;
import io.weirlog.metadata.command.MetadataCommand;
import io.weirlog.metadata.command.MetadataReply;
import io.weirlog.metadata.image.MetadataSize;
import java.util.Optional;

/// Estimates the heap of the whole state, and refuses the commands whose result a node cannot hold (ADR 171).
///
/// Settings, controllers, the history, the rebalance and the ids of deleted topics are omitted. Their fixed limits add
/// up to about 4 MiB.
final class MetadataRoom {
    private MetadataRoom() {}

    static long heapBytes(MetadataState state) {
        var trash = state.trash().totals();
        return sharedBytes(state)
                + trash.deletedBytes()
                + trash.markers() * MetadataSize.MARKER_BYTES
                + state.trash().erased().size() * MetadataSize.ID_BYTES
                + state.archives().deletedBytes()
                + state.requests().heapBytes();
    }

    /// Estimates the tables that share a node's room with its replicas. The others have a [TableRoom].
    static long sharedBytes(MetadataState state) {
        return state.topics().heapBytes()
                + state.topics().detailBytes()
                + state.trash().totals().liveBytes()
                + state.access().heapBytes()
                + state.brokers().values().stream().mapToLong(MetadataSize::of).sum()
                + state.archives().restores().all().stream()
                        .mapToLong(MetadataSize::of)
                        .sum()
                + state.replicaDirectories().values().stream()
                        .mapToLong(known -> known.byPartition().size() * MetadataSize.DIRECTORY_ENTRY_BYTES)
                        .sum();
    }

    /// Returns the refusal of a command that has led from one state to the other. What nodes report is never refused.
    static Optional<MetadataReply.Rejected> refusal(
            MetadataCommand command, MetadataState before, MetadataState after) {
        boolean addsPartitions =
                after.topics().partitionCount() > before.topics().partitionCount();
        boolean mayBeRefused = command instanceof MetadataCommand.CreateTopic create
                ? !ReservedTopics.contains(create.topic().name())
                : command instanceof MetadataCommand.AlterTopicConfigs
                        || command instanceof MetadataCommand.AlterAccess
                        || command instanceof MetadataCommand.AlterSettings
                        || command instanceof MetadataCommand.AlterHistory(var _, HistoryRequest.Save _)
                        || command instanceof MetadataCommand.AlterArchive(var _, ArchiveRequest.RecordRestore _)
                        || (addsPartitions && !(command instanceof MetadataCommand.AlterHistory));
        return mayBeRefused && before.has(Feature.BOUNDED_METADATA)
                ? before.room().refusal(sharedBytes(after) - sharedBytes(before), !addsPartitions)
                : Optional.empty();
    }
}
